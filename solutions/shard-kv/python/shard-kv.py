"""shard-kv: a linearizable key-value store whose shards move between Raft groups.

Nodes form groups of three. Group 0 replicates the controller, and the others replicate data. All of them run the Raft
of raft-kv, which this file imports (`dlab solution raft-kv` shows it), with one of two state machines:

    Controller    the numbered configurations, which assign shards to groups
    Shards        one group's configuration, and the shards that it holds

A group takes one configuration at a time. The old owner of a shard freezes it, pushes it to the new owner, and deletes
it when the new owner has committed it. Each of these steps is a log entry, so a new leader continues where the old one
stopped. Each shard has its own session table, which moves with it."""
from __future__ import annotations

import importlib
import os
import sys
from typing import Any

here = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(here, up) for up in ("..", "../../../core/sdk/python")]
sys.path += [os.path.join(here, up) for up in ("../../raft-kv/python", "../raft-kv")]  # in dlab's tree; in a workspace
import dlab
from dlab_validate import reject_malformed

raft_kv = importlib.import_module("raft-kv")

Json = dict[str, Any]

SHARDS = 8
GROUP_SIZE = 3
TICK_MS = 100
SESSION = " session?:text seq?:int"
CONTROLLER_REQUESTS = {"query": "number?:int", "join": "group:int" + SESSION, "leave": "group:int" + SESSION,
                       "move": "shard:int group:int" + SESSION}
DATA_REQUESTS = {"read": "key:int" + SESSION, "write": "key:int value:any" + SESSION,
                 "cas": "key:int from:any to:any" + SESSION}
REQUESTS = {**CONTROLLER_REQUESTS, **DATA_REQUESTS}
FIRST_CONFIG: Json = {"number": 0, "groups": [1], "shards": [1] * SHARDS}


def error(code: int, text: str) -> Json:
    return {"type": "error", "code": code, "text": text}


class Controller(raft_kv.Store):  # type: ignore[name-defined,misc]
    """The state machine of group 0. Store.apply deduplicates requests, and calls execute for new ones."""

    def __init__(self, saved: Json | None, data_groups: int) -> None:
        super().__init__(saved)
        self.configs: list[Json] = list(saved["configs"]) if saved else [FIRST_CONFIG]
        self.data_groups = data_groups

    def save(self) -> Json:
        return dict(super().save(), configs=list(self.configs))

    def execute(self, op: Json) -> Json:
        if op["type"] == "query":
            return self.query(op.get("number", len(self.configs) - 1))
        groups, shards = list(self.configs[-1]["groups"]), list(self.configs[-1]["shards"])
        if not self.is_allowed(op, groups):
            return error(22, "the latest configuration does not allow this change")
        if op["type"] == "move":
            shards[op["shard"]] = op["group"]
        else:
            groups = sorted(set(groups) ^ {op["group"]})
            shards = self.rebalance(shards, groups)
        self.configs.append({"number": len(self.configs), "groups": groups, "shards": shards})
        return {"type": op["type"] + "_ok", "number": len(self.configs) - 1}

    def query(self, number: int) -> Json:
        if not 0 <= number < len(self.configs):
            return error(20, "no such configuration")
        return dict(self.configs[number], type="query_ok")

    def is_allowed(self, op: Json, groups: list[int]) -> bool:
        if op["type"] == "join":
            return op["group"] not in groups and 0 < op["group"] <= self.data_groups
        if op["type"] == "leave":
            return op["group"] in groups and len(groups) > 1
        return op["group"] in groups and 0 <= op["shard"] < SHARDS

    def rebalance(self, shards: list[int], groups: list[int]) -> list[int]:
        """Moves as few shards as possible. Ties go to the lower group, so that all replicas get the same result."""
        fullest_first = sorted(groups, key=lambda group: (-shards.count(group), group))
        base, extra = divmod(SHARDS, len(groups))
        quota = {group: base + (rank < extra) for rank, group in enumerate(fullest_first)}
        for shard in reversed(range(SHARDS)):
            if shards.count(shards[shard]) > quota.get(shards[shard], 0):
                shards[shard] = next(group for group in groups if shards.count(group) < quota[group])
        return shards


