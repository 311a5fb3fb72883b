# test: failover-gaps  commands are applied as they are chosen
# next: without skipping a gap
# rule: 28, 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Replica):
    def on_chosen(self, msg):
        for command in msg["body"]["values"]:
            self.apply(command)
        super().on_chosen(msg)


paxos.main(replica=Wrong)
