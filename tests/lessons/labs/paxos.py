from lesson_kit import Break, Figure, edit, share_client_lane, wrong

RANDOM_WAIT = "return self.node.random(self.backoff_ms)"

BREAKS = [
    Break("acceptor", wrong("accept_does_not_promise"), "acceptor-accept", fails="rejects ballot 5000"),
    Break("decree", wrong("ignores_accepted_value"), "decree-adopt", fails="adopts the highest-ballot accepted value"),
    Break("duel", wrong("no_backoff"), "duel-five", fails="a proposer that reaches a majority learns a value"),
    Break("duel", edit((RANDOM_WAIT, "return 100")), "duel-five", passes="ballots 5"),
    Break("log", wrong("phase_one_every_time"), "log-cost", fails="commit latency 40 ms"),
    Break("log", edit(), "log-cost", passes="commit latency 20 ms"),
    Break("failover", wrong("local_reads"), "failover-partition", fails="no stale reads"),
]

HEAD = "scenario: 1\nlab: paxos\nnodes: 3\nlatency: 10ms\n"

LATE_ACCEPT = HEAD + """
cut n1 | n3
hold n1 > n2 accept for 60ms
send n1 propose value=apple
go 25
send n3 propose value=banana
go 90
"""

SECOND_VALUE = HEAD + """
cut n3 | n1,n2
n1 propose value=apple
go 15
kill n1
heal
n3 propose value=banana
"""

LOST_WRITE = HEAD + """
cut n3 | n1,n2
n1 write key=x value=1 session=a seq=1
kill n1
heal
n3 read key=x session=a seq=2
"""


def say(value):
    if isinstance(value, dict):
        return f"write x = {value['value']}" if value["type"] == "write" else "read x"
    return value


def label(e):
    share_client_lane(e)
    if e.kind == "recv" and e.dst not in (None, e.src):
        if e.type == "prepare_ok":
            votes = [f"{say(vote['value'])} in {vote['ballot']}" for vote in e.body["accepted"]]
            return f"promise {e.body['ballot']}: " + (f"voted for {', '.join(votes)}" if votes else "no vote")
        if e.type == "accept":
            slot = f", slot {e.body['slot']}" if e.body["slot"] else ""
            return f"accept {e.body['ballot']}{slot}: {say(e.body['value'])}"
        if e.type in ("prepare", "accept_ok"):
            return f"{e.type} {e.body['ballot']}"
    if e.kind == "call" and e.type != "init":
        return f"propose {e.body['value']}" if e.type == "propose" else say(e.body)
    if e.kind == "reply" and e.type != "init_ok":
        if e.type == "propose_ok":
            return f"!{e.body['value']} is chosen"
        return f"!error {e.body['code']}: {e.body['text']}" if e.type == "error" else f"!{e.type}"
    if e.kind == "kill":
        return f"{e.src} crashes"


FIGURES = [
    Figure("late-accept", wrong("ignores_promise"), LATE_ACCEPT, label),
    Figure("second-value", wrong("ignores_accepted_value"), SECOND_VALUE, label),
    Figure("lost-write", wrong("leader_ignores_votes"), LOST_WRITE, label),
]
