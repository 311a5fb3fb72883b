"""The changes that the lesson of causal asks the reader to try, and its figures."""
from lesson_kit import Break, Figure, edit, wrong

WALL_OR_LAMPORT = edit(("(self.highest_version // NODE_SLOTS + 1)",
                        "max(self.node.wall(), self.highest_version // NODE_SLOTS + 1)"))

BREAKS = [
    Break("leaders", wrong("saves_only_own_writes"), "leaders-restart", fails="did not answer the read request"),
    Break("conflict", wrong("wall_clock_wins"), "conflict-clocks", fails="causal order: a read reflects every write"),
    Break("conflict", WALL_OR_LAMPORT, "conflict-clocks", passes="1 of 1 tests passed"),
    Break("deps", wrong("higher_version_satisfies"), "deps-overwritten", fails="then c3 read key 0 = null on n3"),
    Break("roam", wrong("local_write_skips_check"), "roam-lag", fails="then c6 read key 3 = 109 on n3", seed=4),
]

ALBUM_OVERTAKES_PHOTO = """scenario: 1
lab: causal
latency: 10ms
caption: Key 1 is the photo, and key 2 the album.
latency n1 > n3 150ms
n1 write key=1 value=10
go 20
n2 read key=1
n2 write key=2 value=20 context=[1001]
go 20
n3 read key=2
n3 read key=1
go 100
"""
KEYS = {1: "photo", 2: "album"}


def label(e):
    if e.kind == "call" and e.type != "init":
        return f"{e.type} {KEYS[e.body['key']]}" + (f" = {e.body['value']}" if e.type == "write" else "")
    if e.kind == "reply" and e.type == "read_ok":
        return "!read_ok null" if e.body["value"] is None else f"read_ok {e.body['value']}"
    if e.kind == "recv" and e.type == "replicate" and e.dst != "n1":
        _, key, value, _ = e.body["writes"][0]
        return f"replicate {KEYS[key]} = {value}"


FIGURES = [Figure("effect-before-cause", wrong("effect_before_cause"), ALBUM_OVERTAKES_PHOTO, label, end=0.19)]
