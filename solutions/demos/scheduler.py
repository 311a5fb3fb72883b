"""The node of the preemption demo: draws each machine's tasks to the scale of their memory."""
from drawing import Picture, after_each_event, announce_logs, item, reference

scheduler = reference("scheduler")
COLOURS = {"dev": "blue", "prod": "green"}


def tasks(count, queue):
    return f"{count} {queue} task" + "s" * (count > 1)


class Drawn(scheduler.Scheduler):
    def __init__(self):
        super().__init__()
        announce_logs(self.node, "is silent", "preempts")
        self.before = None  # the last heartbeat's machine if it killed tasks: its name, its tasks, and the victims
        picture = Picture(self.node, "levels:tasks on each machine; width is memory")
        after_each_event(self.node, lambda: picture.draw([*self.running(), *self.preempted(), *self.waiting()]))

    def preempt(self, machine):
        had = self.placed()[machine["name"]]
        kill = super().preempt(machine)
        self.before = (machine["name"], had, kill) if kill else None
        return kill

    def placed(self):
        """By machine: each task's job, number and share. A queue's memory is interchangeable, so its guarantee is drawn
        on the last machines."""
        used, placed = dict.fromkeys(self.queues, 0), {name: [] for name in self.machines}
        for name, machine in reversed(self.machines.items()):
            for job in self.jobs.values():
                queue = job["queue"]
                for task in range(1, self.tasks_on(machine)[job["name"]] + 1):
                    used[queue] += job["memory"]
                    share = "guaranteed" if used[queue] <= self.queues[queue]["guarantee"] else "borrowed"
                    placed[name].append((job, task, share))
        return placed

    def task_item(self, row, order, job, task, share, **keys):
        colour = "orange" if share == "borrowed" else COLOURS.get(job["queue"])
        return item(f"{row}/{job['name']}{task}", f"{job['queue']} task", row=row, order=order, size=job["memory"],
                    colour=colour, tone=job["queue"], **{"detail": share, **keys})

    def running(self):
        for rank, (name, placed) in enumerate(self.placed().items()):
            memory = self.machines[name]["memory"]
            yield item(name, f"machine {name}", empty=True, row=name, rank=rank, size=memory, detail=f"{memory} GB",
                       durable=True)
            for order, task in enumerate(placed, 1):
                new = self.before and self.before[0] == name and order == len(placed)
                keys = {"mark": "focus", "arrow": "preempted to make room"} if new else {}
                yield self.task_item(name, order, *task, **keys)

    def preempted(self):
        if not self.before:
            return
        name, had, kill = self.before
        yield item("before", f"{name} before", empty=True, row="before", rank=list(self.machines).index(name) - 0.5)
        for order, (job, task, share) in enumerate(had, 1):
            killed = sum(other is job for other, _, _ in had) - task < kill.count(job["name"])
            keys = {"mark": "gone", "detail": "KILLED"} if killed else {}
            yield self.task_item("before", order, job, task, share, **keys)

    def waiting(self):
        yield item("pending", empty=True, row="pending", rank=len(self.machines) + 1, rows=4)
        for name, job in self.jobs.items():
            queue = self.queues[job["queue"]]
            if self.pending(job):
                yield item(f"pending/{name}", tasks(self.pending(job), job["queue"]), row="pending", size=2,
                           mark="faint",
                           detail=f"{job['queue']} uses {self.queue_usage(queue)} GB, guarantee {queue['guarantee']}")


scheduler.main(Drawn)
