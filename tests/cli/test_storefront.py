#!/usr/bin/env python3
"""The exercise of the case study storefront accepts other correct designs, and rejects wrong ones.

test_case_studies.py runs the naive services and the solution. Each run of the shop costs several CPU seconds, so the
variants here need DLAB_SOAK=1. usage: test_storefront.py [Class.test]"""
import importlib
import shutil
import sys
import types

from case_studies import FOLDER, missing_packages
from harness import ROOT, Case, main, soak_only

SHOP = FOLDER / "storefront"
NAIVE, SOLUTION = SHOP / "services", SHOP / "solution/python"
WITHOUT_QUEUE = ROOT / "tests/cli/storefront_without_queue"  # a second correct design, except for plumbing.py
sys.dont_write_bytecode = True
sys.path[:0] = [str(SHOP), str(ROOT / "core/sdk/grader")]
grader = importlib.import_module("grader")


def operation(request, start_s, reply=None, final=False):
    """It takes 10 ms, or its outcome is unknown if it has no reply."""
    start = round(start_s * 1e6)
    end = None if reply is None else start + 10_000
    status = "unknown" if reply is None else "ok"
    return grader.Operation(start, 1, "lb", request, status, reply or {}, None, start, end, start, end, final)


def books(*history, charges=(), orders=(), mails=(), due=None):
    due = [order for order, _ in charges] if due is None else due
    reply = {"order": 999, "due": due, "charges": charges, "orders": orders, "mails": mails}
    return grader.Books([*history, operation({"type": "inspect"}, 30, reply, final=True)])


def page(start_s, price):
    return operation(grader.PRICE, start_s, {"price": price})


class Rules(Case):
    def breaks(self, rule, check):
        with self.assertRaisesRegex(grader.Violation, rule):
            check()

    def test_the_solution_has_the_same_plumbing(self):
        self.assertEqual((NAIVE / "plumbing.py").read_text(), (SOLUTION / "plumbing.py").read_text())

    def test_a_price_may_be_stale_for_three_seconds(self):
        change = operation(grader.reprice(6), 1, {})
        books(change, page(2, 6), page(4, 5)).check_prices()
        self.breaks("out of date", books(change, page(4.1, 5)).check_prices)
        self.breaks("was set", books(page(0, 6), change).check_prices)

    def test_an_unknown_change_takes_effect_at_any_time_or_never(self):
        unknown = operation(grader.reprice(6), 1)
        books(unknown, page(9, 5)).check_prices()
        books(unknown, operation(grader.reprice(7), 2, {}), page(9, 7), page(20, 6)).check_prices()

    def test_a_repeated_order_may_keep_its_first_price(self):
        change, again = operation(grader.reprice(6), 1, {}), operation(grader.buy(1), 9, {"paid": 5})
        books(operation(grader.buy(1), 0), change, again).check_prices()
        self.breaks("out of date", books(change, again).check_prices)

    def test_an_unconfirmed_change_is_tried_again(self):
        plan = grader.StalePrice(types.SimpleNamespace(rng=None))
        plan.ms(page(0, 5))
        self.assertIsNone(plan.after(operation(grader.reprice(7), 3.2, {})))
        self.assertEqual(plan.after(operation(grader.reprice(7), 3.2)).request, grader.reprice(8))
        self.assertEqual(plan.after(operation(grader.reprice(8), 20.1)).request, grader.reprice(9))

    def test_an_unknown_purchase_is_absent_or_whole(self):
        unknown, charges = operation(grader.buy(1), 0), [[1, 5]]
        for right in (books(unknown), books(unknown, orders=[1]), books(unknown, charges=charges, due=[]),
                      books(unknown, charges=charges, orders=[1], mails=[1, 1])):
            right.check_honest()
            right.check_mailed()
        self.breaks("recorded and mailed", books(unknown, charges=charges, mails=[1]).check_mailed)
        self.breaks("recorded and mailed", books(unknown, charges=charges, orders=[1]).check_mailed)
        self.breaks("only a charged order", books(unknown, mails=[1]).check_honest)

    def test_a_confirmed_purchase_is_in_the_books(self):
        bought = operation(grader.buy(1), 0, {"paid": 5})
        self.breaks("what its reply says", books(bought, orders=[1]).check_honest)
        self.breaks("what its reply says", books(bought, charges=[[1, 6]], orders=[1]).check_honest)
        self.breaks("is recorded", books(bought, charges=[[1, 5]]).check_honest)
        self.breaks("only a purchase", books(charges=[[1, 5]]).check_honest)


