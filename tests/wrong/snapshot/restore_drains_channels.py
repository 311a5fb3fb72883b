# test: restore-crash  a restore moves the recorded deposits into the recorded balance
# next: unchanged when it restores them
# rule: 16, 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    restored = ()

    def on_restore(self, msg):
        super().on_restore(msg)
        self.restored += (msg["body"].get("id"),)

    def load(self, snapshot_id):
        part = super().load(snapshot_id)
        if part and snapshot_id in self.restored:
            return {"balance": self.restored_balance(part), "channels": {}}
        return part


Wrong().node.run()
