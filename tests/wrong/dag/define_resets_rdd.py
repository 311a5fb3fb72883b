# test: cache-shuffle  a repeated define replaces the RDD, with its mark and its outputs
# next: survive a repeated define
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    def on_define(self, msg):
        if self.is_valid(msg["body"]):
            self.rdds.pop(msg["body"]["rdd"], None)
        super().on_define(msg)


dag.main(driver_class=Wrong)