INSERT_CHARGE = '    sql("INSERT INTO charges VALUES (%s, %s)", order, amount)\n'
LOOKUP = """\
    with transaction() as execute:
        execute("SELECT pg_advisory_xact_lock(%s)", order)
        if first := execute("SELECT amount FROM charges WHERE order_id = %s", order):
            return {"charged": first[0][0]}
        execute("INSERT INTO charges VALUES (%s, %s)", order, amount)
"""
LOOKUP_EDITS = [("pay.py", "serve, sql", "serve, transaction"), ("pay.py", INSERT_CHARGE, LOOKUP)]
POLLING_MAILER = """\
import time
from plumbing import Unavailable, sql
while True:
    time.sleep(2)
    try:
        for order, amount in sql("SELECT order_id, amount FROM charges WHERE NOT mailed"):
            sql("INSERT INTO orders VALUES (%s, %s)", order, amount)
            thank(order)
            sql("UPDATE charges SET mailed = true WHERE order_id = %s", order)
    except Unavailable:
        pass
"""
POLLING_EDITS = [("mail.py", 'consume("order.placed", thank)\n', POLLING_MAILER),
                 ("order.py", 'publish("order.placed", order=order)', "pass"),
                 ("schema.sql", "amount int NOT NULL", "amount int NOT NULL, mailed boolean DEFAULT false")]
EXPIRY_EDIT = ("web.py", 'cache.set("price", price)', 'cache.set("price", price, ex=2)')
RETRY_IN_MEMORY = """\
        def retry():
            while True:
                try:
                    return publish("order.placed", order=order)
                except Unavailable:
                    __import__("time").sleep(0.2)
        __import__("plumbing").background(retry)
"""
SLOW_RETRIES_EDITS = [("web.py", "import NoBackoff", "import ConstantBackoff"),
                      ("web.py", "Retry(NoBackoff(), retries=0)",
                       "Retry(ConstantBackoff(4), 3), retry_on_error=[redis.ConnectionError, redis.TimeoutError]")]
LATE_SHOP_EDIT = ("web.py", "def buy(order: int) -> Body:\n", """\
def buy(order: int) -> Body:
    if order == 7 and stored_price() == 5:
        raise OSError("not now")
""")
NOT_PUBLISHED = '        print(f"could not publish order {order}")\n'
OWED = '"SELECT order_id FROM charges EXCEPT SELECT order_id FROM mailed"'
MARK_ALL = '"INSERT INTO mailed SELECT order_id FROM charges ON CONFLICT DO NOTHING RETURNING order_id"'
ABOVE_HIGHEST = '"SELECT order_id FROM charges WHERE order_id > (SELECT coalesce(max(order_id), 0) FROM mailed)"'
MARK_ONE = """\
    with transaction() as execute:
        is_new = execute("UPDATE orders SET mailed = true WHERE id = %s AND NOT mailed RETURNING id", order)
    if is_new:
        send_mail(order)
"""


