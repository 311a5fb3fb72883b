import hashlib

from lesson_kit import Break, Figure, edit, wrong

KEEPS_CERTIFICATES = edit(("(self.prepared, self.decided, self.carried)", "(self.decided, self.carried)"))

BREAKS = [
    Break("phases", wrong("reads_at_once"), "phases-read", fails="Linearizability"),
    Break("checkpoint", edit(), "checkpoint-log", passes="585 bytes"),
    Break("checkpoint", KEEPS_CERTIFICATES, "checkpoint-log", fails="more than 60,000 bytes"),
    Break("view", wrong("drops_the_prepared"), "view-prepared", fails="at sequence number 1, n4 executed"),
    Break("traitor", wrong("counts_messages"), "traitor-loud", fails="Agreement"),
]

REQUESTS = {}  # by the reference's digest


def words(e):
    """Describes the votes and the replies of correct replicas. It must see the requests first."""
    body = e.body
    if e.kind == "call" and e.type == "add":
        text = f"{e.src} {body['msg_id']} add {body['amount']}"
        REQUESTS[hashlib.sha256(text.encode()).hexdigest()[:32]] = f"add {body['amount']}"
    if e.kind == "recv" and e.type in ("pre_prepare", "prepare", "commit") and body["digest"] in REQUESTS:
        return f"{e.type} {body['number']}: {REQUESTS[body['digest']]}"
    if e.kind == "reply" and e.type == "add_ok" and e.src != "n1":
        return f"{'!' if body['number'] == 1 else ''}number {body['number']}, sum {body['sum']}"


def two_orders(e):
    label = words(e)
    return label if label and e.body["number"] <= 2 and e.type in ("pre_prepare", "add_ok") else None


def prepared_alone(e):
    label = words(e)
    if e.kind == "recv" and e.type == "view_change" and e.dst == "n2":
        return f"view_change 1: {len(e.body['prepared'])} certificates"
    if e.kind == "recv" and e.type == "new_view" and (e.src, e.dst) == ("n2", "n3"):
        return "new_view 1"
    if not label or e.body["number"] != 1 or e.dst == "n1":
        return None
    if e.type == "add_ok" or e.body["view"] == 0:
        return label
    return label if (e.type, e.dst) == ("pre_prepare", "n3") else None


def too_many(e):
    label = words(e)
    from_colluder = e.src in ("n1", "n2")
    if label and e.body["number"] == 1 and from_colluder == (e.dst in ("n3", "n4")):
        return label if e.dst not in ("n1", "n2") else None


FIGURES = [
    Figure("two-orders", wrong("trusts_the_primary"), "traitor-two-faced", two_orders, level=True),
    Figure("prepared-alone", wrong("executes_when_prepared"), "view-alone", prepared_alone, end=0.52),
    Figure("too-many", edit(), "traitor-too-many", too_many, level=True),
]
