# test: recover-restart  the known names are saved before the jobs, in another file
# next: between two saves
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def on_submit(self, msg):
        names = self.node.load("names") or []
        if msg["body"]["name"] in names:
            self.node.reply(msg, {"type": "submit_ok"})
            return
        self.node.save("names", [*names, msg["body"]["name"]])
        super().on_submit(msg)


main(Wrong)
