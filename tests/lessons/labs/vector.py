"""The changes that the lesson of vector asks the reader to try."""
from lesson_kit import Break, Figure, Label, edit, wrong

LAST_WRITE_WINS = edit(("self.grow(self.seen())", "[self.node.wall(), self.node.node_id]"),
                       ("    def take(self, value, time):\n",
                        "    def take(self, value, time):\n"
                        "        self.versions = [max(self.versions + [[value, time]], key=lambda v: v[1])]\n"
                        "        return\n"))

BREAKS = [
    Break("count", wrong("hears_of_the_sender_only"), "count-odd", fails="clock condition: if a happened before b"),
    Break("compare", wrong("compares_by_sum"), "compare-two", fails="vector timestamps are compared entry by entry"),
    Break("use", LAST_WRITE_WINS, "use-two", fails="no lost updates: only a causally later write"),
]

ONE_NOTE = """scenario: 1
lab: vector
nodes: 2
latency: 40ms
n1 event
n1 event
n1 send to=n2
n2 event
go 20
n2 event
n1 event
"""


def vector(node, time, words):
    return Label(words, cells={node: [(str(time.get(f"n{i}", 0)), i) for i in (1, 2)]})


def label(e):
    if e.kind == "recv" and e.type == "note":
        return "the note arrives"
    if e.kind == "show" and all(cell.get("tone") for cell in e.body["cells"]) and len(e.body["cells"]) == 2:
        time = {cell["at"]: cell["text"] for cell in e.body["cells"]}  # only a merge changes both entries
        return vector(e.src, time, f"!{e.src} merges it, and counts the event")
    if (e.kind, e.type) in (("send", "note"), ("reply", "event_ok")):
        e.dst = None
        return vector(e.src, e.body["time"], "sends its vector in a note" if e.type == "note" else "local event")


FIGURES = [Figure("merge", edit(), ONE_NOTE, label,
                  legend="Each event has a vector: the entry of n1 on the left, and that of n2 on the right.")]
