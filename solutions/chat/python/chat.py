#!/usr/bin/env python3
"""chat: total order broadcast with a sequencer.

- n1 is the sequencer (`host` in the code). It gives each chat message a sequence number, its `place`. The other
  nodes deliver messages in that order, and hold back any that follow a gap.
- This also gives causal order. A user can read a question only after it has been numbered, so the answer gets a
  higher number.
- A node resubmits its own messages until they are delivered, and regularly asks n1 for everything after its last
  delivery. The same request restores the room after a crash."""
import json, os, sys
here = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(here, up) for up in ("..", "../../../core/sdk/python")]
import dlab

AGAIN_MS = 100
BATCH_BYTES = 50000  # a message must fit into a line of 60,000 bytes


class Chat:
    def __init__(self):
        self.node = dlab.Node()
        self.room = []      # [id, text], the first place first
        self.ids = set()    # an index of the room, which is_known brings up to date
        self.early = {}     # place -> [id, text]: what came while a place before it is still empty
        self.mine = {}      # id -> (text, client): said here, and not in the room yet
        self.count = 0
        for type in ("init", "say", "read", "place", "lines", "more"):
            self.node.on(type, getattr(self, "on_" + type))

    def on_init(self, msg):
        self.host = self.node.node_ids[0]
        self.others = [name for name in self.node.node_ids if name != self.node.node_id]
        self.life = self.node.now()  # an id of a former life must not come again
        self.again()

    # --- for people ---

    def on_say(self, msg):
        if type(msg["body"].get("text")) is not str:
            self.node.reply_error(msg, 12, "text must be a string")
            return
        self.count += 1
        id = "%s-%d-%d" % (self.node.node_id, self.life, self.count)
        self.mine[id] = msg["body"]["text"], msg
        self.hand_in(id)

    def on_read(self, msg):
        self.node.reply(msg, {"type": "read_ok", "texts": [text for _, text in self.room]})

    # --- the host ---

    def hand_in(self, id):
        text = self.mine[id][0]
        if self.node.node_id == self.host:
            self.give_place(id, text)
        else:
            self.node.send(self.host, {"type": "place", "id": id, "text": text})

    def on_place(self, msg):
        self.give_place(msg["body"]["id"], msg["body"]["text"])

    def give_place(self, id, text):
        if not self.is_known(id):
            self.show(id, text)
            for name in self.others:
                self.tell(name, len(self.room) - 1)

    def is_known(self, id):
        """A text is handed in again until it stands in the room, and messages come twice."""
        self.ids.update(other for other, _ in self.room[len(self.ids):])
        return id in self.ids

    def tell(self, name, place):
        """Send one batch from this place on. The follower's next `more` asks for the rest."""
        lines, size = [], 0
        for line in self.room[place:]:
            size += len(json.dumps(line)) + 2
            if lines and size > BATCH_BYTES:
                break
            lines.append(line)
        if lines:
            self.node.send(name, {"type": "lines", "place": place, "lines": lines})

    def on_more(self, msg):
        self.tell(msg["src"], msg["body"]["place"])

    # --- everybody else ---

    def on_lines(self, msg):
        for place, line in enumerate(msg["body"]["lines"], msg["body"]["place"]):
            if place >= len(self.room):
                self.early[place] = line
                self.node.show("room", place, line[1], self.sayer(line[0]))
        self.show_what_fits()

    def show_what_fits(self):
        while len(self.room) in self.early:
            self.show(*self.early.pop(len(self.room)))

    def show(self, id, text):
        self.node.show("room", len(self.room), text, self.sayer(id), settled=True)
        self.room.append([id, text])
        if id in self.mine:
            self.node.reply(self.mine.pop(id)[1], {"type": "say_ok"})

    def sayer(self, id):
        return id.split("-")[0]

    def again(self):
        """Whatever was lost: what I said, and what I have not heard."""
        for id in list(self.mine):
            self.hand_in(id)
        if self.node.node_id != self.host:
            self.node.send(self.host, {"type": "more", "place": len(self.room)})
        self.node.timer("again", AGAIN_MS, self.again)


def main(kind=Chat):
    kind().node.run()


if __name__ == "__main__":
    main()
