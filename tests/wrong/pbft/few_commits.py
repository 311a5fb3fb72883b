# test: checkpoint-log  it executes after f + 1 votes commit
# next: how many commit votes
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def commit(self, name, body):
        if self.is_near(body["number"]) and len(self.vote(name, body)) > self.faulty:
            self.decided[body["number"]] = body["digest"]
            self.execute()


main(Wrong)
