# test: election-fence  the leader checks only its own clock before it writes
# next: compares the election
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def fence(self):
        return []


etcd.main(Wrong)
