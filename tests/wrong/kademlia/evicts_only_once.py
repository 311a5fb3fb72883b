# test: table-full  a bucket counts as being probed forever after a ping has timed out
# next: first eviction worked
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    stuck = False

    def evict(self, name):
        self.stuck = True
        super().evict(name)

    def on_full_bucket(self, bucket, name, id):
        if not self.stuck:
            super().on_full_bucket(bucket, name, id)


main(Wrong)
