"""The changes that the lesson of unique-ids asks the reader to try."""
from lesson_kit import Break, Figure, Label, edit, share_client_lane

ID = '"%s-%d-%d" % (node.node_id, life, count)'
SAVES_LATER = edit(('if not node.save("life", life):',
                    'node.timer("later", 1000, lambda: node.save("life", life))\n    if False:'))

BREAKS = [
    Break("apart", edit((ID, "node.random(1000000)")), "three-nodes", fails="uniqueness: no id is issued twice"),
    Break("lives", SAVES_LATER, "restart", fails="after a restart"),
    Break("clock", edit((ID, '"%s-%d" % (node.node_id, time.time_ns())')), "one-node",
          fails="expected 4200 distinct values"),
]

RESTART = """scenario: 1
lab: unique-ids
nodes: 2
latency: 10ms
n1 generate
n2 generate
n1 generate
kill n1
go 40
start n1
go 20
n2 generate
n1 generate
"""


def issued_ids():
    seen = set()

    def label(e):
        share_client_lane(e)
        if e.kind in ("kill", "start") and e.t > 0:
            return f"{e.src} {'crashes, and loses its counter' if e.kind == 'kill' else 'restarts'}"
        if e.kind == "reply" and e.type == "generate_ok":
            issued = e.body["id"]
            words = f"!ID {issued} again" if issued in seen else f"ID {issued}"
            seen.add(issued)
            return Label(words, cells={e.src: [(issued.split("-")[1], int(e.src[1:]))]})
    return label


FIGURES = [Figure("lost-counter", edit((ID, '"%s-%d" % (node.node_id, count)')), RESTART, issued_ids(),
                  lanes=["n1", "client", "n2"], legend="A box is the node's counter.")]
