"""The web server of a shop that uses neither Redis nor the queue.

Rules 1 and 3: one statement in `pay` charges and records an order, and `mail` looks for charges without a mail.
Rule 2: a purchase takes its price from the database. The page shows a copy in memory, which is refreshed in the
background, carries the time at which its read began, and is never invalidated.
Rule 4: there is no bulkhead or breaker. A purchase has a deadline, and there are more threads than 20 customers
can hold for that long.
"""
import threading
import time

from plumbing import Body, Unavailable, call, serve, sql
from rounds import repeat

MAX_AGE = 2.5
DEADLINE = 2.0


class PriceCopy:
    def __init__(self) -> None:
        self.changed = threading.Condition()
        self.read_at = float("-inf")
        self.price = 0

    def refresh(self) -> None:
        began = time.monotonic()  # the read sees every change that was confirmed before this
        price = sql("SELECT price FROM prices")[0][0]
        with self.changed:
            if began > self.read_at:
                self.read_at, self.price = began, price
                self.changed.notify_all()

    def get(self) -> int:
        oldest = time.monotonic() - MAX_AGE
        with self.changed:
            if not self.changed.wait_for(lambda: self.read_at >= oldest, DEADLINE):
                raise Unavailable("no recent price")
            return self.price


copy = PriceCopy()


def show_price() -> Body:
    return {"price": copy.get()}


def reprice(price: int) -> Body:
    sql("UPDATE prices SET price = %s", price)
    return {"price": price}


def buy(order: int) -> Body:
    return call("pay", "/charge", timeout=DEADLINE, order=order)


repeat(copy.refresh, pause=0.4)
serve({"/price": show_price, "/reprice": reprice, "/buy": buy}, workers=256)
