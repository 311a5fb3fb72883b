from lesson_kit import Break, Figure, edit, wrong

BREAKS = [
    Break("vote", wrong("counts_unverified_signatures"), "vote-forged", fails="only two signatures in the QC"),
    Break("chain", wrong("commits_on_a_broken_chain"), "chain-broken", fails="views 1, 2, 10 and 11"),
    Break("pacemaker", wrong("broadcasts_new_view"), "pacemaker-cost", fails="80.0"),
    Break("pacemaker", edit(), "pacemaker-cost", passes="messages per request 49 (<= 70) 1 of 1 tests passed"),
    Break("recover", wrong("never_catches_up"), "recover-excluded", fails="n1, n3, n4 did not answer"),
]

LOCKS_HIGHEST_QC = edit(
    ("len(chain) >= 2 and chain[1].view > self.locked_view", "chain and chain[0].view > self.locked_view"),
    ("self.locked_view = chain[1].view", "self.locked_view = chain[0].view"),
    ('chain[1].view, "locked"', 'chain[0].view, "locked"'))


def proposal(e):
    """The grader delivers it from c0. It is drawn from its author."""
    e.src, body = e.body["by"], e.body
    parent = f"QC {body['qc']['view']}" if body["qc"]["view"] else "genesis"
    return f"block {body['view']} on {parent}" + (f": {body['value']}" if body["value"] in ("c1-1", "c2-1") else "")


def early_commit(e):
    if e.kind == "call" and e.type == "proposal":
        return proposal(e)
    if e.kind == "send" and e.type == "vote":
        return f"vote {e.body['view']}"
    if e.kind == "reply" and e.type == "add_ok":
        return f"!executed {e.dst}-{e.body['in_reply_to']} as number {e.body['number']}"


def hidden_lock(e):
    if e.kind == "call" and e.type == "proposal" and e.body["view"] != 20:
        return proposal(e)
    if e.kind == "send" and e.type == "vote":
        return f"vote {e.body['view']}"
    if e.kind == "show" and e.body.get("text") == "locked":
        return f"locks block {e.body['at']}"
    if e.kind == "verdict":
        return "!n4 has not voted for block 40"


FIGURES = [
    Figure("early-commit", wrong("commits_on_two_chain"), "chain-lock", early_commit, end=0.4),
    Figure("hidden-lock", LOCKS_HIGHEST_QC, "chain-lock", hidden_lock, start=0.35),
]
