"""The node of the straggler demo: the coordinator draws each task attempt in the row of its worker."""
from drawing import Picture, after_each_event, item, reference

mapreduce = reference("mapreduce")


class Drawn(mapreduce.MapReduce):
    def __init__(self, node):
        super().__init__(node)
        self.attempts = {}  # by item name
        self.running = {}   # by worker
        self.ended = None
        picture = Picture(node, "axis:task attempts (m: map, r: reduce)")
        after_each_event(node, lambda: picture.draw(self.items()))

    def give(self, worker, task):
        _, kind, number = task
        name = f"{kind[0]}{number}"
        attempt = dict(label=name, row=f"worker {worker}", from_=self.node.now(), open=True, tone=kind)
        slow = [self.running[other] for other, (its, _) in self.busy.items() if its == task]
        if slow:
            slow[0].update(label=f"{name}: straggler", mark="focus", tone=None)
            attempt.update(label=f"backup of {name}", mark="focus", tone=None, sender=slow[0]["row"])
            name = "backup"
        self.attempts[name if name not in self.attempts else f"{name}.{len(self.attempts)}"] = attempt
        self.running[worker] = attempt
        super().give(worker, task)

    def is_needed(self, task):
        return bool(self.jobs) and task in self.open_tasks(self.jobs[0])

    def took(self, worker, task, answer):
        attempt = self.running.pop(worker)
        attempt.update(open=None, to=self.node.now())
        if answer["type"] == "error":
            attempt.update(label=f"{attempt['label']}, timed out", mark="gone")
        elif not self.is_needed(task):
            attempt.update(label=f"{attempt['label']}, result not needed", mark="gone")
        super().took(worker, task, answer)

    def end_job(self):
        self.ended = self.node.now()
        super().end_job()

    def items(self):
        if self.node.node_id != mapreduce.COORDINATOR:
            return
        for worker in sorted(self.workers):
            yield item(worker, row=f"worker {worker}", empty=True, now=True, min=0, max=200)
        for name, attempt in self.attempts.items():
            yield item(name, **attempt)
        if self.ended is not None:
            yield item("done", "job done", from_=self.ended)


mapreduce.main(Drawn)
