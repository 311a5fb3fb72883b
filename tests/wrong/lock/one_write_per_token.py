# test: fence-pause  the store refuses a token that it has seen
# next: several times with one token
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def is_stale(self, name, token):
        return token <= self.fences.get(name, 0)


lock.main(server=WrongServer)
