"""The node of the exactly-once-wrong demo: as in the exactly-once demo, but n1 does not remember idempotency keys."""
import importlib

demo = importlib.import_module("exactly-once")


class Forgetful(demo.DrawnNode):
    title = "retries without deduplication"

    def on_apply(self, msg):
        self.script.seen.clear()
        super().on_apply(msg)

    def arrival(self, k, request, applied):
        repeated = any(earlier["key"] == request["key"] for earlier, _ in self.arrivals[:k - 1])
        return demo.item(f"arrival{k}", "applied AGAIN" if repeated else "applied",
                         colour="orange" if repeated else "green", **self.place(k, request, applied))


demo.main(Forgetful)
