"""etcd: a worker that registers itself, caches its configuration and takes part in a leader election.

Messages to "etcd" are the requests of etcd's v3 JSON gateway (https://etcd.io/docs/v3.4/learning/api/). Keys and values
are in base64, 64-bit integers are strings, and a field that is zero or empty is missing.

- One lease stands for this incarnation of the node. Its registration and its election key are attached to it.
- Every tick renews the lease, and then repairs both keys if necessary. A lost message therefore needs no other retry.
- The cache is one range read, followed by a chain of watches that each start after the last revision applied."""
import base64
import os
import sys
from typing import Any, Callable, Optional

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(HERE, up) for up in ("..", "../../../core/sdk/python")]
import dlab  # noqa: E402

Message = dict[str, Any]

CONFIG, LEADER, RESULT = "/config/", "/election/leader", "/result"
TTL_S = 2
MARGIN_MS = 200    # for clock drift
TICK_MS = 500
TIMEOUT_MS = 2500  # a watch without events returns after 1 s
RETRY_MS = 100
UNAVAILABLE, MALFORMED, UNKNOWN_OUTCOME, NOT_LEADER = 11, 12, 13, 22


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def decode(kv: Message, field: str) -> str:
    return base64.b64decode(kv.get(field, "")).decode()


def prefix(path: str) -> Message:
    """The range of all keys that begin with the path. Its end is exclusive."""
    return {"key": encode(path), "range_end": encode(path[:-1] + chr(ord(path[-1]) + 1))}


def failed(reply: Message) -> bool:
    return bool(reply["type"] == "error")


