from lesson_kit import Break, Figure, share_client_lane, wrong

BREAKS = [
    Break("map", wrong("cas_compares_early"), "map-five", fails="compare-and-set is atomic"),
    Break("read", wrong("reads_before_own_entry"), "read-leader-cut", fails="no stale reads", seed=2),
    Break("once", wrong("dedups_when_asked"), "once", fails="the same reply to both copies"),
    Break("snap", wrong("sessions_lost_in_snapshot"), "snap-sessions", fails="an operation takes effect once"),
]

STALE_READ = """scenario: 1
lab: raft-kv
nodes: 3
latency: 10ms
wait leader
$A write key=x value=1
cut $A | $R
wait new leader
$N write key=x value=2
$A read key=x
"""


def label(e):
    share_client_lane(e)
    if e.kind == "call" and e.type != "init":
        return f"write x = {e.body['value']}" if e.type == "write" else "read x"
    if e.kind == "reply" and e.type != "init_ok":
        return f"!x is {e.body['value']}" if e.type == "read_ok" else e.type
    if e.kind == "recv" and e.type == "append_entries" and "write" in str(e.body["entries"]):
        return f"append the write, term {e.body['term']}"
    if e.kind == "recv" and e.type == "request_vote_ok" and e.body["term"] == 2:
        return "a vote in term 2"
    if e.kind == "fault":
        sides = e.text.removeprefix("cut ").split(" > ")  # a partition is two one-way cuts
        return "the network heals" if e.text == "heal" else sides == sorted(sides) and "partition: " + " | ".join(sides)


FIGURES = [Figure("stale-read", wrong("reads_locally"), STALE_READ, label)]
