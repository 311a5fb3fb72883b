"""The node of the exactly-once-wrong demo: as in the exactly-once demo, but n1 does not remember idempotency keys."""
import importlib

demo = importlib.import_module("exactly-once")


class Forgetful(demo.DrawnNode):
    title = "retries without deduplication"

    def on_apply(self, msg):
        self.script.seen.clear()
        super().on_apply(msg)

    def arrival(self, copy):
        repeated = copy["number"] > 1
        return demo.item("arrival" + copy["name"], "applied AGAIN" if repeated else "applied",
                         colour="orange" if repeated else "green", **self.place(copy))


demo.main(Forgetful)
