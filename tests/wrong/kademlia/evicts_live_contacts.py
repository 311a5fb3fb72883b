# test: table-full  a newcomer replaces the oldest contact without a ping
# next: keep that one if it replies
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def on_full_bucket(self, bucket, name, id):
        self.evict(next(iter(bucket)))
        bucket[name] = id


main(Wrong)
