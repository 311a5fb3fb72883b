# test: config-compact  a canceled watch continues at the compacted revision
# next: after a compaction
# rule: 12, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def on_compacted(self, reply):
        self.revision = int(reply["compact_revision"]) - 1
        self.watch_config()


etcd.main(Wrong)
