# test: storm  a write takes its timestamp from its own first round only, so concurrent writes at one node share one
# next: concurrent writes at one node get the same timestamp
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, Copy, TIMEOUT_MS, main


class Wrong(Cap):
    def on_cp_write(self, msg):
        if not self.validate(msg):
            return
        times = [self.copies["cp"].time]
        pending = len(self.peers)

        def on_reply(reply):
            nonlocal pending
            pending -= 1
            if reply["body"]["type"] == "exchange_ok":
                self.merge("cp", Copy(*reply["body"]["copy"]))
                times.append(reply["body"]["copy"][0])
                if len(times) == self.quorum():
                    self.write_at(max(times) + 1, msg)
            if pending == 0 and len(times) < self.quorum():
                self.refuse(msg)

        for peer in self.peers:
            self.node.rpc(peer, {"type": "exchange", "copy": self.copies["cp"]}, on_reply, TIMEOUT_MS)

    def write_at(self, time, msg):
        copy = Copy(time, self.node.node_id, msg["body"]["value"])
        if not self.is_newer(self.copies["cp"], copy):
            self.copies["cp"] = copy
        self.exchange(lambda: self.node.reply(msg, {"type": "cp_write_ok"}), lambda: self.give_up(msg))


main(Wrong)
