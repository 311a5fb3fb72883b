"""The order service: it has the customer charged, records the order, and announces it on the queue."""
from plumbing import Body, Unavailable, call, publish, serve, sql

ATTEMPTS = 5


def charge(order: int, amount: int) -> int:
    for _ in range(ATTEMPTS):
        try:
            return int(call("pay", "/charge", timeout=0.3, order=order, amount=amount)["charged"])
        except Unavailable:
            print(f"no answer from pay for order {order}")
    raise Unavailable("pay does not answer")


def place(order: int, price: int) -> Body:
    paid = charge(order, price)
    sql("INSERT INTO orders VALUES (%s, %s)", order, paid)
    try:
        publish("order.placed", order=order)
    except Unavailable:
        print(f"could not publish order {order}")
    return {"paid": paid}


serve({"/order": place}, workers=4)
