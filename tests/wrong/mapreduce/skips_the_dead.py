# test: crash-any  a reducer that cannot reach a worker goes on without its pairs
# next: were they fetched before n1 replied
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def reduce(self, msg):
        rpc = self.node.rpc

        def ask(dest, body, on_answer, timeout_ms):
            def answered(answer):
                lost = answer["body"]["type"] == "error"
                on_answer({"body": {"type": "fetch_ok", "pairs": []}} if lost else answer)
            rpc(dest, body, answered, timeout_ms)
        self.node.rpc = ask
        super().reduce(msg)
        self.node.rpc = rpc


main(Wrong)
