# test: observer-quorum  observers acknowledge proposals, and the leader counts them
# next: no observers
# rule: 36
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Leader):
    def propose(self, request):
        super().propose(request)
        for name in self.voter.observers:
            self.node.send(name, {"type": "propose", **self.history.txns[-1]})


class Acknowledging(zab.Observer):
    def __init__(self, node, history):
        super().__init__(node, history)
        node.on("propose", self.on_propose)

    def on_propose(self, msg):
        zxid = msg["body"]["zxid"]
        self.node.send(msg["src"], {"type": "ack", "epoch": zxid // zab.EPOCH, "zxid": zxid})


zab.main(leader=Wrong, observer=Acknowledging)
