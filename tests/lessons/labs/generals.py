from lesson_kit import Break, Figure, edit, wrong

OBEYS = edit(("self.resolve(campaign, (campaign.commander,))", "self.value(campaign, (campaign.commander,))"))
ATTACK_WINS_TIES = edit(("values.count(ATTACK) > len", "values.count(ATTACK) >= len"))

BREAKS = [
    Break("majority", OBEYS, "majority-liar", fails="Agreement"),
    Break("default", wrong("tie_keeps_own_value"), "default-tie", fails="Agreement"),
    Break("recursion", wrong("one_round_too_few"), "recursion-seven", fails="Agreement"),
    Break("bound", ATTACK_WINS_TIES, "bound-three", passes="violations of validity 0"),
    Break("signed", wrong("accepts_late_orders"), "signed-late", fails="Agreement"),
]


def campaign(number, byzantine, receivers):
    """What `receivers` hear and decide in one campaign."""
    requests = set()

    def label(e):
        if e.kind == "call" and e.type == "agree" and e.body["id"] == number:
            requests.add((e.src, e.body["msg_id"]))
        if e.kind == "recv" and e.type == "order" and e.body["id"] == number and e.dst in receivers:
            path, order = e.body["path"], e.body["order"]
            return ("!" if e.src in byzantine else "") + (order if len(path) == 1 else f"{path[0]} said {order}")
        if e.kind == "reply" and (e.dst, e.body["in_reply_to"]) in requests and e.src in receivers:
            e.dst = None
            return f"{e.src} decides: {e.body['order']}"
    return label


FIGURES = [
    Figure("split-order", OBEYS, "majority-liar", campaign(2, ["n3"], ["n1", "n2", "n4"]), level=True),
    Figure("two-rounds", wrong("one_round_too_few"), "recursion-seven", campaign(1, ["n1", "n3"], ["n2", "n5"]),
           level=True),
]
