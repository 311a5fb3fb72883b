#!/usr/bin/env python3
"""vector: a vector clock, and replicas that detect conflicting writes with version vectors.

It follows Friedemann Mattern, Virtual Time and Global States of Distributed Systems (1989). Colin Fidge (1988)
developed the same clocks independently.

- Each entry counts one node's events in the causal history. Every event increments the node's own entry. A
  receive event first merges the sender's vector.
- The vector is saved before any other node sees it, because the SDK sends a handler's messages only after it
  returns.
- A replica keeps every write that no later write has replaced, as siblings. Its version vectors count only
  writes."""
import os, sys
here = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(here, up) for up in ("..", "../../../core/sdk/python")]
import dlab

AGAIN_MS = 100  # what a replica holds is told again and again: messages get lost


def is_vector(value):
    return type(value) is dict and all(type(count) is int for count in value.values())


def is_int(value):
    return type(value) is int


def is_text(value):
    return type(value) is str


NEEDS = {"event": {}, "receive": {"time": is_vector}, "send": {"to": is_text}, "note": {"time": is_vector},
         "compare": {"a": is_vector, "b": is_vector}, "write": {"value": is_int}, "read": {},
         "versions": {"versions": lambda value: type(value) is list}}


class Vector:
    def __init__(self):
        self.node = dlab.Node()
        self.time = {}      # name -> how many events of that node this one has heard of
        self.grown = []     # the entries that the last event changed
        self.versions = []  # [value, vector]: none of these writes has seen another
        self.telling = False
        self.node.on("init", self.on_init)
        for type in NEEDS:
            self.node.on(type, self.checked(type, getattr(self, "on_" + type)))

    def checked(self, type, handler):
        def handle(msg):
            if all(fits(msg["body"].get(key)) for key, fits in NEEDS[type].items()):
                handler(msg)
            else:
                self.node.reply_error(msg, 12, type + " needs " + ", ".join(NEEDS[type]))
        return handle

    def on_init(self, msg):
        self.others = [n for n in self.node.node_ids if n != self.node.node_id]
        self.time = self.node.load("time") or {}
        self.node.show_all("vector", sorted(self.time.items()))

    # --- count ---

    def grow(self, time):
        """One more event of this node."""
        me = self.node.node_id
        return {**time, me: time.get(me, 0) + 1}

    def merge(self, a, b):
        """All that either of them knows."""
        return {name: max(a.get(name, 0), b.get(name, 0)) for name in {**a, **b}}

    def tick(self):
        return self.set_clock(self.grow(self.time))

    def receive(self, time):
        """Knows what it knew and what the sender knew; and the receipt is an event, too."""
        return self.set_clock(self.grow(self.merge(self.time, time)))

    def set_clock(self, time):
        self.show(time)
        self.time = time
        self.node.save("time", time)  # before anybody can see it: what a handler sends leaves when it has ended
        return time

    def show(self, time):
        """The entries that this event has changed are marked."""
        grown = [name for name in time if time[name] != self.time.get(name)]
        self.node.show_all("vector", [(name, time[name], "changed" if name in grown else None)
                                      for name in sorted({*grown, *self.grown} & {*time})])
        self.grown = grown

    def on_event(self, msg):
        self.node.reply(msg, {"type": "event_ok", "time": self.tick()})

    def on_receive(self, msg):
        self.node.reply(msg, {"type": "receive_ok", "time": self.receive(msg["body"]["time"])})

    def on_send(self, msg):
        self.node.send(msg["body"]["to"], {"type": "note", "time": self.tick()})
        self.node.reply(msg, {"type": "send_ok"})

    def on_note(self, msg):
        self.receive(msg["body"]["time"])

    # --- compare ---

    def knows(self, a, b):
        """a has heard of all events that b has heard of. A missing entry is 0."""
        return all(a.get(name, 0) >= count for name, count in b.items())

    def compare(self, a, b):
        return {(True, True): "equal", (True, False): "after", (False, True): "before",
                (False, False): "concurrent"}[self.knows(a, b), self.knows(b, a)]

    def on_compare(self, msg):
        self.node.reply(msg, {"type": "compare_ok", "order": self.compare(msg["body"]["a"], msg["body"]["b"])})

    # --- use: only writes are counted here ---

    def on_write(self, msg):
        """Who writes has seen what this replica shows: so the new vector is later than all of theirs."""
        self.versions = [[msg["body"]["value"], self.grow(self.seen())]]
        self.show_versions()
        self.tell()
        self.keep_telling()
        self.node.reply(msg, {"type": "write_ok"})

    def seen(self):
        time = {}
        for _, other in self.versions:
            time = self.merge(time, other)
        return time

    def on_versions(self, msg):
        for value, time in msg["body"]["versions"]:
            self.take(value, time)
        self.show_versions()
        self.keep_telling()

    def take(self, value, time):
        if [value, time] in self.versions:  # most messages are repetitions
            return
        if not any(self.compare(time, other) in ("before", "equal") for _, other in self.versions):
            self.versions = [v for v in self.versions if self.compare(v[1], time) != "before"] + [[value, time]]
            if len(self.versions) > 1:
                self.node.log(f"{value} is concurrent with another write: keeping {len(self.versions)} siblings")

    def tell(self):
        for name in self.others:
            self.node.send(name, {"type": "versions", "versions": self.versions})

    def keep_telling(self):
        if not self.telling:
            self.telling = True
            self.node.timer("again", AGAIN_MS, self.tell_again)

    def tell_again(self):
        self.telling = False
        self.tell()
        self.keep_telling()

    def show_versions(self):
        """Conflicts are in colour."""
        values = ", ".join(str(value) for value, _ in sorted(self.versions))
        self.node.show("value", "value", values, "conflict" if len(self.versions) > 1 else None)

    def on_read(self, msg):
        self.node.reply(msg, {"type": "read_ok", "values": sorted(value for value, _ in self.versions)})


def main(kind=Vector):
    kind().node.run()


if __name__ == "__main__":
    main()
