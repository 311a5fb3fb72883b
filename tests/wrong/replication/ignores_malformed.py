# test: chain-garbage  a malformed request gets no reply
# next: validate the request's fields
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Chain, main


class Wrong(Chain):
    def is_valid(self, msg, *fields):
        return all(type(msg["body"].get(field)) is int for field in fields)


main(chain=Wrong)
