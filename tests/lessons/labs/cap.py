from lesson_kit import Break, Figure, edit, wrong

CACHING_FORWARDER = ('if __name__ == "__main__":\n    main()', '''
class Forwarder(Cap):
    value = 0

    def on_cp_read(self, msg):
        def relay(answer):
            timed_out = answer["body"]["type"] == "error"
            self.value = self.value if timed_out else answer["body"]["value"]
            self.node.reply(msg, {"type": "cp_read_ok", "value": self.value})
        if self.node.node_id == "n1":
            self.node.reply(msg, {"type": "cp_read_ok", "value": self.value})
        else:
            self.node.rpc("n1", msg["body"], relay, TIMEOUT_MS)

    def on_cp_write(self, msg):
        if self.node.node_id == "n1":
            self.value = msg["body"]["value"]
            self.node.reply(msg, {"type": "cp_write_ok"})
        else:
            self.node.rpc("n1", msg["body"], lambda answer: self.node.reply(msg, answer["body"]), TIMEOUT_MS)


main(Forwarder)''')

BREAKS = [
    Break("primary", edit(CACHING_FORWARDER), "primary-partition", fails="no stale reads"),
    Break("ap", wrong("gossips_once"), "ap-newest", fails="the copies converge"),
    Break("quorum", wrong("no_write_back"), "quorum-slow", fails="an overwritten value does not return"),
]

PARTITION = """scenario: 1
lab: cap
nodes: 3
latency: 10ms
n1 cp_write value=1
n3 cp_read
cut n1,n2 | n3
go 20
n1 cp_write value=2
n3 cp_read
"""


def label(e):
    if e.kind == "fault":
        return e.text.startswith("cut n3") and "a partition isolates n3"
    if e.kind == "call" and e.type in ("cp_write", "cp_read"):
        e.src = "writer" if e.type == "cp_write" else "reader"
        return f"write {e.body['value']}" if e.type == "cp_write" else "read"
    if e.kind == "reply" and e.type == "cp_write_ok":
        e.dst = "writer"
        return "ok"
    if e.kind == "reply" and e.type == "cp_read_ok":
        e.dst = "reader"
        return f"!timeout: n3 returns the old value {e.body['value']}" if e.t > 0.1 else f"returns {e.body['value']}"
    if e.type == "cp_read":
        return {"recv": "n3 asks n1", "drop": "n3 cannot reach n1"}.get(e.kind)
    if e.kind == "recv" and e.type == "cp_read_ok":
        return f"the value is {e.body['value']}"


FIGURES = [Figure("stale-read", edit(CACHING_FORWARDER), PARTITION, label, lanes=["writer", "n1", "n3", "reader"])]
