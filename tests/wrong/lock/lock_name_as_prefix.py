# test: znode-queue  the znodes of a lock are found by the prefix of their path
# next: its own request
# rule: 1, 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def find(self, session, name):
        return next((znode for znode in self.znodes_of(session) if name.startswith(znode["lock"])), None)


lock.main(server=WrongServer)
