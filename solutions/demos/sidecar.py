"""The node of the outlier-ejection demo. The sidecar draws each host's health, and its latest attempt there."""
from collections import Counter

from drawing import Picture, after_each_event, announce_logs, item, reference

sidecar = reference("sidecar")

HEALTHY, FAILING, PROXY, APPLICATION = "green", "orange", "blue", "tan"


class Drawn(sidecar.Sidecar):
    def __init__(self, node):
        super().__init__(node)
        announce_logs(node, "ejected")
        self.served = Counter()
        self.latest = {}    # host -> the label and mark of its arrow
        self.answer = None  # to the latest call
        picture = Picture(node, "graph:Calls through the sidecar")
        after_each_event(node, lambda: picture.draw(self.items()))

    def on_result(self, call, host, is_retry, reply):
        id, succeeded = call["body"]["id"], reply["type"] == "work_ok"
        self.served[host.name] += succeeded
        outcome = "ok" if succeeded else "timed out" if reply.get("text") == "timeout" else "failed"
        label = f"{'retry' if is_retry else 'call'} {id} {outcome}"
        self.latest[host.name] = {"label": label, "mark": "focus" if succeeded else None}  # "gone" would mean lost
        if succeeded:
            self.answer = f"call {id} ok"
        super().on_result(call, host, is_retry, reply)

    def give_up(self, call):
        self.answer = f"call {call['body']['id']} error"
        super().give_up(call)

    def host_item(self, host):
        if self.is_ejected(host):
            self.latest.pop(host.name, None)
            return item(host.name, f"{host.name} EJECTED", mark="gone",
                        detail=f"{sidecar.EJECT_AFTER} failures in a row",
                        from_={"at": "sidecar", "label": "no calls sent", "mark": "faint"})
        failures = f"{host.failures} failure{'s in a row' if host.failures > 1 else ''}"
        return item(host.name, f"host {host.name}", colour=FAILING if host.failures else HEALTHY,
                    detail=failures if host.failures else f"served {self.served[host.name]}",
                    from_={"at": "sidecar", **self.latest.get(host.name, {})})

    def items(self):
        hosts = [self.hosts[name] for name in self.config["hosts"]]
        if self.node.node_id == self.node.node_ids[0]:
            yield item("application", "application", colour=APPLICATION, detail=self.answer or "no call yet",
                       to="sidecar")
            yield item("sidecar", f"sidecar {self.node.node_id}", colour=PROXY,
                       detail=f"{len(self.candidates())} of {len(hosts)} hosts" if hosts else "no hosts yet")
            yield from map(self.host_item, hosts)


sidecar.main(Drawn)
