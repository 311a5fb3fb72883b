"""The changes that the lesson of lamport asks the reader to try."""
from lesson_kit import Break, Figure, Label, edit, wrong

BREAKS = [
    Break("count", wrong("clock_in_memory"), "count-restart", fails="then n2 was started"),
    Break("count", wrong("max_alone"), "count-one", fails="answered receive_ok"),
    Break("order", wrong("stamps_alone"), "order", fails="total order: events are sorted by timestamp"),
    Break("use", wrong("waits_for_most"), "use-five", fails="mutual exclusion: the lock has at most one holder"),
]

ONE_NOTE = """scenario: 1
lab: lamport
nodes: 2
latency: 40ms
n1 event
n1 event
n2 event
n1 event
n1 event
n1 send to=n2
n2 event
go 20
n2 event
"""


def clock_changes():
    clocks, notes = {}, {}

    def label(e):
        if e.type == "note" and e.kind == "recv":
            notes[e.dst] = e.body["time"]
            return f"note {e.body['time']} arrives"
        if e.type == "note" and e.kind == "send":
            e.dst = None
            return clock(e.src, e.body["time"], f"sends note {e.body['time']}")
        if e.kind == "reply" and e.type == "event_ok":
            e.dst = None
            return clock(e.src, e.body["time"], "local event")
        if e.kind == "show" and e.body.get("at") == e.src and e.src in notes:
            return clock(e.src, e.body["text"], f"!max({clocks[e.src]}, {notes.pop(e.src)}) + 1 = {e.body['text']}")

    def clock(node, time, words):
        clocks[node] = time
        return Label(words, cells={node: [(str(time), int(node[1:]))]})
    return label


FIGURES = [Figure("receive-rule", edit(), ONE_NOTE, clock_changes(), legend="A box is an event's timestamp.")]
