"""Meets the target of "Make it fast" by batching. A node gathers gets and puts for 2 ms, and handles them in one step:
one sync for all of its own keys, and one message to each other owner. The hot key's owner needs both savings.
Nothing is executed before that step, so no get sees a value that is not on disk."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
shard = __import__("shard")

GATHER_MS = 2   # how long the first request of a batch waits for others
BATCH_OPS = 64  # in one message


class BatchingShard(shard.Shard):
    def __init__(self, node):
        super().__init__(node)
        self.requests = []  # from clients
        self.batches = []   # from other nodes
        node.on("batch", self.on_batch)

    def serve(self, msg, act=None):
        if type(msg["body"].get("key")) is str:
            self.gather(self.requests, msg)
        else:
            self.node.reply_error(msg, 12, "key must be a string")

    def on_batch(self, msg):
        if msg["src"] in self.node.node_ids:
            self.gather(self.batches, msg)

    def gather(self, queue, msg):
        if not self.requests and not self.batches:
            self.node.timer("flush", GATHER_MS, self.flush)
        queue.append(msg)

    def flush(self):
        """Ownership is checked here, because the map may have changed since a request arrived."""
        requests, self.requests = self.requests, []
        batches, self.batches = self.batches, []
        replies, written, elsewhere = [], set(), {}
        for msg in requests:
            key = msg["body"]["key"]
            if self.is_mine(key):
                replies.append((msg, self.execute(msg["body"], written)))
            else:
                elsewhere.setdefault(self.home(self.map["now"], key), []).append(msg)
        for msg in batches:
            results = [self.execute(op, written) for op in msg["body"]["ops"]]
            replies.append((msg, {"type": "batch_ok", "results": results}))
        if written:
            self.save()
            self.show_load()
        for msg, body in replies:
            self.node.reply(msg, body)
        for owner, waiting in elsewhere.items():
            for start in range(0, len(waiting), BATCH_OPS):
                self.forward(owner, waiting[start:start + BATCH_OPS])
        for key in sorted(written):
            self.split(key)

    def execute(self, op, written):
        """Changes only the memory, and adds the key of a put to `written`."""
        if not self.is_mine(op["key"]):
            return {"type": "later"}
        if op["type"] == "get":
            return self.read(op)
        self.table[op["key"]] = op["value"]
        written.add(op["key"])
        return {"type": "put_ok"}

    def forward(self, owner, requests):
        def answered(answer):
            if answer["body"]["type"] != "batch_ok":
                for msg in requests:
                    self.node.reply_error(msg, 13, "no reply from " + owner)  # it may have happened (rule 22)
                return
            for msg, result in zip(requests, answer["body"]["results"]):
                if result["type"] == "later":
                    self.retry(msg)
                else:
                    self.node.reply(msg, result)
        if owner == self.node.node_id:  # the keys are still on their way here
            for msg in requests:
                self.retry(msg)
            return
        ops = [{field: msg["body"].get(field) for field in ("type", "key", "value")} for msg in requests]
        self.node.rpc(owner, {"type": "batch", "ops": ops}, answered, shard.PATIENCE_MS)

    def retry(self, msg):
        self.wait(lambda: self.serve(msg))


if __name__ == "__main__":
    shard.main(BatchingShard)
