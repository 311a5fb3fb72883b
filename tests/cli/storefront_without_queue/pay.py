"""The payment service. One statement charges the current price and records the order, or does neither."""
from plumbing import Body, serve, sql

CHARGE = """
WITH charged AS (
    INSERT INTO charges (order_id, amount) SELECT %s, price FROM prices
    ON CONFLICT DO NOTHING RETURNING order_id, amount
)
INSERT INTO orders (id, price) SELECT order_id, amount FROM charged RETURNING price
"""


def charge(order: int) -> Body:
    # After a conflict, the other attempt has committed, so a second statement sees its charge.
    rows = sql(CHARGE, order) or sql("SELECT amount FROM charges WHERE order_id = %s", order)
    return {"paid": rows[0][0]}


serve({"/charge": charge}, workers=8)
