# test: fence-restart  the resource remembers the tokens of only 64 locks
# next: lower or remove
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def raise_fence(self, name, token):
        if name not in self.fences and len(self.fences) == 64:
            del self.fences[next(iter(self.fences))]
        super().raise_fence(name, token)


lock.main(server=WrongServer)
