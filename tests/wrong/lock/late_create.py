# test: watch-loss  a late copy of a create is executed again
# next: orphan
# rule: 20, 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class WrongServer(lock.Server):
    def is_new(self, body):
        return body["type"] == "create" or super().is_new(body)


lock.main(server=WrongServer)