class Shards:
    """The state machine of a data group. A shard's state follows from the configuration and the data:

                        data is here    data is not here
        assigned here   serving         arriving
        elsewhere       frozen          absent
    """

    def __init__(self, saved: Json | None, group: int) -> None:
        self.group = group
        self.config: Json = saved["config"] if saved else FIRST_CONFIG
        stored = saved["data"] if saved else [(shard, None) for shard in range(SHARDS) if self.is_assigned(shard)]
        self.data: dict[int, Any] = {shard: raft_kv.Store(contents) for shard, contents in stored}

    def save(self) -> Json:
        return {"config": self.config, "data": [[shard, store.save()] for shard, store in self.data.items()]}

    def is_assigned(self, shard: int) -> bool:
        return bool(self.config["shards"][shard] == self.group)

    def state(self, shard: int) -> str:
        if self.is_assigned(shard):
            return "serving" if shard in self.data else "arriving"
        return "frozen" if shard in self.data else "absent"

    def is_settled(self) -> bool:
        return all(self.state(shard) in ("serving", "absent") for shard in range(SHARDS))

    def apply(self, op: Json) -> Json | None:
        """Any entry may be a duplicate or out of date, so each is checked here and not only before it is appended."""
        if op["type"] == "config":
            self.adopt(op["config"])
        elif op["type"] == "install_shard":
            return self.install(op["number"], op["shard"], op["contents"])
        elif op["type"] == "install_shard_ok":
            self.delete(op["number"], op["shard"])
        else:
            return self.serve(op["key"] % SHARDS, op)
        return None

    def serves(self, shard: int) -> bool:
        return self.state(shard) == "serving"

    def serve(self, shard: int, op: Json) -> Json | None:
        """A refusal stays out of the session table, because the client retries it with the same seq."""
        if not self.serves(shard):
            return error(11, "this group does not serve the shard")
        reply: Json | None = self.data[shard].apply(op)
        return reply

    def adopt(self, config: Json) -> None:
        if config["number"] == self.config["number"] + 1 and self.is_settled():
            self.config = config

    def export(self, shard: int) -> Any:
        """The shard's map and session table."""
        return self.data[shard].save()

    def install(self, number: int, shard: int, contents: Json) -> Json | None:
        """A transfer for an earlier configuration is a duplicate, but its sender may still need the reply."""
        if number > self.config["number"]:
            return None
        if number == self.config["number"] and self.state(shard) == "arriving":
            self.data[shard] = raft_kv.Store(contents)
        return {"type": "install_shard_ok", "number": number, "shard": shard}

    def delete(self, number: int, shard: int) -> None:
        if number == self.config["number"] and self.state(shard) == "frozen":
            del self.data[shard]

    def keys(self) -> list[int]:
        return sorted(key for store in self.data.values() for key in store.map)


