"""A lab's Python reference with some of its messages changed. The rows of tests/wrong/LAB/rows run on this node.

usage: mutated_node.py LAB CHANGE...

A change is `EVENT NAME: STATEMENT`, as in `send prepare: body["view"] += 1`. NAME may be `a|b`, or `*` for any.

  send TYPE      the node sends a message, a reply to a client, or a `state` or `apply` report
  recv TYPE      it receives a message
  timer NAME     one of its timers fires
  save FILE      it saves the value `body`
  load FILE      it has loaded the value `body`

The statement is one line of Python. It may change or assign `body` and `peer`, and use these names:

  body, peer     a copy of the message's body; its destination or sender
  request        for a reply, the body of the request
  me, now, node  the node's name, its clock in milliseconds, and the SDK's Node
  program        the reference's own object, whose methods handle the messages
  count          how often this change has applied since the node started, from 1
  memory         a dict that all changes share, until the node crashes
  drop()         mutes the message, or skips the timer, save or load
  delay(ms)      postpones the message, timer or save
  send(to, body) sends an additional message, which no change applies to
"""
import json
import os
import runpy
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, f"{ROOT}/core/sdk/python")
import dlab

EVENTS = ("send", "recv", "timer", "save", "load")


class Change:
    def __init__(self, text):
        head, _, statement = text.partition(":")
        self.event, _, names = head.partition(" ")
        if self.event not in EVENTS or not names or not statement.strip():
            sys.exit(f"`{text}` is not `EVENT NAME: STATEMENT`, with one of the events {', '.join(EVENTS)}")
        self.names = names.split("|")
        self.code = compile(statement.strip(), "<change>", "exec")
        self.count = 0

    def applies(self, event, name):
        return event == self.event and (name in self.names or self.names == ["*"])


class MutatedNode(dlab.Node):
    changes = []

    def __init__(self):
        super().__init__()
        self._memory, self._requests, self._delayed = {}, {}, 0

    def _program(self):
        return next((handler.__self__ for handler in self._handlers.values() if hasattr(handler, "__self__")), None)

    def _mutate(self, event, name, peer, body, proceed):
        """Calls proceed(peer, body) with what the changes leave, unless one of them drops the event."""
        changes = [change for change in self.changes if change.applies(event, name)]
        if not changes:
            return proceed(peer, body)
        drops, delays = [], []
        request = self._requests.get((peer, str(body.get("in_reply_to"))), {}) if event == "send" else {}
        names = {"body": json.loads(json.dumps(body)), "peer": peer, "request": request, "me": self.node_id,
                 "now": self.now(), "node": self, "memory": self._memory, "send": super().send,
                 "drop": lambda: drops.append(True), "delay": delays.append, "program": self._program()}
        for change in changes:
            change.count += 1
            names["count"] = change.count
            exec(change.code, names)
        if drops:
            return None
        if delays:
            self._delayed += 1
            return self.timer(f"delayed {self._delayed}", sum(delays), lambda: proceed(names["peer"], names["body"]))
        return proceed(names["peer"], names["body"])

    def send(self, dest, body):
        if dest == "dlab" and body["type"] not in ("state", "apply"):
            super().send(dest, body)
        else:
            self._mutate("send", body["type"], dest, body, super().send)

    def _dispatch(self, msg):
        dispatch, body = super()._dispatch, msg["body"]
        if msg["src"] == "dlab" or body.get("type") == "init":
            dispatch(msg)
            return
        self._now = msg.get("at_ms", self._now if self._lockstep else self._clock())
        if "msg_id" in body:
            self._requests[msg["src"], str(body["msg_id"])] = body
        self._mutate("recv", body.get("type"), msg["src"], body,
                     lambda src, body: dispatch({**msg, "src": src, "body": body, "at_ms": self._now}))

    def timer(self, name, after_ms, handler):
        if name.startswith("delayed "):
            super().timer(name, after_ms, handler)
        else:
            super().timer(name, after_ms, lambda: self._mutate("timer", name, None, None, lambda *_: handler()))

    def save(self, name, value):
        save = super().save
        self._mutate("save", name, None, value, lambda _, body: save(name, body))
        return bool(self.data_dir)

    def load(self, name):
        value = super().load(name)
        return None if value is None else self._mutate("load", name, None, value, lambda _, body: body)


def main():
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    folder = f"{ROOT}/solutions/{sys.argv[1]}/python"
    reference = next(f"{folder}/{name}" for name in os.listdir(folder) if name.endswith(".py"))
    MutatedNode.changes = [Change(text) for text in sys.argv[2:]]
    dlab.Node = MutatedNode
    sys.argv = [reference]
    runpy.run_path(reference, run_name="__main__")


if __name__ == "__main__":
    main()