@soak_only
class Designs(Case):
    def verdict(self, test, *edits, base=NAIVE, status=1):
        if missing := missing_packages("storefront"):
            self.skipTest(f"apt-get install {' '.join(missing)}")
        folder = shutil.copytree(base, self.folder / "mine")
        shutil.copy(NAIVE / "plumbing.py", folder)
        for name, old, new in edits:
            text = (folder / name).read_text()
            self.assertIn(old, text)
            (folder / name).write_text(text.replace(old, new))
        return self.says(f"test storefront -t {test} --seed 1 -j 1 --no-shrink -- mine", status=status)

    def passes(self, test, *edits, **options):
        self.verdict(test, *edits, status=0, **options)

    def fails(self, test, words, *edits, **options):
        self.assertIn(words, self.verdict(test, *edits, **options))

    def test_right_lookup_under_a_lock(self):
        self.passes("double-charge", *LOOKUP_EDITS)

    def test_right_refused_reprice(self):
        self.passes("stale-price", ("web.py", '    sql("UPDATE', """\
    try:
        cache.ping()
    except redis.RedisError as error:
        raise OSError(error)
    sql("UPDATE"""))

    def test_right_polling_mailer(self):
        self.passes("lost-mail", *POLLING_EDITS)

    def test_right_more_workers(self):
        self.passes("slow-payments", ("web.py", "workers=4", "workers=64"))

    def test_right_in_a_storm(self):
        self.passes("storm", *LOOKUP_EDITS, *POLLING_EDITS, EXPIRY_EDIT)

    def test_right_without_the_queue(self):
        for test in (*grader.PLANS, "storm"):
            with self.subTest(test):
                shutil.rmtree(self.folder / "mine", ignore_errors=True)
                self.passes(test, base=WITHOUT_QUEUE)

    def test_wrong_lookup_without_a_lock(self):
        self.fails("double-charge", "charged at most once", *LOOKUP_EDITS, ("pay.py", "pg_advisory_xact_lock", "abs"))

    def test_wrong_keys_in_memory(self):
        self.fails("double-charge", "charged at most once", ("pay.py", "def charge", "first = {}\ndef charge"),
                   ("pay.py", INSERT_CHARGE, f"""\
    if order in first:
        return {{"charged": first[order]}}
    first[order] = amount
{INSERT_CHARGE}"""))

    def test_wrong_no_retries(self):
        self.fails("double-charge", "charged at most once", ("order.py", "ATTEMPTS = 5", "ATTEMPTS = 1"))

    def test_wrong_amount_in_a_repeated_reply(self):
        self.fails("double-charge", "what its reply says", *LOOKUP_EDITS, ("pay.py", "first[0][0]", "amount"))

    def test_wrong_never_charges(self):
        self.fails("double-charge", "what its reply says", ("pay.py", INSERT_CHARGE, ""))

    def test_wrong_deletes_earlier_charges(self):
        self.fails("double-charge", "permission denied for table charges",
                   ("pay.py", "INSERT", "DELETE FROM charges; INSERT"))

    def test_wrong_long_expiry(self):
        self.fails("stale-price", "out of date", EXPIRY_EDIT, ("web.py", "ex=2", "ex=6"))

    def test_wrong_confirms_after_slow_retries(self):
        self.fails("stale-price", "out of date", *SLOW_RETRIES_EDITS)

    def test_right_expiry_with_slow_retries(self):
        self.passes("stale-price", *SLOW_RETRIES_EDITS, base=SOLUTION)

    def test_wrong_after_refusing_the_first_attempts(self):
        self.fails("double-charge", "charged at most once", LATE_SHOP_EDIT,
                   ("order.py", "ATTEMPTS = 5", "ATTEMPTS = 1"))

    def test_wrong_no_cache(self):
        self.fails("stale-price", "uses the cache", ("web.py", 'cache.set("price", price)', "pass"))

    def test_wrong_retry_in_memory(self):
        self.fails("lost-mail", "recorded and mailed", ("order.py", NOT_PUBLISHED, RETRY_IN_MEMORY))

    def test_wrong_marks_before_mailing(self):
        self.fails("lost-mail", "recorded and mailed", ("mail.py", OWED, MARK_ALL), base=WITHOUT_QUEUE)

    def test_wrong_consumer_commits_before_mailing(self):
        self.fails("lost-mail", "recorded and mailed", ("mail.py", "import consume", "import transaction, consume"),
                   ("mail.py", "    send_mail(order)\n", MARK_ONE),
                   ("schema.sql", "announced boolean", "mailed boolean DEFAULT false, announced boolean"),
                   base=SOLUTION)

    def test_wrong_consumer_without_acknowledgments(self):
        self.fails("lost-mail", "recorded and mailed", ("plumbing.py", '"explicit"', '"none"'), base=SOLUTION)

    def test_wrong_skips_lower_order_numbers(self):
        self.fails("calm", "order numbers increase", ("mail.py", OWED, ABOVE_HIGHEST), base=WITHOUT_QUEUE)

    def test_wrong_error_without_the_queue(self):
        self.fails("lost-mail", "does not need the queue", ("order.py", NOT_PUBLISHED, "        raise\n"))

    def test_wrong_refuses_every_purchase(self):
        self.fails("slow-payments", "works when nothing is broken",
                   ("web.py", "PURCHASE_WORKERS = 8, 4", "PURCHASE_WORKERS = 8, 0"), base=SOLUTION)

    def test_a_syntax_error_is_shown(self):
        self.fails("calm", 'pay.py", line 5', ("pay.py", "-> Body:", "-> Body"), status=3)

    def test_a_handlers_traceback_is_shown(self):
        self.fails("calm", "NameError: name 'amuont'", ("pay.py", "order, amount)", "order, amuont)"))

    def test_an_error_in_the_schema_is_shown(self):
        self.fails("calm", 'type "bigin" does not exist', ("schema.sql", "bigint", "bigin"), status=3)


if __name__ == "__main__":
    main()
