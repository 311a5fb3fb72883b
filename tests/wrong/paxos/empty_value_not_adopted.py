# test: storm  an adopted empty string counts as no value
# next: may already be chosen
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def on_prepared(self, adopted):
        self.propose(0, adopted.get(0) or self.clients[0]["body"]["value"])


paxos.main(decree=Wrong)
