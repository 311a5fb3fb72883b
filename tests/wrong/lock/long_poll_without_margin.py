# test: lease-clocks  the server holds back each keep-alive, as Chubby's does, and the client allows for no drift
# next: clock drift
# source: https://github.com/tikv/tikv/issues/964
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lock/python"))
import lock


lock.CLIENT_LEASE_MS = lock.LEASE_MS
BLOCK_MS = 300
lock.TICK_MS = BLOCK_MS + 50


class LongPoll(lock.Server):
    def on_keepalive(self, client, body):
        def reply():
            if body["session"] in self.last_xid:
                lock.Server.on_keepalive(self, client, dict(body, sent=body["sent"] + BLOCK_MS))
        self.renew(body["session"])
        self.node.timer(f"reply {client} {body['sent']}", BLOCK_MS, reply)


class Wrong(lock.Client):
    def on_keepalive_ok(self, msg):
        super().on_keepalive_ok(msg)
        self.tick()


lock.main(LongPoll, Wrong)
