from lesson_kit import Break, Figure, share_client_lane, wrong

BREAKS = [
    Break("config", wrong("round_robin"), "config-balance", fails="so 4 moved"),
    Break("serve", wrong("serves_any_shard"), "serve-owner", fails="only the owner serves a shard"),
    Break("move", wrong("sessions_stay_behind"), "move-sessions", fails="an operation takes effect once"),
    Break("handoff", wrong("acks_before_commit"), "handoff-crash", fails="the owner of a shard serves it"),
]

TWO_OWNERS = """scenario: 1
lab: shard-kv
nodes: 9
latency: 10ms
go 1s
n4 write key=7 value=1
cut n7,n8,n9 > n4,n5,n6
n3 join group=2
wait sent n7 install_shard_ok
n7 write key=7 value=2
n4 read key=7
"""


def label(e):
    share_client_lane(e)
    if e.kind == "call" and e.type == "write":
        return f"write key 7 = {e.body['value']}"
    if e.kind == "call":
        return "read key 7" if e.type == "read" else f"join group {e.body['group']}"
    if e.kind == "reply" and e.type == "join_ok":
        return f"configuration {e.body['number']}"
    if e.kind == "reply":
        return f"!key 7 is {e.body['value']}" if e.type == "read_ok" else e.type
    if e.kind == "recv" and e.type == "install_shard" and e.body["shard"] == 7 and e.dst == "n7":
        return f"shard 7, with key 7 = {dict(e.body['contents']['map'])[7]}"
    if e.kind == "drop" and e.type == "install_shard_ok" and e.body["shard"] == 7:
        return "acknowledgement"


FIGURES = [Figure("two-owners", wrong("serves_until_acknowledged"), TWO_OWNERS, label, start=1, end=1.405,
                  names={"n3": "control", "n4": "group 1", "n7": "group 2"})]
