# test: recovery-coordinator  a prewrite without a reply counts as refused
# next: repeat every kind of request
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def call(self, dest, body, then):
        if body["type"] == "prewrite":
            self.node.rpc(dest, body, lambda msg: self.has_failed or then({"granted": False, **msg["body"]}), 250)
        else:
            super().call(dest, body, then)


spanner.main(transaction=Wrong)
