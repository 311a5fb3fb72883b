# test: storm  a stage lists only IDs up to that of its last RDD
# next: IDs are in no order
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    def on_stages(self, msg):
        stages = [[id for id in self.stage(last) if id <= last] for last in self.all_stages(msg["body"]["rdd"])]
        self.node.reply(msg, {"type": "stages_ok", "stages": stages})


dag.main(driver_class=Wrong)
