from lesson_kit import Break, Figure, edit, share_client_lane, wrong

BREAKS = [
    Break("elect", edit(("        elif self.better(self.vote, vote) != self.vote:\n            self.cast(vote)\n", "")),
          "elect-first", fails="n1 is looking, n2 is looking, n3 is looking"),
    Break("epoch", wrong("promises_epoch_twice"), "epoch-duel", fails="a node promises an epoch to only one leader"),
    Break("broadcast", wrong("executes_on_delivered_state"), "broadcast-basic", fails="Linearizability"),
    Break("sync", wrong("no_truncation"), "sync-truncate", fails="only committed transactions are delivered"),
    Break("observer", wrong("leader_reads_locally"), "sync-failover", fails="no stale reads"),
]

HEAD = "scenario: 1\nlab: zab\nnodes: 3\nlatency: 10ms\n"

TWO_LEADERS = HEAD + """
cut n3 | n1,n2
lose n2 > n1 new_leader
wait sent n2 new_leader
kill n1
heal
cut n2 | n1,n3
start n1
wait sent n3 new_leader
"""

GAP = HEAD + """
wait leader n3
n3 write key=x value=1 session=a seq=1
go 5
cut n3 | n1,n2
send n3 cas key=x from=1 to=2 session=a seq=2
go 15
heal
cut n1,n2 > n3
send n3 cas key=x from=2 to=3 session=b seq=1
go 15
kill n3
wait leader n2
n2 cas key=x from=1 to=2 session=a seq=2
n2 read key=x session=a seq=3
"""

HIGHEST_ZXID = HEAD + """
wait leader n3
n3 write key=x value=1 session=a seq=1
go 100
cut n3 | n1,n2
send n3 write key=x value=2 session=a seq=2
wait leader n2
cut n2 | n1
send n2 write key=x value=3 session=b seq=1
go 1s
heal
cut n2 | n1,n3
wait leader n3
n3 write key=x value=2 session=a seq=2
kill n3
heal
wait leader n2
go 200
"""

BY_ZXID = edit(("return max(a, b)", "return max(a, b, key=lambda vote: vote[1:])"),
               ('(promise["current_epoch"], promise["zxid"]) > self.history.position()',
                'promise["zxid"] > self.history.last()'))


def zxid(number):
    return f"{number // 1000000}:{number % 1000000}"


def client_or_crash(e):
    share_client_lane(e)
    if e.kind in ("kill", "start") and e.t > 0:
        return f"{e.src} {'crashes' if e.kind == 'kill' else 'restarts'}"
    if e.kind == "call" and e.type == "cas":
        return f"cas x from {e.body['from']} to {e.body['to']}"
    if e.kind == "call" and e.type == "write":
        return f"write x = {e.body['value']}"
    if e.kind == "call" and e.type == "read":
        return "read x"
    if e.kind == "reply" and e.type != "init_ok":
        return {"error": f"!error {e.body.get('code')}", "read_ok": f"!x is {e.body.get('value')}"}.get(e.type, e.type)


def promises(e):
    if e.kind == "recv" and e.type == "follower_info":
        return f"I have accepted epoch {e.body['accepted_epoch']}"
    if e.kind == "recv" and e.type in ("new_epoch", "ack_epoch"):
        return f"{e.type} {e.body['epoch']}"
    if e.kind == "send" and e.type == "new_leader":
        return f"!new_leader {e.body['epoch']}"
    return client_or_crash(e)


def proposals(e):
    if e.kind in ("recv", "drop") and e.type == "propose" and e.dst == "n2":
        return f"propose {zxid(e.body['zxid'])}: x is {e.body['value']['value']}"
    if e.kind == "state" and e.body["role"] == "leader":
        return f"leads epoch {e.body['term']}"
    if e.kind == "apply" and e.src == "n2" and e.body["zxid"] == 1000003:
        return f"!delivers {zxid(e.body['zxid'])} without 1:2"
    return client_or_crash(e)


synchronized = set()  # new_leader is shown once for each epoch


def histories(e):
    if e.kind == "drop" and e.type == "propose" and e.dst == "n1":
        return f"propose {zxid(e.body['zxid'])}: x is {e.body['value']['value']}"
    if e.kind == "recv" and e.type == "new_leader" and e.body["epoch"] not in synchronized:
        synchronized.add(e.body["epoch"])
        added = "".join(f", add {zxid(txn['zxid'])}" for txn in e.body["txns"])
        return f"new_leader {e.body['epoch']}: keep up to {zxid(e.body['after'])}{added}"
    if e.kind == "recv" and e.type == "ack_epoch":
        return f"ack_epoch {e.body['epoch']}: current {e.body['current_epoch']}, last {zxid(e.body['zxid'])}"
    if e.kind == "apply" and e.body["index"] == 2 and e.src != "n1":
        return f"!delivers {zxid(e.body['zxid'])} after 1:1"
    if e.kind == "kill":
        return f"{e.src} crashes"


FIGURES = [
    Figure("two-leaders", wrong("promise_not_saved"), TWO_LEADERS, promises),
    Figure("gap", edit(("return zxid == self.history.next_zxid()", "return True")), GAP, proposals, start=0.142),
    Figure("highest-zxid", BY_ZXID, HIGHEST_ZXID, histories, start=0.2),
]
