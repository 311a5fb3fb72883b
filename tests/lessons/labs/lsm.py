from lesson_kit import Break, Figure, edit, wrong

FILTER_WITHOUT_TOMBSTONES = edit(
    ("BloomFilter(list(entries))", "BloomFilter([key for key in entries if entries[key] is not None])"),
    ("BloomFilter(list(self.read_table(table)))",
     "BloomFilter([key for key, value in self.read_table(table).items() if value is not None])"))

BREAKS = [
    Break("wal", wrong("no_fsync"), "wal-replay", passes="wal-replay"),
    Break("wal", wrong("no_fsync"), "wal-power", fails="a read after a crash returns the latest write"),
    Break("sstable", FILTER_WITHOUT_TOMBSTONES, "sstable-flush",
          fails="no value, because the delete of key 1 was acknowledged"),
    Break("compaction", wrong("deletes_inputs_first"), "compaction-power",
          fails="no value, because the delete of key 2 was acknowledged"),
    Break("tablet", wrong("deletes_shared_sstable"), "tablet-split", fails="scan returned no value for key 3"),
]

INTERRUPTED_FLUSH = """scenario: 1
lab: lsm
nodes: 1
disk: yes

caption: The power fails in the fourth sync of a flush, that of the new manifest.
n1 put key=1 value=apple
send n1 flush
go 1700us
powerloss n1 drop
start n1
n1 get key=1
"""


def label(e):
    if e.kind == "kill":
        return "!the power fails"
    if e.kind == "note" and e.src:
        return e.text.replace("`", "")
    if e.kind == "start" and e.t > 0:
        return "n1 restarts"
    if e.kind not in ("call", "reply", "recv") or e.type.startswith("init"):
        return None
    if e.type == "get_ok":
        return f"!get_ok: {e.body.get('value', 'no value')}"
    return " ".join(str(word) for word in (e.type, e.body.get("key"), e.body.get("value")) if word)


FIGURES = [Figure("log-emptied-first", wrong("empties_log_first"), INTERRUPTED_FLUSH, label)]
