"""Has no hub and no forwarding. Each node keeps a log of its clients' values, and sends every peer the part after the
offset that this peer has acknowledged. The latency target sets the batch interval."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

BATCH = 50

node = dlab.Node()
target_ms = node.config.get("within_ms", 500)
logs = {}          # node -> the values that were broadcast there, as far as they have arrived
acknowledged = {}  # peer -> how much of this node's log it has


@node.on("init")
def init(msg):
    for name in node.node_ids:
        logs[name] = []
    acknowledged.update((name, 0) for name in node.node_ids if name != node.node_id)
    send_regularly()


def send_logs():
    for peer, offset in acknowledged.items():
        values = logs[node.node_id][offset:offset + BATCH]
        if values:
            node.send(peer, {"type": "log", "offset": offset, "values": values})


def send_regularly():
    send_logs()
    node.timer("send", max(500, target_ms * 9 // 10), send_regularly)


@node.on("broadcast")
def broadcast(msg):
    if type(msg["body"].get("message")) is not int:
        node.reply_error(msg, 12, "message must be an integer")
        return
    logs[node.node_id].append(msg["body"]["message"])
    node.reply(msg, {"type": "broadcast_ok"})
    if target_ms < 500:
        send_logs()


@node.on("log")
def on_log(msg):
    log = logs[msg["src"]]
    log += msg["body"]["values"][len(log) - msg["body"]["offset"]:]
    node.send(msg["src"], {"type": "have", "length": len(log)})


@node.on("have")
def on_have(msg):
    acknowledged[msg["src"]] = max(acknowledged[msg["src"]], msg["body"]["length"])


@node.on("read")
def read(msg):
    node.reply(msg, {"type": "read_ok", "messages": [value for log in logs.values() for value in log]})


node.run()
