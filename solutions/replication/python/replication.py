"""replication: a key-value store whose nodes copy one log.

One node, the leader, puts the writes in order by appending them to its log. It sends each follower the entries that
the follower has not acknowledged. The config's mode decides when a write is acknowledged to the client:

    async  immediately. Any node serves reads, and a token preserves the session guarantees (Terry et al., 1994).
    sync   when a majority stores it. The leader serves reads.
    chain  when it has passed through every node. The tail serves reads (van Renesse and Schneider, 2004).

An operator decides on each failover and gives it a new epoch, so the nodes never hold an election."""
import os
import sys
from typing import Any, Callable, Optional

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(HERE, up) for up in ("..", "../../../core/sdk/python")]
import dlab  # noqa: E402

Message = dict[str, Any]
Entry = list[int]  # [key, value]; an empty entry changes nothing

RETRY_MS = 200
FORWARD_MS = 2000
SEGMENT_ENTRIES = 100
UNAVAILABLE, MALFORMED, UNKNOWN_OUTCOME, STALE_EPOCH = 11, 12, 13, 22


class Replica:
    """Leader-follower replication: the modes async and sync."""

    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        self.is_async = node.config.get("mode", "async") == "async"
        # On disk
        self.epoch = 1      # the highest that this node has seen
        self.log_epoch = 1  # the epoch of the leader whose log this is a prefix of
        self.log: list[Entry] = []
        self.segments = self.start = 0  # so many files hold the entries before this position
        self.is_leader = False
        # In memory
        self.acked: dict[str, int] = {}  # follower -> the log length that it has acknowledged
        self.waiting: list[tuple[int, Message, Callable[[], Message]]] = []  # position, request, its reply
        self.promotion: Optional[Message] = None  # the failover request in progress
        self.fenced: dict[str, Message] = {}      # node -> its log_epoch and log, during a promotion
        for name in ("init", "write", "read", "failover", "append", "ack", "fence", "fence_ack"):
            node.on(name, getattr(self, "on_" + name))

    def on_init(self, msg: Message) -> None:
        self.is_leader = self.node.node_id == self.node.node_ids[0]
        saved = self.node.load("replica")
        if saved:
            self.epoch, self.log_epoch, end, self.is_leader = saved
            self.load_log(end)
        self.show_role()
        self.show_log(0)
        self.replicate()

    def save(self) -> None:
        self.node.save("replica", [self.epoch, self.log_epoch, self.end_of_log(), self.is_leader])

    def end_of_log(self) -> list[Any]:
        """What a save must write. Once that is long, it moves to a segment file, which never changes."""
        if len(self.log) - self.start >= SEGMENT_ENTRIES:
            self.node.save(f"segment-{self.segments}", [self.start, self.log[self.start:]])
            self.segments, self.start = self.segments + 1, len(self.log)
        return [self.segments, self.start, self.log[self.start:]]

    def load_log(self, end: list[Any]) -> None:
        self.segments, self.start, last_entries = end
        for number in range(self.segments):
            start, entries = self.node.load(f"segment-{number}")
            self.log[start:] = entries
        self.log[self.start:] = last_entries

    def others(self) -> list[str]:
        return [name for name in self.node.node_ids if name != self.node.node_id]

    def majority(self) -> int:
        return len(self.node.node_ids) // 2 + 1

    def is_valid(self, msg: Message, *fields: str) -> bool:
        """Rejects the request unless the fields are integers."""
        valid = all(type(msg["body"].get(field)) is int for field in fields)
        if not valid:
            self.node.reply_error(msg, MALFORMED, "expected integers: " + ", ".join(fields))
        return valid

    # --- clients ---

    def on_write(self, msg: Message) -> None:
        if self.is_valid(msg, "key", "value") and self.check_leader(msg):
            position = self.append([msg["body"]["key"], msg["body"]["value"]])
            self.reply_at(position, msg, lambda: {"type": "write_ok", "token": position})

    def on_read(self, msg: Message) -> None:
        if not self.is_valid(msg, "key"):
            return
        if self.is_async:
            self.read_in_session(msg)
        elif self.check_leader(msg):
            self.read_as_leader(msg)

    def check_leader(self, msg: Message) -> bool:
        if not self.is_leader:
            self.node.reply_error(msg, UNAVAILABLE, "not the leader")
        return self.is_leader

    def read_in_session(self, msg: Message) -> None:
        """The token is the log position that the client has seen. Wait until this replica has reached it."""
        token = msg["body"].get("token")
        self.reply_at(token if type(token) is int else 0, msg, lambda: self.read_reply(msg, len(self.log)))

    def read_as_leader(self, msg: Message) -> None:
        """This node may have been replaced without knowing it. If it can still commit an entry, it has not."""
        position = self.append([])
        self.reply_at(position, msg, lambda: self.read_reply(msg, position))

    def read_reply(self, msg: Message, position: int) -> Message:
        newest_first = (self.log[i] for i in reversed(range(min(position, len(self.log)))))
        values = (entry[1] for entry in newest_first if entry[:1] == [msg["body"]["key"]])
        return {"type": "read_ok", "value": next(values, None), "token": position}

    def reply_at(self, position: int, msg: Message, make_reply: Callable[[], Message]) -> None:
        self.waiting.append((position, msg, make_reply))
        self.send_replies()

    def send_replies(self) -> None:
        committed = self.committed()
        for position, msg, make_reply in self.waiting:
            if position <= committed:
                self.node.reply(msg, make_reply())
        self.waiting = [request for request in self.waiting if request[0] > committed]

    # --- log replication ---

    def committed(self) -> int:
        """The length of the log prefix that clients may see."""
        if self.is_async:
            return len(self.log)
        lengths = [len(self.log)] + [self.acked.get(name, 0) for name in self.others()]
        return sorted(lengths, reverse=True)[self.majority() - 1]

    def followers(self) -> list[str]:
        return self.others() if self.is_leader else []

    def append(self, entry: Entry) -> int:
        self.extend_log([entry])
        self.replicate()
        return len(self.log)

    def extend_log(self, entries: list[Entry]) -> None:
        self.log += entries
        self.save()
        self.show_log(len(self.log) - len(entries))

    def replace_log(self, entries: list[Entry]) -> None:
        """The old log may end in entries that were never committed. They are discarded."""
        self.node.show_all("log", [(position + 1,) for position in range(len(entries), len(self.log))])
        self.log, self.log_epoch, self.start = [], self.epoch, 0
        self.extend_log(entries)

    def replicate(self) -> None:
        """A message starts at the acknowledged length, so it never leaves a gap, whichever messages are lost."""
        for name in self.followers():
            start = self.acked.get(name, 0)
            if start < len(self.log):
                self.node.send(name, {"type": "append", "epoch": self.epoch, "start": start,
                                      "entries": self.log[start:]})
                self.node.timer("replicate", RETRY_MS, self.replicate)

    def on_append(self, msg: Message) -> None:
        body = msg["body"]
        if self.accept_epoch(body["epoch"]):
            self.store(body["start"], body["entries"])
            self.node.send(msg["src"], {"type": "ack", "epoch": self.epoch, "length": len(self.log)})
            self.send_replies()
        else:  # tell the old leader that it has been replaced
            self.node.send(msg["src"], {"type": "ack", "epoch": self.epoch, "length": 0})

    def store(self, start: int, entries: list[Entry]) -> None:
        if self.log_epoch < self.epoch:  # a new leader starts at 0
            self.replace_log(entries)
        elif start + len(entries) > len(self.log):
            self.extend_log(entries[len(self.log) - start:])

    def on_ack(self, msg: Message) -> None:
        if self.accept_epoch(msg["body"]["epoch"]):
            self.acked[msg["src"]] = max(self.acked.get(msg["src"], 0), msg["body"]["length"])
            self.send_replies()

    # --- failover ---

    def accept_epoch(self, epoch: int) -> bool:
        """Fencing: a message from an older epoch is rejected."""
        if epoch > self.epoch:
            self.enter_epoch(epoch)
        return epoch == self.epoch

    def enter_epoch(self, epoch: int) -> None:
        self.epoch, self.is_leader = epoch, False
        self.node.log(f"entered epoch {epoch}: rejecting older leaders from now on")
        self.save()
        self.abandon_requests()
        self.acked, self.promotion = {}, None
        self.show_role()

    def abandon_requests(self) -> None:
        """The next leader may or may not have these entries, so the error must not be a definite one."""
        for _, msg, _ in self.waiting:
            self.node.reply_error(msg, UNKNOWN_OUTCOME, "the leader changed")
        self.waiting = []
        if self.promotion:
            self.node.reply_error(self.promotion, STALE_EPOCH, "a newer epoch has begun")

    def on_failover(self, msg: Message) -> None:
        if not self.is_valid(msg, "epoch"):
            return
        if msg["body"]["epoch"] <= self.epoch:
            self.node.reply_error(msg, STALE_EPOCH, f"this node is in epoch {self.epoch}")
        else:
            self.fail_over(msg)

    def fail_over(self, msg: Message) -> None:
        self.enter_epoch(msg["body"]["epoch"])
        self.promotion, self.fenced = msg, {}
        self.count_fenced(self.node.node_id, {"log_epoch": self.log_epoch, "log": self.log})
        self.send_fences()

    def send_fences(self) -> None:
        if self.promotion:
            for name in self.others():
                self.node.send(name, {"type": "fence", "epoch": self.epoch})
            self.node.timer("fence", RETRY_MS, self.send_fences)

    def on_fence(self, msg: Message) -> None:
        self.accept_epoch(msg["body"]["epoch"])
        self.node.send(msg["src"], {"type": "fence_ack", "epoch": self.epoch, "log_epoch": self.log_epoch,
                                    "log": self.log})

    def on_fence_ack(self, msg: Message) -> None:
        if self.accept_epoch(msg["body"]["epoch"]):
            self.count_fenced(msg["src"], msg["body"])

    def count_fenced(self, name: str, copy: Message) -> None:
        """Any two majorities overlap, so one of these logs has every committed entry."""
        self.fenced[name] = copy
        if self.promotion and len(self.fenced) >= self.majority():
            self.is_leader = True
            self.replace_log(self.newest_log())
            self.node.log(f"leads in epoch {self.epoch}, with the newest log of a majority (length {len(self.log)})")
            self.node.reply(self.promotion, {"type": "failover_ok"})
            self.promotion = None
            self.show_role()
            self.replicate()

    def newest_log(self) -> list[Entry]:
        """The epoch counts first: an isolated old leader can have a long log that was never committed."""
        return list(max(self.fenced.values(), key=lambda copy: (copy["log_epoch"], len(copy["log"])))["log"])

    # --- dashboard ---

    def show_role(self) -> None:
        self.node.state({"role": "leader" if self.is_leader else "follower", "term": self.epoch})

    def show_log(self, start: int) -> None:
        self.node.show_all("log", [(position, "k{}:{}".format(*entry) if entry else "read")
                                   for position, entry in enumerate(self.log[start:], start + 1)])


