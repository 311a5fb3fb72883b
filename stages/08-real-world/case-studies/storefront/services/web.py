"""The web server: it shows the price of tea, changes it, and passes purchases on to the order service."""
import redis  # type: ignore
from redis.backoff import NoBackoff  # type: ignore
from redis.retry import Retry  # type: ignore

from plumbing import Body, address, call, serve, sql

# The number of retries is explicit, because its default depends on the version of the package.
cache = redis.Redis(address("cache"), socket_timeout=0.2, retry=Retry(NoBackoff(), retries=0))


def stored_price() -> int:
    return int(sql("SELECT price FROM prices")[0][0])


def current_price() -> int:
    try:
        if cached := cache.get("price"):
            return int(cached)
        price = stored_price()
        cache.set("price", price)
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
        print("could not clear the cache")
    return {"price": price}


def buy(order: int) -> Body:
    return call("order", "/order", order=order, price=current_price())


serve({"/price": show_price, "/reprice": reprice, "/buy": buy}, workers=4)
