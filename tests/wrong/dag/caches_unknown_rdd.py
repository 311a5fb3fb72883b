# test: cache-reuse  cache acknowledges an RDD that does not exist
# next: check that the RDD exists
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    def on_cache(self, msg):
        self.rdds.get(msg["body"]["rdd"], {})["cached"] = True
        self.node.reply(msg, {"type": "cache_ok"})


dag.main(driver_class=Wrong)
