from lesson_kit import Break, Figure, Label, edit, share_client_lane, wrong

BREAKS = [
    Break("elect", wrong("fixed_election_timeout"), "elect-one", fails="no leader after 5 s"),
    Break("log", wrong("truncates_on_stale_append"), "log-late", fails="Durability"),
    Break("persist", wrong("votes_twice_after_restart"), "persist-vote", fails="one vote per term"),
    Break("snap", wrong("takes_old_snapshot"), "snap-install-lossy", fails="only committed entries are applied"),
    Break("member", wrong("majority_of_all_nodes"), "member-remove", fails="no leader after 5 s"),
]

NO_EMPTY_ENTRY = ('self.append({"term": self.term, "command": None})', "pass")
LENGTH_ONLY = ('(body["last_log_term"], body["last_log_index"]) >= (self.last_term(), self.last_index())',
               'body["last_log_index"] >= self.last_index()')
ANY_TERM = ("return self.term_at(index) == self.term", "return True")
ANY_TIME = ("return self.changes[-1][0] <= self.commit and self.term_at(self.commit) == self.term", "return True")

HEAD = "scenario: 1\nlab: raft\nlatency: 5ms\n"

LONGEST_LOG = HEAD + """nodes: 3
wait leader
go 100
cut $A | $R
send $A propose command=a
send $A propose command=b
wait new leader
$N propose command=x
kill $N
go 400
heal
wait leader $A
$A propose command=c
go 100
"""

FIGURE_8 = HEAD + """nodes: 3
wait leader
go 100
cut $A | $R
send $A propose command=x
wait new leader
cut $N | $M
send $N propose command=y
go 20
kill $N
go 400
heal
wait applied $A x
kill $A
start $N
wait leader $N
$N propose command=z
"""

TWO_CHANGES = HEAD + """nodes: 5
wait leader
go 100
cut $A,$B | $C,$D,$E
send $A reconfigure remove=$E
send $A reconfigure remove=$D
go 50
wait new leader
$N propose command=y
go 60
"""


def entries(log):
    return ", ".join(f"{entry['command']}{entry['term']}" for entry in log)


def faults(e):
    if e.kind in ("kill", "start") and e.t > 0:
        return f"{e.src} {'crashes' if e.kind == 'kill' else 'restarts'}"
    if e.kind == "fault":
        sides = e.text.removeprefix("cut ").split(" > ")  # a partition is two one-way cuts
        return "the network heals" if e.text == "heal" else sides == sorted(sides) and "partition: " + " | ".join(sides)


def label(e):
    share_client_lane(e)
    if e.kind == "call" and e.type == "propose":
        return f"propose {e.body['command']}"
    if e.kind == "call" and e.type == "reconfigure":
        return f"remove {e.body['remove']}"
    if e.kind == "recv" and e.type == "request_vote" and not e.body["pre_vote"]:
        last = f"last index {e.body['last_log_index']}, last term {e.body['last_log_term']}"
        return f"request_vote {e.body['term']}: {last}"
    if e.kind == "recv" and e.type == "append_entries" and e.body["entries"]:
        return f"append {entries(e.body['entries'])}"
    if e.kind == "apply" and e.body["index"] == 1:
        return f"!applies {e.body['command']} at index {e.body['index']}"
    return faults(e)


def with_logs():
    logs, terms = {node: {} for node in ("n1", "n2", "n3")}, set()

    def all_logs(words):
        return Label(words, cells={node: list(log.values()) for node, log in logs.items()})

    def store(e):
        log, index, entry = logs[e.src], e.body["at"], (f"{e.body['text']}{e.body['tone']}", e.body["tone"])
        old = log.get(index)
        if old == entry:  # loaded after a restart
            return None
        logs[e.src] = {i: log[i] for i in log if i < index} | {index: entry}
        return all_logs(f"!{entry[0]} overwrites {old[0]}" if old else f"{e.src} stores {entry[0]}")

    def row(e):
        if e.kind == "show" and "text" in e.body:
            return store(e)
        if e.kind == "state" and e.body["role"] == "leader" and e.body["term"] not in terms:
            terms.add(e.body["term"])
            return f"{e.src} leads term {e.body['term']}"
        if e.type == "request_vote":
            return label(e) and f"vote request: last index {e.body['last_log_index']}, term {e.body['last_log_term']}"
        return e.kind != "call" and label(e)
    return row


def changes(e):
    if e.kind == "apply" and e.body["index"] == 1 and e.src in ("n3", "n5"):
        return "!index 1 is " + (e.body["command"] or "the removal")
    if e.kind == "recv" and e.type == "append_entries" and e.body["entries"] and "members" in e.body["entries"][-1]:
        return "append members " + " ".join(e.body["entries"][-1]["members"])
    if e.type == "request_vote":
        return label(e) and f"request_vote {e.body['term']}"
    return e.kind != "apply" and label(e)


LOGS = "The boxes are the logs. Each entry is a command and its term."
FIGURES = [
    Figure("longest-log", edit(NO_EMPTY_ENTRY, LENGTH_ONLY), LONGEST_LOG, with_logs(), legend=LOGS, start=0.25),
    Figure("old-term", edit(NO_EMPTY_ENTRY, ANY_TERM), FIGURE_8, with_logs(), legend=LOGS, start=0.25),
    Figure("two-changes", edit(NO_EMPTY_ENTRY, ANY_TIME), TWO_CHANGES, changes, start=0.25),
]
