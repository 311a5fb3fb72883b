"""The nodes of the control-loop demo: n1 draws the spec and the pods, and n2 the loop of its last pass."""
from drawing import Picture, after_each_event, announce_logs, item, reference

reconcile = reference("reconcile")
PICTURE = "graph:control loop"


def pods_in(objects):
    return [obj for obj in objects.values() if reconcile.is_pod(obj)]


def replicas_in(objects):
    specs = [obj["spec"] for obj in objects.values() if obj["kind"] == "deployment"]
    return sum(spec["replicas"] for spec in specs if reconcile.is_valid_deployment(spec))


def pods(count):
    return f"{count} pod" + "s" * (count != 1)


def place(number):
    """The pods are side by side below the controller's steps, and joined, so that they close its loop."""
    return {"layer": number - 1, "row": 2, "links": [f"pod{number - 1}", f"missing{number - 1}"]}


class DrawnApiServer(reconcile.ApiServer):
    def __init__(self, node):
        super().__init__(node)
        picture = Picture(node, PICTURE)
        after_each_event(node, lambda: picture.draw(self.items()))

    def items(self):
        wanted, actual = replicas_in(self.objects), pods_in(self.objects)
        if wanted:
            yield item("spec", f"replicas: {wanted}", layer=1, row=0, colour="purple", detail="desired state")
        for number, pod in enumerate(actual, 1):
            orphan = pod["spec"]["owner"] not in self.objects
            yield item(f"pod{number}", f"pod {number}", colour="green",
                       detail="no owner" if orphan else "actual state", **place(number))
        for number in range(len(actual) + 1, wanted + 1):
            yield item(f"missing{number}", "MISSING", mark="gone", detail=f"pod {number}", **place(number))


class DrawnController(reconcile.Controller):
    def __init__(self, node):
        super().__init__(node)
        announce_logs(node, "creates a pod", "deletes the pod")
        self.source = None  # of the cache's last update
        self.writes = []    # of the last pass
        self.seen = None    # by the last pass: the replicas, and the pods
        picture = Picture(node, PICTURE)
        after_each_event(node, lambda: picture.draw(self.items()))

    def replace_cache(self, objects):
        super().replace_cache(objects)
        self.source = "list"

    def on_watched(self, reply):
        self.source = "watch"
        super().on_watched(reply)

    def reconcile(self):
        self.seen, self.writes = (replicas_in(self.cache), len(pods_in(self.cache))), []
        super().reconcile()

    def write(self, body):
        self.writes.append(body["type"])
        super().write(body)

    def items(self):
        if not self.seen:
            return
        cached = len(pods_in(self.cache))
        action = ", ".join(f"{kind} {pods(self.writes.count(kind))}" for kind in dict.fromkeys(self.writes))
        if action and not self.writes_in_flight:
            action = "wait for the cache"
        yield item("observe", "1. observe", layer=0, row=1, colour="blue", from_="pod1", to="compare",
                   detail=f"{self.source}: {pods(cached)}")
        yield item("compare", "2. compare", layer=1, row=1, colour="blue", from_="spec", to="act",
                   detail="wants %d, has %d" % self.seen)
        arrow = "focus" if self.writes_in_flight else "faint"
        yield item("act", "3. act", layer=2, row=1, colour="orange" if action else "blue",
                   detail=action or "nothing to do", mark="focus" if action else None,
                   to=[{"at": at, "mark": arrow} for at in ("pod3", "missing3")])


reconcile.main(DrawnController, DrawnApiServer)
