# test: order  puts the events into a table by their stamps: of two equal ones the later is there
# next: break ties by node name
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_order(self, msg):
        table = {e["time"]: e for e in msg["body"]["events"]}
        self.node.reply(msg, {"type": "order_ok", "events": [table[time] for time in sorted(table)]})


lamport.main(Wrong)
