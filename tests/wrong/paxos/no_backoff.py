# test: duel-five  a rejected proposer retries immediately
# next: livelock
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def on_preempted(self):
        self.start(paxos.DECREE_SLOT)


paxos.main(decree=Wrong)
