from lesson_kit import Break, Figure, Label, edit, wrong

TIMEOUT_IS_CONFLICT = ("            else:\n                self.call(request, on_result)\n",
                       "            elif request['type'] == 'cas':\n"
                       "                self.node.reply_error(self.queue[0].request, CONFLICT, 'timeout')\n"
                       "                self.finish()\n"
                       "            else:\n                self.call(request, on_result)\n")

BREAKS = [
    Break("local", wrong("appends_in_place"), "local-lists", fails="internal inconsistency"),
    Break("uncommitted", wrong("version_per_key"), "uncommitted-replicas", fails="write cycle (G0)"),
    Break("committed", wrong("writes_in_place"), "committed-abort", fails="aborted read (G1a)"),
    Break("committed", wrong("local_counter"), "committed-partition", fails="information flow (G1c)"),
    Break("snapshot", wrong("no_validation"), "snapshot-registers", fails="no lost update"),
    Break("snapshot", wrong("no_validation"), "snapshot-lists", fails="incompatible order"),
    Break("serializable", edit(TIMEOUT_IS_CONFLICT), "serializable-network", fails="aborted read (G1a)"),
]

HEAD = "scenario: 1\nlab: txn\nnodes: 2\nlatency: 10ms\ncaption: Two transactions.\n"
READ_THEN_WRITE = HEAD + """n1 txn txn=[["w",3,1]]
n1 txn txn=[["w",3,2]]
go 50
n1 txn txn=[["w",1,10],["w",2,10]]
go 50
n2 txn txn=[["r",1,null],["w",2,20]]
go 50
n2 txn txn=[["r",2,null]]
"""
TWO_DEPOSITS = HEAD + """n1 txn txn=[["w",1,100]]
n2 txn txn=[["r",1,null]]
send n1 txn txn=[["r",1,null],["w",1,110]]
go 5
send n2 txn txn=[["r",1,null],["w",1,150]]
go 200
"""
TWO_DOCTORS = HEAD + """n1 txn txn=[["w",1,1],["w",2,1]]
n2 txn txn=[["r",1,null]]
send n1 txn txn=[["r",2,null],["w",1,0]]
go 5
send n2 txn txn=[["r",1,null],["w",2,0]]
go 200
"""
LOCAL_COUNTER = ("self.clock = max(self.clock, clock)", "pass")
SNAPSHOT_ISOLATION = ('else "read-committed")', 'else "snapshot-isolation")')
NO_VALIDATION = ("return not changed.isdisjoint(t.writes)", "return False")
KEYS = {1: "x", 2: "y", 3: "z"}


def writes(pairs):
    return ", ".join(f"{KEYS[key]} = {value}" for key, value in pairs)


def label(e):
    if e.kind == "reply" and e.type == "txn_ok":
        steps = (f"{'read' if f == 'r' else 'wrote'} {writes([(k, v)])}" for f, k, v in e.body["txn"])
        return "!commits: " + ", ".join(steps)
    if e.kind != "recv":
        return None
    if e.type == "replicate":
        commit = e.body["commits"][-1]
        return f"{writes(commit['writes'])} at ({commit['clock']}, {commit['node']})"
    if e.type == "cas":
        return f"claim {e.body['key']} for {writes(e.body['to']['writes'])}"
    if e.type == "read_ok":
        return f"the slot holds {writes(e.body['value']['writes'])}"
    if e.type == "error":
        return {20: "end of the log", 22: "the slot is taken"}[e.body["code"]]
    return {"cas_ok": "claimed"}.get(e.type)


def doctors():
    store = {}

    def with_values(e):
        if e.kind == "reply" and e.type == "txn_ok":
            store.update((key, value) for f, key, value in e.body["txn"] if f == "w")
            e.dst = None
        cells = {"lin-kv": [(f"{KEYS[key]}={value}", 3 if value else 2) for key, value in store.items()]}
        if e.kind == "call" and len(e.body.get("txn", ())) == 2 and store:
            (_, other, _), (_, own, _) = e.body["txn"]
            e.src, e.dst = e.dst, None
            return Label(f"begins: {KEYS[own]} goes off call if {KEYS[other]} is on call", cells=cells)
        if e.t < 0.15:
            return None
        return Label(label(e), cells=cells) if e.kind == "reply" else label(e)
    return with_values


FIGURES = [
    Figure("circular-flow", edit(LOCAL_COUNTER), READ_THEN_WRITE, label, start=0.045),
    Figure("lost-update", edit(SNAPSHOT_ISOLATION, NO_VALIDATION), TWO_DEPOSITS, label, start=0.13),
    Figure("write-skew", edit(SNAPSHOT_ISOLATION), TWO_DOCTORS, doctors(), lanes=["n1", "lin-kv", "n2"],
           legend="The boxes are the committed values; 1 is on call. Each transaction alone leaves one doctor on call. "
                  "Together they leave none."),
]
