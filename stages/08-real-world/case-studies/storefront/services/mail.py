"""The mail worker: it thanks the customer for each order that the queue announces."""
from plumbing import consume, send_mail


def thank(order: int) -> None:
    send_mail(order)


consume("order.placed", thank)
