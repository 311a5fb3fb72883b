"""The web server. Cached prices expire, and purchases can occupy only some of the workers."""
import threading
import time

import redis  # type: ignore
from redis.backoff import NoBackoff  # type: ignore
from redis.retry import Retry  # type: ignore

from plumbing import Body, Unavailable, address, call, serve, sql

WORKERS, PURCHASE_WORKERS = 8, 4
FRESH_S = 2

# The number of retries is explicit, because its default depends on the version of the package.
cache = redis.Redis(address("cache"), socket_timeout=0.2, retry=Retry(NoBackoff(), retries=0))
bulkhead = threading.Semaphore(PURCHASE_WORKERS)


def stored_price() -> int:
    return int(sql("SELECT price FROM prices")[0][0])


def current_price() -> int:
    try:
        if cached := cache.get("price"):
            return int(cached)
        expiry_ms = int((time.time() + FRESH_S) * 1000)  # fixed before the read, because the SET may arrive late
        price = stored_price()
        cache.set("price", price, pxat=expiry_ms)
        return price
    except redis.RedisError:
        return stored_price()


def show_price() -> Body:
    return {"price": current_price()}


def reprice(price: int) -> Body:
    sql("UPDATE prices SET price = %s", price)
    try:
        cache.delete("price")
    except redis.RedisError:
        print("could not clear the cache, so the old price must expire")
    return {"price": price}


def buy(order: int) -> Body:
    if not bulkhead.acquire(blocking=False):
        raise Unavailable("too many purchases are waiting")
    try:
        return call("order", "/order", timeout=2, order=order, price=current_price())
    finally:
        bulkhead.release()


serve({"/price": show_price, "/reprice": reprice, "/buy": buy}, workers=WORKERS)
