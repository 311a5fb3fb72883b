from base64 import b64decode

from lesson_kit import Break, Figure, edit, share_client_lane, wrong

BREAKS = [
    Break("discover", wrong("prefix_without_slash"), "discover-list", fails='"/other"'),
    Break("lease", edit(("TICK_MS = 500", "TICK_MS = 2000")), "lease-alive", fails="a live node stays registered"),
    Break("config", wrong("watch_without_revision"), "config-watch", fails="every cache gets every change"),
    Break("election", wrong("unfenced_write"), "election-fence", fails="only the leader writes the result"),
]

LATE_WRITE = """scenario: 1
lab: etcd
nodes: 2
latency: 10ms
go 200
hold n1 > etcd kv/txn for 3s
send n1 publish value=old
go 20
pause n1
go 2500
n2 publish value=new
go 600
"""


tokens = set()  # each is shown once


def label(e):
    share_client_lane(e)
    if e.kind == "call" and e.type == "publish":
        return f"publish {e.body['value']}"
    if e.kind == "reply" and e.type == "publish_ok":
        return e.type
    if e.kind == "show" and e.body.get("at") == "token" and "text" in e.body and e.body["text"] not in tokens:
        tokens.add(e.body["text"])
        return f"leads with token {e.body['text']}"
    if e.kind == "recv" and e.type == "kv/txn" and not e.body["compare"]:
        value = b64decode(e.body["success"][0]["request_put"]["value"]).decode()
        return f"{'!' if value == 'old' else ''}put /result = {value}"
    if e.kind == "pause":
        return "is paused"


FIGURES = [Figure("late-write", wrong("unfenced_write"), LATE_WRITE, label)]
