# test: fence-pause  the store accepts every token
# next: what does the store remember
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def is_stale(self, name, token):
        return False


lock.main(server=WrongServer)
