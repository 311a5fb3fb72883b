# test: acceptor-restart  only the promise is saved
# next: its accepted proposals before it replies
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Acceptor):
    def save(self):
        self.node.save("acceptor", {"promised": self.promised, "accepted": []})


paxos.main(acceptor=Wrong)
