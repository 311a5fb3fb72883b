"""A client of the etcd member on its own node, through etcd's JSON gateway."""
import json
from binascii import a2b_base64, b2a_base64

from dlab_client import CONFIG, HOST, Body, Error, connect


def call(path: str, **body: object) -> Body:
    text = json.dumps(body)
    with connect(2379) as server:
        server.send(f"POST /v3/{path} HTTP/1.0\r\nHost: {HOST}\r\nContent-Length: {len(text)}\r\n\r\n{text}")
        status, *headers = iter(server.line, "")
        if status.split()[1] != "200":
            raise Error(13, status)  # a proposal that timed out may still commit
        size = dict(line.split(": ", 1) for line in headers)["Content-Length"]
        return dict(json.loads(server.read(int(size))))


def encode(value: object) -> str:
    return b2a_base64(json.dumps(value).encode(), newline=False).decode()


def decode(text: str) -> object:
    stored = a2b_base64(text).decode(errors="replace")
    try:
        return json.loads(stored)
    except ValueError:  # it was written with etcdctl
        return stored


def on_read(request: Body) -> Body:
    serializable = request.get("serializable", CONFIG.get("serializable", False))
    found = call("kv/range", key=encode(request["key"]), serializable=serializable).get("kvs")
    return {"value": decode(found[0]["value"]) if found else None}


def on_write(request: Body) -> None:
    call("kv/put", key=encode(request["key"]), value=encode(request["value"]))


def on_cas(request: Body) -> None:
    key = encode(request["key"])
    reply = call("kv/txn", compare=[{"key": key, "target": "VALUE", "value": encode(request["from"])}],
                 success=[{"request_put": {"key": key, "value": encode(request["to"])}}])
    if not reply.get("succeeded"):
        raise Error(22, "the key has another value")


def ready() -> bool:
    return "leader" in call("maintenance/status")


def status() -> Body:
    member = call("maintenance/status")
    role = {member["header"]["member_id"]: "leader", None: "no leader"}.get(member.get("leader"), "follower")
    pairs = call("kv/range", key="AA==", range_end="AA==", serializable=True).get("kvs", [])  # all of its own copy
    return {"role": role, "term": int(member["raftTerm"]),
            "data": {str(decode(pair["key"])): decode(pair.get("value", "")) for pair in pairs}}
