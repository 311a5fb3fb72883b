from lesson_kit import Break, Figure, Label, edit, share_client_lane, wrong

QUEUE_LENGTH = edit(("        return self.next_number()\n",
                     '        return sum(znode["lock"] == lock for znode in self.znodes)\n'))
UNKNOWN_SESSION = '        if body["session"] not in self.last_xid:'
REVIVES = edit((UNKNOWN_SESSION, '        if body["type"] == "keepalive":\n'
                '            self.last_xid.setdefault(body["session"], 0)\n' + UNKNOWN_SESSION))

BREAKS = [
    Break("znode", QUEUE_LENGTH, "znode-queue", fails="a released znode is gone"),
    Break("session", REVIVES, "session", passes="2 of 2 tests passed"),
    Break("session", REVIVES, "lease-delay", fails="mutual exclusion"),
    Break("watch", wrong("event_means_lock"), "watch-order", fails="only the first znode holds the lock"),
    Break("lease", wrong("wall_clock"), "lease-clocks", fails="a lock is held only while its znode exists"),
    Break("fence", wrong("counter_in_memory"), "fence-restart", fails="fencing tokens increase"),
]

HEAD = """scenario: 1
lab: lock
nodes: 3
latency: 10ms
go 100
n2 enqueue lock=a
n3 enqueue lock=a
"""

LATE_REPLY = HEAD + """
hold n1 > n2 keepalive_ok for 600ms
go 100
cut n2 > n1
go 1s
n3 held
n2 held
"""

PAUSED_HOLDER = HEAD + """
go 100
n2 held
pause n2
go 1s
n3 held
n1 write lock=a token=4
resume n2
n1 write lock=a token=3
"""


def label(e):
    share_client_lane(e)
    if e.kind == "recv" and e.type in ("keepalive", "keepalive_ok") and "n2" in (e.src, e.dst):
        return "keep-alive" if e.type == "keepalive" else f"reply to the keep-alive sent at {e.body['sent']}"
    if e.kind == "timer" and e.text.startswith("session"):
        return "the session of n2 expires"
    if e.kind == "recv" and e.type == "deleted":
        return "the znode of n2 is deleted"
    if e.kind == "reply" and e.type == "held_ok":
        return f"!held: token {e.body['tokens'].get('a')}"
    if e.kind == "call" and e.type == "write":
        return f"write with token {e.body['token']}"
    if e.kind == "reply" and e.type == "write_ok":
        return "!write_ok"
    if e.kind == "pause":
        return "is paused"
    if e.kind == "resume":
        return "resumes"
    if e.kind == "fault" and e.text.startswith("cut"):
        return "n2 can no longer reach n1"


def leases(e):
    if e.kind == "recv" and (e.type, e.src) == ("keepalive", "n2"):
        return Label("keep-alive: n1 extends the session", bars={"n1": True})
    if e.kind == "send" and (e.type, e.dst) == ("keepalive_ok", "n2"):
        e.dst = None
        return "n1 replies"
    if e.kind == "recv" and (e.type, e.dst) == ("keepalive_ok", "n2"):
        return Label("n2 counts its lease from this reply", bars={"n2": True})
    if e.kind == "timer" and e.text.startswith("session"):
        return Label(label(e), bars={"n1": False})
    if e.kind == "reply" and e.type == "held_ok":
        e.dst = None
        return Label(f"!{e.src} holds the lock, with token {e.body['tokens']['a']}", bars={e.src: True})
    return label(e)


FIGURES = [
    Figure("late-reply", wrong("lease_from_reply"), LATE_REPLY, leases, start=0.1,
           legend="A thick line is a lease, as that node sees it. n1 is the server."),
    Figure("paused-holder", wrong("no_fence"), PAUSED_HOLDER, label, start=0.25, end=1.345),
]
