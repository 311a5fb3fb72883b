# test: election-fence  publish compares the election key's value with the node's name
# next: name is the same in both keys
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def fence(self):
        return [{"key": etcd.encode(etcd.LEADER), "target": "VALUE", "result": "EQUAL",
                 "value": etcd.encode(self.node.node_id)}]


etcd.main(Wrong)
