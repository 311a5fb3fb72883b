# test: crash-gone  the host shows a text when all others have confirmed it
# next: a node that may be down
# rule: 15
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/chat/python"))
import chat


class Wrong(chat.Chat):
    def on_init(self, msg):
        self.open, self.has = [], {}
        self.node.on("seen", self.on_seen)
        super().on_init(msg)

    def give_place(self, id, text):
        if not self.is_known(id) and not any(id == other for other, _ in self.open):
            self.open.append([id, text])
        self.ask()

    def ask(self):
        if self.open:
            for name in self.others:
                self.node.send(name, {"type": "seen", "id": self.open[0][0]})

    def on_seen(self, msg):
        id = msg["body"]["id"]
        if self.node.node_id != self.host:
            self.node.send(self.host, {"type": "seen", "id": id})
            return
        self.has.setdefault(id, set()).add(msg["src"])
        if self.open and id == self.open[0][0] and len(self.has[id]) == len(self.others):
            super().give_place(*self.open.pop(0))
            self.ask()


chat.main(Wrong)
