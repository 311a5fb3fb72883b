"""A single server for the workload that its first argument names. It is correct until it restarts, which loses its
state unless the second argument is `saves`. It also drops an update with the field `lose`, refuses a request with
the field `refuse`, and alters the text "garble"."""
import copy
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "core/sdk/python"))
import dlab  # noqa: E402

KIND, SAVES = sys.argv[1], sys.argv[2:] == ["saves"]
node = dlab.Node()
memory = {}


def read(items):
    if KIND.endswith("counter"):
        return {"value": sum(items)}
    if KIND == "g-set":
        return {"value": sorted(set(items))}
    if KIND == "chat" or KIND.endswith("broadcast"):
        return {"texts": items}
    return {"value": items[-1] if items else None}


def run_step(state, function, key, value):
    items = state.setdefault(str(key), [])
    if function != "r":
        items.append(value)
        return [function, key, value]
    return [function, key, list(items) if KIND == "txn-list-append" else read(items)["value"]]


def execute(state, body):
    """Returns the reply's fields, or an error code."""
    kind, items = body["type"].split("_")[-1], state.setdefault(str(body.get("key")), [])
    given = next((body[name] for name in ("value", "to", "delta", "element", "text", "echo") if name in body), None)
    given = "garbled" if given == "garble" else given
    if kind == "txn":
        return {"txn": [run_step(state, *step) for step in body["txn"]]}
    if kind == "read":
        return read(items)
    if kind == "get":
        return {"values": sorted(set(items)), "context": {}}
    if kind in ("dequeue", "unlock"):
        return {"value": items.pop(0) if items else None}
    if kind == "cas" and items[-1:] != [body["from"]]:
        return 22
    if kind == "lock" and items:
        return 11
    items.append(given)
    return {"echo": {"echo": given}, "generate": {"id": f"{node.node_id}-{len(items)}"},
            "send": {"offset": len(items) - 1}}.get(kind, {})


def handle(msg):
    body = msg["body"]
    state = (node.load("state") or {}) if SAVES else memory
    result = 12 if body.get("refuse") else execute(copy.deepcopy(state) if body.get("lose") else state, body)
    if SAVES:
        node.save("state", state)
    if isinstance(result, int):
        node.reply_error(msg, result, "refused")
    else:
        node.reply(msg, {"type": body["type"] + "_ok", **result})


for request in ("echo generate read write cas add enqueue dequeue lock unlock say send txn buy get put "
                "cp_read cp_write ap_read ap_write").split():
    node.on(request, handle)
node.run()
