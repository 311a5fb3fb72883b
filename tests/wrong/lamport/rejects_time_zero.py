# test: count-one  takes the timestamp 0 for a missing one
# next: error 12
# rule: 5, 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_receive(self, msg):
        if msg["body"]["time"]:
            super().on_receive(msg)
        else:
            self.node.reply_error(msg, 12, "time is missing")


lamport.main(Wrong)