class Chain(Replica):
    """Chain replication (section 3 of the paper). Each node's only follower is its successor. An ack carries the length
    of the tail's log, so the entries after it are the paper's Sent list."""

    def on_init(self, msg: Message) -> None:
        self.chain: list[str] = self.node.node_ids
        saved = self.node.load("chain")
        if saved:
            self.epoch, self.chain, end = saved
            self.load_log(end)
        self.show_log(0)
        self.join_chain()

    def save(self) -> None:
        self.node.save("chain", [self.epoch, self.chain, self.end_of_log()])

    def join_chain(self) -> None:
        place = self.chain.index(self.node.node_id)
        self.predecessors, self.successors = self.chain[:place], self.chain[place + 1:]
        self.is_leader = not self.predecessors
        self.show_role()
        self.replicate()
        self.acknowledge()

    def followers(self) -> list[str]:
        return self.successors[:1]

    def committed(self) -> int:
        return self.acked.get(self.successors[0], 0) if self.successors else len(self.log)

    def on_read(self, msg: Message) -> None:
        if not self.is_valid(msg, "key"):
            return
        if self.successors:
            self.forward_read(msg)
        else:
            self.node.reply(msg, self.read_reply(msg, len(self.log)))

    def forward_read(self, msg: Message) -> None:
        """Only the tail knows which entries are committed."""
        def answered(answer: Message) -> None:
            if answer["body"]["type"] == "read_ok":
                self.node.reply(msg, {"type": "read_ok", "value": answer["body"]["value"]})
            else:
                self.node.reply_error(msg, UNAVAILABLE, "the tail does not answer")
        self.node.rpc(self.chain[-1], {"type": "read", "key": msg["body"]["key"]}, answered, FORWARD_MS)

    def on_append(self, msg: Message) -> None:
        body = msg["body"]
        if body["epoch"] != self.epoch:
            return
        if body["start"] + len(body["entries"]) > len(self.log):
            self.extend_log(body["entries"][len(self.log) - body["start"]:])
            self.replicate()
        if self.committed() > body["start"]:
            self.acknowledge()

    def on_ack(self, msg: Message) -> None:
        if msg["body"]["length"] > self.acked.get(msg["src"], 0):
            self.acked[msg["src"]] = msg["body"]["length"]
            self.acknowledge()

    def acknowledge(self) -> None:
        if self.predecessors:
            self.node.send(self.predecessors[-1], {"type": "ack", "length": self.committed()})
        self.send_replies()

    def on_failover(self, msg: Message) -> None:
        chain = msg["body"].get("chain")
        if type(chain) is list and self.node.node_id in chain and all(name in self.node.node_ids for name in chain):
            super().on_failover(msg)
        else:
            self.node.reply_error(msg, MALFORMED, "expected a chain that includes this node")

    def fail_over(self, msg: Message) -> None:
        """A new successor has acknowledged nothing yet, so it is sent everything that the failed node held."""
        self.epoch, self.chain = msg["body"]["epoch"], msg["body"]["chain"]
        self.node.log(f"the chain of epoch {self.epoch} is {' '.join(self.chain)}")
        self.save()
        self.join_chain()
        self.node.reply(msg, {"type": "failover_ok"})

    def show_role(self) -> None:
        role = "head" if self.is_leader else "middle" if self.successors else "tail"
        self.node.state({"role": role, "term": self.epoch})


def main(replica: type[Replica] = Replica, chain: type[Chain] = Chain) -> None:
    node = dlab.Node()
    (chain if node.config.get("mode") == "chain" else replica)(node)
    node.run()


if __name__ == "__main__":
    main()
