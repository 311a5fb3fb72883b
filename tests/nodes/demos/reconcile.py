"""The nodes of the control-loop demo: n1 draws the desired and the actual state, and n2 its cache and its last pass."""
from drawing import Picture, after_each_event, item, reference

reconcile = reference("reconcile")
PICTURE = "levels:control loop"
COLUMNS = 3


def pods_in(objects):
    return [obj for obj in objects.values() if reconcile.is_pod(obj)]


def replicas_in(objects):
    return sum(obj["spec"]["replicas"] for obj in objects.values() if obj["kind"] == "deployment")


def pods(count):
    return f"{count} pod" + "s" * (count != 1)


class DrawnApiServer(reconcile.ApiServer):
    def __init__(self, node):
        super().__init__(node)
        picture = Picture(node, PICTURE)
        after_each_event(node, lambda: picture.draw(self.items()))

    def items(self):
        wanted, actual = replicas_in(self.objects), pods_in(self.objects)
        yield item("desired", "desired state", empty=True, row="desired", rank=0, size=COLUMNS, detail="spec on n1")
        yield item("actual", "actual state", empty=True, row="actual", rank=1, size=COLUMNS, detail="pods on n1")
        if wanted:
            yield item("spec", f"replicas: {wanted}", "spec", row="desired", size=wanted)
        for number, pod in enumerate(actual, 1):
            orphan = pod["spec"]["owner"] not in self.objects
            yield item(f"pod{number}", f"pod {number}", "pod", row="actual", order=number,
                       detail="no owner" if orphan else None)
        for number in range(len(actual) + 1, wanted + 1):
            yield item(f"missing{number}", "MISSING", row="actual", order=number, mark="gone")


class DrawnController(reconcile.Controller):
    def __init__(self, node):
        super().__init__(node)
        self.source = None  # of the cache's last update
        self.writes = []    # of the last pass
        self.seen = None    # by the last pass: the replicas, and the pods
        picture = Picture(node, PICTURE)
        after_each_event(node, lambda: picture.draw(self.items()))

    def replace_cache(self, objects):
        super().replace_cache(objects)
        self.source = "list all objects"

    def on_watched(self, reply):
        self.source = "watch for changes"
        super().on_watched(reply)

    def reconcile(self):
        self.seen, self.writes = (replicas_in(self.cache), len(pods_in(self.cache))), []
        super().reconcile()

    def write(self, body):
        self.writes.append(body["type"])
        super().write(body)

    def items(self):
        yield item("cache", "n2's cache", empty=True, row="cache", rank=2, size=COLUMNS)
        yield item("loop", "controller n2", empty=True, row="loop", rank=3, size=COLUMNS)
        for number, _ in enumerate(pods_in(self.cache), 1):
            yield item(f"cached{number}", f"pod {number}", "pod", row="cache", order=number)
        if not self.seen:
            return
        action = ", ".join(f"{kind} {pods(self.writes.count(kind))}" for kind in dict.fromkeys(self.writes))
        if action and not self.writes_in_flight:
            action = "wait for the cache"
        yield item("observe", "1. observe", "loop", row="loop", order=1, detail=self.source)
        yield item("compare", "2. compare", "loop", row="loop", order=2, detail="wants %d, has %d" % self.seen)
        yield item("act", "3. act", "act" if action else "loop", row="loop", order=3, detail=action or "nothing to do",
                   mark="focus" if action else None)


reconcile.main(DrawnController, DrawnApiServer)
