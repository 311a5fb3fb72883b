"""The order service. It records an order before anything else, so the relay can finish it after any failure."""
import threading

from plumbing import Body, Unavailable, background, call, publish, serve, sql

ATTEMPTS = 3
new_order = threading.Event()


def charge(order: int, amount: int) -> int:
    for _ in range(ATTEMPTS):
        try:
            return int(call("pay", "/charge", timeout=0.5, order=order, amount=amount)["charged"])
        except Unavailable:
            print(f"no answer from pay for order {order}")
    raise Unavailable("pay does not answer")


def place(order: int, price: int) -> Body:
    sql("INSERT INTO orders VALUES (%s, %s) ON CONFLICT DO NOTHING", order, price)
    paid = charge(order, price)
    new_order.set()
    return {"paid": paid}


def relay() -> None:
    """A crash can interrupt these steps anywhere, so each is safe to repeat."""
    while True:
        new_order.wait(timeout=1)
        new_order.clear()
        try:
            for order, price in sql("SELECT id, price FROM orders WHERE NOT announced"):
                charge(order, price)
                publish("order.placed", order=order)
                sql("UPDATE orders SET announced = true WHERE id = %s", order)
        except Unavailable as error:
            print(f"the outbox must wait: {error}")


background(relay)
serve({"/order": place}, workers=4)