class Worker:
    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        self.lease: Optional[str] = None
        self.lease_end = 0  # by our clock
        self.token = 0      # the create_revision of our election key
        self.values: dict[str, str] = {}
        self.revision = 0   # the cache has every change up to this one
        self.shown = ""
        for kind, handler in (("discover", self.on_discover), ("config", self.on_config), ("leader", self.on_leader),
                              ("publish", self.on_publish)):
            node.on(kind, handler)
        self.tick()
        self.load_config()

    def call(self, path: str, request: Message, then: Callable[[Message], None]) -> None:
        self.node.rpc("etcd", {"type": path, **request}, lambda msg: then(msg["body"]), TIMEOUT_MS)

    # --- discovery ---

    def on_discover(self, msg: Message) -> None:
        service = msg["body"].get("service")
        if type(service) is not str:
            self.node.reply_error(msg, MALFORMED, "discover needs a service")
            return
        path = f"/services/{service}/"

        def listed(reply: Message) -> None:
            if failed(reply):
                self.node.reply_error(msg, UNAVAILABLE, reply["text"])
            else:
                names = [decode(kv, "key")[len(path):] for kv in reply.get("kvs", [])]
                self.node.reply(msg, {"type": "discover_ok", "instances": names})
        self.call("kv/range", prefix(path), listed)

    # --- the lease ---

    def tick(self) -> None:
        self.node.timer("tick", TICK_MS, self.tick)
        if self.lease is None:
            self.grant()
        else:
            self.keep_alive()

    def grant(self) -> None:
        sent = self.node.now()

        def granted(reply: Message) -> None:
            if self.lease is None and not failed(reply):
                self.lease = reply["ID"]
                self.renewed(sent)
        self.call("lease/grant", {"TTL": TTL_S}, granted)

    def keep_alive(self) -> None:
        sent = self.node.now()

        def answered(reply: Message) -> None:
            if failed(reply) or reply["ID"] != self.lease:
                return
            if "TTL" in reply:
                self.renewed(sent)
            else:
                self.expired()
        self.call("lease/keepalive", {"ID": self.lease}, answered)

    def renewed(self, sent: int) -> None:
        """etcd began to count when it received the request, which is no earlier than when we sent it."""
        self.lease_end = max(self.lease_end, sent + 1000 * TTL_S - MARGIN_MS)
        self.show_lease()
        self.register()
        self.campaign()

    def expired(self) -> None:
        self.node.log("its lease has expired: asking for a new one")
        self.lease, self.token = None, 0
        self.grant()

    def register(self) -> None:
        """Writes only if the key is missing or has another lease, so that watchers see no needless events."""
        key = encode(f"/services/worker/{self.node.node_id}")
        self.call("kv/txn", {"compare": [{"key": key, "target": "LEASE", "result": "NOT_EQUAL", "lease": self.lease}],
                             "success": [{"request_put": {"key": key, "value": encode("up"), "lease": self.lease}}]},
                  lambda reply: None)

    # --- the configuration cache ---

    def load_config(self) -> None:
        self.call("kv/range", prefix(CONFIG), self.on_loaded)

    def on_loaded(self, reply: Message) -> None:
        if failed(reply):
            self.node.timer("config", RETRY_MS, self.load_config)
            return
        self.clear_config()
        for kv in reply.get("kvs", []):
            self.set_value(kv)
        self.revision = int(reply["header"]["revision"])
        self.watch_config()

    def clear_config(self) -> None:
        self.node.show_all("config", [(name,) for name in self.values])
        self.values = {}

    def watch_config(self) -> None:
        self.call("watch", {"create_request": {**prefix(CONFIG), "start_revision": self.revision + 1}}, self.on_events)

    def on_events(self, reply: Message) -> None:
        if failed(reply):
            self.node.timer("config", RETRY_MS, self.watch_config)
        elif reply.get("canceled"):
            self.on_compacted(reply)
        else:
            for event in reply.get("events", []):
                self.apply(event)
            self.watch_config()

    def on_compacted(self, reply: Message) -> None:
        """Changes that we have not seen are gone from the history."""
        self.node.log("its watch was compacted: reading the whole configuration again")
        self.load_config()

    def apply(self, event: Message) -> None:
        if event.get("type") == "DELETE":
            name = decode(event["kv"], "key")[len(CONFIG):]
            self.values.pop(name, None)
            self.node.show("config", name)
        else:
            self.set_value(event["kv"])
        self.revision = int(event["kv"]["mod_revision"])

    def set_value(self, kv: Message) -> None:
        name = decode(kv, "key")[len(CONFIG):]
        self.values[name] = decode(kv, "value")
        self.node.show("config", name, self.values[name], tone=int(kv["mod_revision"]))

    def on_config(self, msg: Message) -> None:
        self.node.reply(msg, {"type": "config_ok", "values": self.values})

    # --- the election ---

    def campaign(self) -> None:
        """Creates the key if it is missing. Either way, reads it back."""
        key = encode(LEADER)
        read = {"request_range": {"key": key}}
        create = {"request_put": {"key": key, "value": encode(self.node.node_id), "lease": self.lease}}
        self.call("kv/txn", {"compare": [{"key": key, "target": "CREATE", "result": "EQUAL", "create_revision": 0}],
                             "success": [create, read], "failure": [read]}, self.on_campaigned)

    def on_campaigned(self, reply: Message) -> None:
        if not failed(reply):
            kv = reply["responses"][-1]["response_range"]["kvs"][0]
            if self.is_ours(kv):
                self.token = int(kv["create_revision"])
                self.show_role()

    def is_ours(self, kv: Message) -> bool:
        """Our name is not enough: an earlier incarnation's key expires with that incarnation's lease."""
        return bool(kv["lease"] == self.lease)

    def leads(self) -> bool:
        return self.token != 0 and self.node.now() < self.lease_end

    def on_leader(self, msg: Message) -> None:
        self.node.reply(msg, {"type": "leader_ok", "token": self.token if self.leads() else 0})

    def fence(self) -> list[Message]:
        """etcd checks this when the write arrives, however long it was delayed."""
        return [{"key": encode(LEADER), "target": "CREATE", "result": "EQUAL", "create_revision": self.token}]

    def on_publish(self, msg: Message) -> None:
        value = msg["body"].get("value")
        if type(value) is not str:
            self.node.reply_error(msg, MALFORMED, "publish needs a value")
        elif not self.leads():
            self.node.reply_error(msg, NOT_LEADER, "this node is not the leader")
        else:
            write = {"request_put": {"key": encode(RESULT), "value": encode(value)}}
            self.call("kv/txn", {"compare": self.fence(), "success": [write]},
                      lambda reply: self.on_published(msg, reply))

    def on_published(self, request: Message, reply: Message) -> None:
        if failed(reply):
            self.node.reply_error(request, UNKNOWN_OUTCOME, reply["text"])
        elif reply.get("succeeded"):
            self.node.reply(request, {"type": "publish_ok"})
        else:
            self.node.reply_error(request, NOT_LEADER, "this node is no longer the leader")

    def show_lease(self) -> None:
        self.show_role()
        self.node.timer("show", self.lease_end - self.node.now(), self.show_role)

    def show_role(self) -> None:
        role = "leader" if self.leads() else "follower" if self.node.now() < self.lease_end else "no lease"
        if role != self.shown:
            self.shown = role
            self.node.log(f"role: {role}")
            self.node.show("election", "role", role, tone=role)
            self.node.show("election", "token", self.token if self.leads() else None)


def main(worker: type[Worker] = Worker) -> None:
    node = dlab.Node()
    node.on("init", lambda msg: worker(node))
    node.run()


if __name__ == "__main__":
    main()
