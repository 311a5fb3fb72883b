# test: storm  computes a removal from the initial members
# next: from which configuration
# rule: 36, 35
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def append_for(self, request, entry):
        if "remove" in request["body"]:
            entry["members"] = [n for n in self.node.node_ids if n != request["body"]["remove"]]
        super().append_for(request, entry)


raft.main(Wrong)