class ShardKv(raft_kv.RaftKv):  # type: ignore[name-defined,misc]
    """One node: Raft within its group, and the messages between groups."""

    controller_class, shards_class = Controller, Shards

    def __init__(self, node: dlab.Node) -> None:
        super().__init__(node)
        self.polls = 0
        self.reported: Json = {}
        self.shown: list[tuple[Any, ...]] = []
        for kind in REQUESTS:
            node.on(kind, self.on_request)
        node.on("keys", self.on_keys)
        node.on("get_config", self.on_get_config)
        for kind in ("config", "install_shard", "install_shard_ok"):
            node.on(kind, self.on_handoff)

    def on_init(self, msg: Json) -> None:
        self.group = self.node.node_ids.index(self.node.node_id) // GROUP_SIZE
        super().on_init(msg)
        self.show_shards()
        if self.group:
            self.tick()

    # --- what Raft needs to know ---

    def nodes_of(self, group: int) -> list[str]:
        return list(self.node.node_ids[GROUP_SIZE * group:GROUP_SIZE * (group + 1)])

    def members(self) -> list[str]:
        return self.nodes_of(self.group)

    def new_store(self, saved: Json | None) -> Controller | Shards:
        if self.group:
            return self.shards_class(saved, self.group)
        return self.controller_class(saved, len(self.node.node_ids) // GROUP_SIZE - 1)

    def command(self, msg: Json) -> Json:
        return {name: value for name, value in msg["body"].items() if name != "msg_id"}

    # --- clients ---

    def on_request(self, msg: Json) -> None:
        kind = msg["body"]["type"]
        if reject_malformed(self.node, msg, REQUESTS[kind]):
            return
        if kind not in (DATA_REQUESTS if self.group else CONTROLLER_REQUESTS):
            self.node.reply_error(msg, 11, "this request is for another group")
        elif self.role != "leader":
            self.refuse(msg)
        elif self.group and not self.store.serves(msg["body"]["key"] % SHARDS):  # only saves a log entry
            self.node.reply_error(msg, 11, "this group does not serve the shard")
        else:
            self.propose(msg)

    def on_keys(self, msg: Json) -> None:
        self.node.reply(msg, {"type": "keys_ok", "keys": self.store.keys() if self.group else []})

    # --- between groups ---

    def tick(self) -> None:
        """Repeats whatever the state machine still needs, so lost messages and leader changes need no other code."""
        self.node.timer("tick", TICK_MS, self.tick)
        if self.role != "leader":
            return
        if self.store.is_settled():
            self.poll_controller()
        for shard in range(SHARDS):
            if self.store.state(shard) == "frozen":
                self.send_shard(shard)

    def poll_controller(self) -> None:
        self.polls += 1
        controller = self.nodes_of(0)[self.polls % GROUP_SIZE]
        self.node.send(controller, {"type": "get_config", "number": self.store.config["number"] + 1})

    def on_get_config(self, msg: Json) -> None:
        """A configuration never changes, so any replica that has applied it can answer."""
        if msg["src"] in self.node.node_ids and msg["body"]["number"] < len(self.store.configs):
            self.node.send(msg["src"], {"type": "config", "config": self.store.configs[msg["body"]["number"]]})

    def send_shard(self, shard: int) -> None:
        config = self.store.config
        body = {"type": "install_shard", "number": config["number"], "shard": shard,
                "contents": self.store.export(shard)}
        for name in self.nodes_of(config["shards"][shard]):
            self.node.send(name, body)

    def on_handoff(self, msg: Json) -> None:
        """The sender gets the state machine's reply, if there is one, once the entry is committed."""
        if msg["src"] in self.node.node_ids and self.role == "leader" and not self.is_pending(self.command(msg)):
            self.propose(msg)

    def is_pending(self, op: Json) -> bool:
        """A leader that cannot commit must not fill its log with copies of a shard."""
        return any(entry["op"] == op for entry in self.entries_after(self.applied))

    # --- the dashboard shows shards, in place of logs and votes ---

    def report(self) -> None:
        state = {"role": self.role, "term": self.term}
        if state != self.reported:
            self.reported = state
            self.node.state(state)

    def show(self, index: int, settled: bool = False) -> None:
        pass

    def set_commit(self, index: int) -> None:
        applied = self.applied
        super().set_commit(index)
        if self.applied > applied:
            self.show_shards()

    def install(self, snapshot: Json) -> None:
        super().install(snapshot)
        self.show_shards()

    def show_shards(self) -> None:
        config = self.store.config if self.group else self.store.configs[-1]
        cells = [self.cell(shard, owner) for shard, owner in enumerate(config["shards"])]
        if cells != self.shown:
            self.shown = cells
            self.node.show_all("shard", cells)

    def cell(self, shard: int, owner: int) -> tuple[Any, ...]:
        if not self.group:
            return shard, f"g{owner}", f"g{owner}"
        text = {"serving": "own", "frozen": "out", "arriving": "in"}.get(self.store.state(shard))
        return shard, text, f"g{self.group}"


if __name__ == "__main__":
    raft_kv.main(ShardKv)
