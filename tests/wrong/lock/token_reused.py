# test: znode-queue  a token is one more than the last in the queue
# next: must not be reused
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def next_token(self, name):
        return 1 + max([z["token"] for z in self.znodes if z["lock"] == name], default=100 * ord(name[0]))


lock.main(server=WrongServer)
