# test: recover-restart  a heartbeat is saved only if it launches or kills, or if a job is still in its wait
# next: save every report
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
import scheduler


class Wrong(scheduler.Scheduler):
    def commit(self, msg, reply):
        waiting = any(job["wait"] <= scheduler.LOCALITY_DELAY + 1 for job in self.jobs.values())
        if reply.get("launch") == [] and not reply["kill"] and not waiting:
            self.node.reply(msg, reply)
        else:
            super().commit(msg, reply)


scheduler.main(Wrong)
