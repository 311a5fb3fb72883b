# test: acceptor-restart  a vote's value is saved after its ballot, in another file
# next: saved in one write
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Acceptor):
    def __init__(self, node):
        super().__init__(node)
        for slot, value in node.load("values") or []:
            self.accepted[slot]["value"] = value

    def save(self):
        super().save()
        self.node.save("values", [[slot, vote["value"]] for slot, vote in self.accepted.items()])


paxos.main(acceptor=Wrong)
