"""The node of the preemption demo: draws each machine's tasks to the scale of their memory."""
from drawing import Picture, after_each_event, item, reference

scheduler = reference("scheduler")


def tasks(count, queue):
    return f"{count} {queue} task" + "s" * (count > 1)


class Drawn(scheduler.Scheduler):
    def __init__(self):
        super().__init__()
        self.killed = {}       # by machine: the jobs of the tasks that its last heartbeat killed
        self.beneficiary = {}  # by machine: the job for which they were killed
        picture = Picture(self.node, "levels:tasks on each machine; width is memory")
        after_each_event(self.node, lambda: picture.draw([*self.running(), *self.preempted(), *self.waiting()]))

    def preempt(self, machine):
        job = self.next_job(machine)
        kill = self.killed[machine["name"]] = super().preempt(machine)
        self.beneficiary[machine["name"]] = job if kill else None
        return kill

    def running(self):
        """A queue's memory is interchangeable. Its guarantee is drawn on the last machines."""
        used = dict.fromkeys(self.queues, 0)
        for rank, (name, machine) in reversed(list(enumerate(self.machines.items()))):
            yield item(name, f"machine {name}", empty=True, row=name, rank=rank, size=machine["memory"],
                       detail=f"{machine['memory']} GB")
            for order, job in enumerate(self.jobs.values()):
                queue, count = job["queue"], self.tasks_on(machine)[job["name"]]
                for task in range(1, count + 1):
                    used[queue] += job["memory"]
                    share = "guaranteed" if used[queue] <= self.queues[queue]["guarantee"] else "borrowed"
                    new = task == count and job is self.beneficiary.get(name)
                    yield item(f"{name}/{job['name']}{task}", f"{queue} task", queue, row=name, order=order,
                               size=job["memory"], detail=share, mark="focus" if new else None)

    def preempted(self):
        yield item("preempted", empty=True, row="preempted", rank=len(self.machines))
        for name, kill in self.killed.items():
            for victim in dict.fromkeys(kill):
                job, count = self.jobs[victim], kill.count(victim)
                yield item(f"killed/{name}", tasks(count, job["queue"]), row="preempted", mark="gone",
                           size=count * job["memory"], detail=f"on {name}",
                           arrow=f"killed for {self.beneficiary[name]['queue']}'s share")

    def waiting(self):
        yield item("pending", empty=True, row="pending", rank=len(self.machines) + 1)
        for name, job in self.jobs.items():
            queue = self.queues[job["queue"]]
            if self.pending(job):
                yield item(f"pending/{name}", tasks(self.pending(job), job["queue"]), row="pending", size=2,
                           mark="faint", detail=f"has {self.queue_usage(queue)} GB, guarantee {queue['guarantee']} GB")


scheduler.main(Drawn)
