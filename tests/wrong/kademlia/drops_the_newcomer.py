# test: table-full  a crashed contact is evicted, but the newcomer does not take its place
# next: node that caused it added
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
import kademlia  # noqa: E402


class Wrong(kademlia.Kademlia):
    def on_full_bucket(self, bucket, name, id):
        self.call(next(iter(bucket)), {"type": "ping"}, lambda reply: None)


kademlia.main(Wrong)
