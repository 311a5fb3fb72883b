# test: session-expiry  a znode is found by its owner's name, so a restarted client gets that of its dead session
# next: by session
# source: https://github.com/wglass/lighthouse/pull/11
# rule: 9, 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class Wrong(lock.Server):
    def on_update(self, client, body):
        self.client = client
        super().on_update(client, body)

    def find(self, session, name):
        return next((znode for znode in self.znodes if (znode["owner"], znode["lock"]) == (self.client, name)), None)


lock.main(server=Wrong)
