# test: session-expiry  a keep-alive renews every session that has a znode of the same node
# next: renew the old one
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


class Wrong(lock.Server):
    def on_keepalive(self, client, body):
        for znode in self.znodes:
            if znode["owner"] == client:
                self.renew(znode["session"])
        super().on_keepalive(client, body)


lock.main(server=Wrong)
