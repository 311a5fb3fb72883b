from lesson_kit import Break, Figure, edit, wrong

NO_VOTES = ("        for name in t.parts:\n            self.ask_vote(t, name)\n",
            "        if t.request['body']['type'] == 'transfer':\n"
            "            self.decide_on(t, True)\n"
            "            return self.answer(t)\n"
            "        for name in t.parts:\n            self.ask_vote(t, name)\n")
DECISION_HAS_CHANGES = ('"commit": t.commit}', '"commit": t.commit, "changes": t.parts[name]}')
APPLIES_IF_FUNDED = ("        changes = self.promised.pop(number, {})\n",
                     "        changes = self.promised.pop(number, msg['body']['changes'])\n"
                     "        commit = commit and all(self.accounts[a][0] + c >= 0 for a, c in changes.items())\n")
NO_LATEST_ID = (" or self.accounts[account][1] >= number", "")

BREAKS = [
    Break("calm", edit(NO_VOTES, DECISION_HAS_CHANGES, APPLIES_IF_FUNDED), "calm-one", fails="20000 out of 10000"),
    Break("votes", edit(NO_LATEST_ID), "votes-loss", fails="Atomicity"),
    Break("participant", wrong("forgets_promise"), "participant", fails="it had just received prepare"),
    Break("coordinator", wrong("commits_alone"), "coordinator-gone", fails="too high"),
    Break("coordinator", wrong("aborts_alone"), "coordinator-gone", fails="too low"),
]

HEAD = "scenario: 1\nlab: two-phase-commit\nnodes: 4\nlatency: 10ms\ncaption: A transfer.\n"
SLOW_DECISION = HEAD + """late n1 > n3 decide 80ms
n1 transfer from=0 to=1 amount=100
n2 balance account=0
n3 balance account=1
go 100
"""
CRASH_AFTER_DECISION = HEAD + """send n1 transfer from=0 to=1 amount=100
go 25
cut n1 > n3
go 20
kill n1
go 55
heal
start n1
go 300
n1 read
"""


def label(e):
    if e.kind in ("kill", "start") and e.t > 0:
        return f"{e.src} {'crashes' if e.kind == 'kill' else 'restarts'}"
    if e.kind not in ("recv", "drop", "call", "reply"):
        return None
    if e.type == "prepare" and any(e.body["changes"].values()):
        (account, change), = e.body["changes"].items()
        return f"prepare: {change:+} on account {account}"
    if e.type == "prepare_ok" and len(e.body["balances"]) == 1:
        return "yes" if e.body["yes"] else "no"
    if e.type == "decide":
        return ("commit" if e.body["commit"] else "!abort") + (", lost" if e.kind == "drop" else "")
    if e.type == "balance_ok":
        return f"!balance {e.body['balance']:,}"
    if e.type == "read_ok":
        return f"!the balances add up to {sum(e.body['balances']):,}"
    return {"transfer_ok": "transfer_ok", "ask": "what was the decision?"}.get(e.type)


FIGURES = [
    Figure("half-a-transfer", wrong("shows_too_early"), SLOW_DECISION, label, end=0.11),
    Figure("forgotten-commit", edit(("self.write_commits()  # now it has happened", "pass")), CRASH_AFTER_DECISION,
           label, end=0.425),
]
