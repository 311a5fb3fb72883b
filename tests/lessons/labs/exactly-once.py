from lesson_kit import Break, Figure, Label, edit, share_client_lane, wrong

BREAKS = [
    Break("count", wrong("key_for_every_try"), "lost-answers", fails="no add is applied twice"),
    Break("lives", wrong("value_then_keys"), "crash-steps", fails="had been applied twice"),
    Break("lives", wrong("keys_then_value"), "crash-steps", fails="were missing"),
    Break("retries", wrong("no_jitter"), "outage", fails="seen 100.0 %"),
    Break("forget", wrong("forgets_too_early"), "lost-answers", fails="no add is applied twice"),
]

LOST_REPLY = """scenario: 1
lab: exactly-once
nodes: 2
latency: 20ms
lose n1 > n2 apply_ok
n2 add delta=5
n1 read
"""


def label(e):
    share_client_lane(e)
    if e.kind == "call" and e.type == "add":
        return f"add {e.body['delta']}"
    if e.kind == "recv" and e.type == "apply":
        return f"add {e.body['delta']} with key {e.body['key']}"
    if e.kind == "show" and e.src == "n1":
        return Label("new key: apply and store it", cells={"n1": [(e.body["text"].split()[-1], 1)]})
    if e.type == "apply_ok":
        return {"drop": "the reply is lost", "recv": "!known key: n1 only replies again"}.get(e.kind)
    if e.kind == "send" and e.type == "apply" and e.t > 0:
        e.dst = None
        return "timeout: n2 retries"
    if e.kind == "reply" and e.type == "read_ok":
        return Label(f"a read returns {e.body['value']}", cells={"n1": [(str(e.body["value"]), 1)]})
    return e.kind == "reply" and e.type == "add_ok" and e.type


FIGURES = [Figure("lost-reply", edit(), LOST_REPLY, label, lanes=["client", "n2", "n1"],
                  legend="A box is the counter.")]
