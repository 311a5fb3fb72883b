"""The payment service. Each row that it adds to `charges` takes money from a customer."""
from plumbing import Body, serve, sql


def charge(order: int, amount: int) -> Body:
    sql("INSERT INTO charges VALUES (%s, %s)", order, amount)
    print(f"charged order {order}")
    return {"charged": amount}


serve({"/charge": charge}, workers=4)
