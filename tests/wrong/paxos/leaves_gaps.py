# test: failover-gaps  a new leader proposes nothing for empty slots
# next: has not filled the gap
# rule: 28
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Leader):
    def complete_log(self, adopted):
        for slot, command in adopted.items():
            self.propose(slot, command)


paxos.main(leader=Wrong)
