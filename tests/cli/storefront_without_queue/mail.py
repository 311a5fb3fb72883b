"""The mail worker. It compares the charges with the mails that it has sent, and needs no queue."""
import threading

from plumbing import send_mail, sql
from rounds import repeat


def reconcile() -> None:
    owed = [order for order, in sql("SELECT order_id FROM charges EXCEPT SELECT order_id FROM mailed")]
    for order in owed:
        send_mail(order)
    if owed:  # a crash before this line only repeats the mails
        sql("INSERT INTO mailed SELECT unnest(%s) ON CONFLICT DO NOTHING", sorted(owed))


repeat(reconcile, pause=0.5)
threading.Event().wait()
