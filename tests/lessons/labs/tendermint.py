from lesson_kit import Break, Figure, Label, edit, wrong

FOLLOWS_ONE = edit(("round) > self.faulty:", "round) > 0:"))
OWN_VOTES_ONLY = edit(('"messages": self.messages()}', '"messages": self.own(self.messages())}'),
                      ('"messages": commits}', '"messages": self.own(commits)}'),
                      ("    def gossip(self)", "    def own(self, messages):\n"
                       "        return [m for m in messages if m['by'] == self.node.node_id]\n\n    def gossip(self)"))

BREAKS = [
    Break("vote", wrong("counts_a_sender_twice"), "vote-quorum", fails="each validator counts once"),
    Break("round", FOLLOWS_ONE, "round-silent", passes="round-silent"),
    Break("round", FOLLOWS_ONE, "lock-keep", fails="one validator cannot force a new round"),
    Break("lock", wrong("unlocks_without_a_quorum"), "lock-keep", fails="It claims valid_round 1"),
    Break("gossip", OWN_VOTES_ONLY, "gossip-equivocate", fails="enough nodes give the same answer"),
]

STEPS = ("proposal", "prevote", "precommit")


def scripted(e):
    """The grader's messages come from c0, and are drawn from their authors. A broadcast of n4 is drawn as a dot."""
    if e.type not in STEPS:
        return None
    words = f"{e.type} {e.body['value']}, round {e.body['round']}"
    if e.kind == "call":
        e.src = e.body["by"]
        return words
    if e.kind == "send" and e.src == "n4" and e.dst == "n1":
        e.dst = None
        return f"{'!' if e.type == 'precommit' else ''}to all: {words}"


def polkas():
    """Values are named A and B, in order of appearance. n4's boxes are the prevotes that it has in this round."""
    values, prevotes = {}, {}

    def label(e):
        if not scripted(e):
            return None
        tone = values.setdefault(e.body["value"], len(values) + 1)
        name, votes = "AB"[tone - 1], prevotes.setdefault(e.body["round"], [])
        if e.type == "proposal":
            return f"round {e.body['round']}: {e.src} proposes {name}"
        if e.type == "precommit":
            return f"!polka for {name}: n4 precommits {name}" + (" too" if tone > 1 else "")
        votes.append((name, tone))
        return Label(f"{e.src} prevotes {name}", cells={"n4": list(votes)})
    return label


def left_behind(e):
    if e.kind == "reply" and e.type == "add_ok" and e.src != "n1":
        return f"decided {e.dst}-{e.body['in_reply_to']}"
    if e.kind != "recv" or e.type not in STEPS or e.body["height"] != 1:
        return None
    words = f"{e.type} {e.body['value']}"
    if e.body["round"] > 0:
        return f"!{words}, still at height 1" if (e.src, e.dst) == ("n3", "n2") else None
    if e.src == "n1" and e.dst != "n1" and e.type != "prevote":
        return f"!{words}" if (e.type, e.dst) == ("precommit", "n3") else words
    if e.type == "precommit" and e.dst != "n1":
        return words


FIGURES = [
    Figure("repeated-vote", wrong("counts_a_sender_twice"), "vote-quorum", scripted),
    Figure("two-polkas", wrong("forgets_lock"), "lock-keep", polkas(),
           legend="The boxes are the prevotes that n4 has in the round. Three for one value are a polka."),
    Figure("left-behind", wrong("never_gossips"), "gossip-equivocate", left_behind, end=0.6, level=True),
]
