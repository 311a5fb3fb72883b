# test: fence-restart  a delete saves the file with its request number, and then without the znode
# next: in one write
# rule: 4, 28
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
from lock import Server, main


class Wrong(Server):
    def remove(self, znode):
        if znode["session"] in self.last_xid:
            self.save()
        super().remove(znode)


main(server=Wrong)
