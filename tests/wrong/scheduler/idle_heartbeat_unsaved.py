# test: recover-restart  a heartbeat that changes only the waits is not saved
# next: save the waits at every heartbeat
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
import scheduler


class Wrong(scheduler.Scheduler):
    def commit(self, msg, reply):
        if reply.get("launch") == [] and not msg["body"]["running"]:
            self.node.reply(msg, reply)
        else:
            super().commit(msg, reply)


scheduler.main(Wrong)
