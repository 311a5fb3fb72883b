# test: phases-garbage  every request is assumed to have a msg_id
# next: exited with status 1
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def request(self, msg):
        if msg["body"]["type"] == "add" or msg["body"]["msg_id"] > 0:
            super().request(msg)


main(Wrong)
