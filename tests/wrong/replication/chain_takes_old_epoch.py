# test: chain-crash  a node adopts a chain whatever its epoch
# next: compare a request's epoch
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Chain, main


class Wrong(Chain):
    def on_failover(self, msg):
        self.fail_over(msg)


main(chain=Wrong)
