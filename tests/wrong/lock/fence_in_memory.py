# test: fence-restart  the highest token is not saved
# next: save the highest token
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def restore(self):
        super().restore()
        self.fences = {}


lock.main(server=WrongServer)
