# test: election-crash  a restarted node leads with the key of its last incarnation
# next: attached to its current lease
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def is_ours(self, kv):
        return etcd.decode(kv, "value") == self.node.node_id


etcd.main(Wrong)
