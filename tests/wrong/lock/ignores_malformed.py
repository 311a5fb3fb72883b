# test: znode-garbage  a malformed request gets no reply
# next: validate the request's fields
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
from lock import Client, main


class Wrong(Client):
    def on_request(self, msg):
        if type(msg["body"].get("lock")) is str:
            super().on_request(msg)


main(client=Wrong)
