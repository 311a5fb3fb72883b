"""The payment service. It charges each order once, and answers a repeated request with the original charge."""
from plumbing import Body, serve, sql


def charge(order: int, amount: int) -> Body:
    sql("INSERT INTO charges VALUES (%s, %s) ON CONFLICT DO NOTHING", order, amount)
    return {"charged": sql("SELECT amount FROM charges WHERE order_id = %s", order)[0][0]}


serve({"/charge": charge}, workers=4)
