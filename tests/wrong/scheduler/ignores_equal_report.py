# test: recover-lost  a report that equals the machine's previous one does not replace its record
# next: if its launch was lost
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
import scheduler


class Wrong(scheduler.Scheduler):
    previous = {}

    def record_report(self, report):
        name, tasks = report["name"], repr([report["running"], report["done"]])
        is_repeat, self.previous[name] = self.previous.get(name) == tasks, tasks
        return self.machines[name] if is_repeat else super().record_report(report)


scheduler.main(Wrong)
