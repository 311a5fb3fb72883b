# test: acceptor-restart  only votes are saved
# next: save its promised ballot
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Acceptor):
    def promise(self, ballot):
        self.promised = ballot

    def accept(self, vote):
        super().accept(vote)
        self.save()


paxos.main(acceptor=Wrong)
