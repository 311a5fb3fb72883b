# test: map-basic  the store is one file, which all nodes open; they send each other heartbeats, and serve as long as a majority is heard
# next: do your nodes share a file
# rule: 6
import fcntl, json, os, pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")
dlab = raft_kv.dlab

HEARTBEAT_MS, SILENCE_MS = 2, 9


class SharedFile:
    def __init__(self, node):
        self.node, self.heard = node, {}
        node.on("init", self.start)
        node.on("alive", self.on_alive)
        for kind in ("read", "write", "cas"):
            node.on(kind, self.on_request)

    def start(self, msg):
        self.path = os.path.join(os.path.dirname(self.node.data_dir), "store.json")
        self.heartbeat()

    def heartbeat(self):
        for peer in self.node.node_ids:
            if peer != self.node.node_id:
                self.node.send(peer, {"type": "alive"})
        self.node.timer("heartbeat", HEARTBEAT_MS, self.heartbeat)

    def on_alive(self, msg):
        if msg["src"] in self.node.node_ids:
            self.heard[msg["src"]] = self.node.now()

    def hears_majority(self):
        since = self.node.now() - SILENCE_MS
        return 2 * (1 + sum(heard > since for heard in self.heard.values())) > len(self.node.node_ids)

    def on_request(self, msg):
        if not raft_kv.good_request(msg["body"]):
            self.node.reply_error(msg, 12, "a key, and what belongs to it, please")
        elif not self.hears_majority():
            self.node.reply_error(msg, 11, "no majority")
        else:
            self.serve(msg)

    def serve(self, msg):
        with open(self.path, "a+", encoding="utf-8") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            file.seek(0)
            store = raft_kv.Store(json.loads(file.read() or "null"))
            answer = store.apply(msg["body"])
            file.truncate(0)
            file.write(json.dumps(store.save()))
        if answer:
            self.node.reply(msg, answer)


node = dlab.Node()
SharedFile(node)
node.run()
