# test: snap-sessions  a duplicated chunk of a large snapshot is appended again
# next: exited with status 1
import json
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    received = ""

    def send_snapshot(self, peer):
        text = json.dumps(self.snapshot)
        for offset in range(0, len(text), 16000):
            self.node.send(peer, {"type": "install_snapshot", "term": self.term, "offset": offset, "size": len(text),
                                  "data": text[offset:offset + 16000]})
        self.next[peer] = self.snapshot["index"] + 1

    def on_install_snapshot(self, src, body):
        if body["offset"] > len(self.received):
            return
        self.received += body["data"]
        if body["offset"] + len(body["data"]) == body["size"]:
            snapshot, self.received = json.loads(self.received), ""
            super().on_install_snapshot(src, dict(body, snapshot=snapshot))


raft_kv.main(Wrong)
