# test: crash-any  a reducer adds up in a table that still has what its last try had found
# next: may have been counted twice
# rule: 13 then 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def reduce(self, msg):
        """As the right one, but for `got`."""
        body = msg["body"]
        self.got = {key: pairs for key, pairs in getattr(self, "got", {}).items() if key[0] == body["job"]}
        got = self.got.setdefault((body["job"], body["number"]), [])
        left = set(body["where"])

        def fetched(worker, answer):
            if answer["type"] == "error":
                self.node.reply(msg, {"type": "reduce_ok", "lost": worker})
                return
            got.extend(answer["pairs"])
            left.discard(worker)
            if not left:
                self.node.reply(msg, {"type": "reduce_ok", "words": self.put_together(body["program"], got)})

        for worker, pages in body["where"].items():
            question = {"type": "fetch", "job": body["job"], "program": body["program"], "share": body["number"],
                        "pages": pages}
            if worker == self.node.node_id:
                fetched(worker, self.find(question))
            else:
                self.node.rpc(worker, question, lambda answer, worker=worker: fetched(worker, answer["body"]),
                              body["limit"] // 2)


main(Wrong)
