from lesson_kit import Break, Figure, share_client_lane, wrong

BREAKS = [
    Break("normal", wrong("ignores_gap"), "normal-catch-up", fails="prepare_ok covers all earlier operations"),
    Break("view", wrong("truncates_before_transfer"), "view-transfer", fails="last_normal names the view"),
    Break("recovery", wrong("trusts_any_primary"), "recovery-stale", fails="a recovering replica takes no part"),
]

HEAD = "scenario: 1\nlab: vr\nnodes: 3\nlatency: 10ms\n"

LONGEST_LOG = HEAD + """
cut n1 | n2,n3
send n1 write key=x value=fig session=a seq=1
send n1 write key=x value=lime session=b seq=1
wait leader n2
n2 write key=x value=plum session=c seq=1
kill n2
heal
wait leader n3
n3 read key=x session=c seq=2
"""

AMNESIA = HEAD + """
cut n2 | n1,n3
n1 write key=x value=fig session=a seq=1
heal
cut n1 | n2,n3
kill n3
start n3
wait leader n2
n2 read key=x session=a seq=2
"""


def values(log):
    return "[" + ", ".join(request["value"] for request in log) + "]"


def label(e):
    share_client_lane(e)
    if e.kind in ("recv", "drop") and e.type == "prepare" and e.dst == "n3" and "value" in e.body["request"]:
        if e.t < 0.02 or e.body["view"] == 1:  # not the repetitions
            return f"prepare {e.body['request']['value']}, view {e.body['view']}, op {e.body['op']}"
    if e.kind == "recv" and e.type == "do_view_change":
        return f"do_view_change {e.body['view']}: {values(e.body['log'])}, last_normal {e.body['last_normal']}"
    if e.kind == "recv" and e.type == "start_view":
        return f"start_view {e.body['view']}: {values(e.body['log'])}"
    if e.kind == "call" and e.type != "init":
        return f"write x = {e.body['value']}" if e.type == "write" else "read x"
    if e.kind == "reply" and e.type in ("write_ok", "read_ok"):
        return f"!x is {e.body['value']}" if e.type == "read_ok" else "!write_ok"
    if e.kind == "reply" and e.body.get("code") == 20:
        return "!error 20: no such key"
    if e.kind in ("kill", "start") and e.t > 0:
        return f"{e.src} {'crashes' if e.kind == 'kill' else 'restarts, with an empty log'}"
    if e.kind == "fault":
        sides = e.text.removeprefix("cut ").split(" > ")  # a partition is two one-way cuts
        return "the network heals" if e.text == "heal" else sides == sorted(sides) and "partition: " + " | ".join(sides)


FIGURES = [
    Figure("longest-log", wrong("longest_log"), LONGEST_LOG, label),
    Figure("forgotten-write", wrong("votes_while_recovering"), AMNESIA, label),
]
