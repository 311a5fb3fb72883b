"""What a dashboard's screen must say about nodes, links and majorities, worked out from a run file without dlab."""
import contextlib
import itertools
import re
import sqlite3

LIFE = {"start": "up", "resume": "up", "exit": "down", "pause": "paused"}


class Cluster:
    """The state at the end of a run file, which may still be growing."""

    def __init__(self, path):
        with contextlib.closing(sqlite3.connect(f"file:{path}?mode=ro", uri=True, timeout=60)) as db:
            self.nodes = [name for name, in db.execute("SELECT name FROM lanes WHERE kind = 'node' ORDER BY id")]
            self.events = db.execute("SELECT seq, ms, kind, src, dst, type, text FROM readable ORDER BY seq").fetchall()
        self.life, self.cut, self.lossy, self.commands = {}, set(), set(), []
        for seq, _, kind, src, _, _, text in self.events:
            if kind in LIFE and src in self.nodes:
                self.life[src] = LIFE[kind]
            elif kind == "fault":
                self.apply_fault(*text.split())
            elif kind == "note" and text.startswith("> "):
                self.commands.append((seq, text[2:]))
        self.blocked = self.cut | self.lossy

    def links(self, senders, receivers):
        return {(a, b) for a, b in itertools.permutations(self.nodes, 2)
                if {a, "*"} & set(senders) and {b, "*"} & set(receivers)}

    def apply_fault(self, name, *words):
        links = self.links(words[0].split(","), words[2].split(",")) if words[1:2] == (">",) else set()
        if name == "heal":
            self.cut, self.lossy = set(), set()
        elif name in ("cut", "uncut"):
            self.cut = self.cut | links if name == "cut" else self.cut - links
        elif name == "loss":
            self.lossy = self.lossy | links if words[3] == "100%" else self.lossy - links

    def that_are(self, life):
        return {node for node in self.nodes if self.life[node] == life}

    def votes(self):
        """For each group of living nodes that messages connect: the most votes that one of them can collect."""
        groups = []
        for node in set(self.nodes) - self.that_are("down"):
            near = [group for group in groups if any({(node, b), (b, node)} - self.blocked for b in group)]
            groups = [group for group in groups if group not in near] + [{node}.union(*near)]
        running = self.that_are("up")
        return [max((sum(not {(a, b), (b, a)} & self.blocked for b in running) for a in group & running), default=0)
                for group in groups]


def names(text):
    return [f"n{i}" for first, last in re.findall(r"n(\d+)(?:-n(\d+))?", text)
            for i in range(int(first), int(last or first) + 1)]


def links_in_status(line, cluster):
    shown = set()
    cuts = re.match(r" ((?:partition|partial partition|one-way cut) .*?)(?:   |$)", line)
    for part in cuts[1].split(", ") if cuts else ():
        pairs = [part.split(" > ")] if " > " in part else itertools.permutations(part.split(" | "), 2)
        for senders, receivers in pairs:
            shown |= cluster.links(names(senders), names(receivers))
    return shown


def check_screen(text, cluster):
    """For the Cluster or Network view. Returns what it found to check."""
    lines = text.split("\n")[:-1]
    picture = "\n".join(itertools.takewhile(lambda line: not re.match(r"┌─ .* \d+ of \d+ ─", line), lines[2:-2]))
    found = []
    for life, mark in (("down", "✗"), ("paused", "‖")):
        shown = set(re.findall(rf"\b(n\d+)[ ◀!]*(?:{mark} (?:g\d+ |[a-z]+ )?)?{life}\b", picture))  # "n2 ✗ g1 down"
        shown |= set(re.findall(rf"\b(n\d+) {mark}(?:  |$)", lines[2]))  # a crowded strip has only the marks
        assert shown == cluster.that_are(life), f"{life}: the screen has {shown}, the trace {cluster.that_are(life)}"
        found += [life] * len(shown)
    faults = re.search(r" (?:partition|partial partition|one-way cut) n.*?(?= ─|$)", lines[-3])  # beside a message
    shown = links_in_status(faults[0] if faults else lines[-2], cluster)
    if not shown and re.search("PARTITION|(?<! a) network partition|cut off with|isolated|Link to", picture):
        assert cluster.blocked, "the picture has a cut, and the trace has none"  # test_true_picture.c checks which
    else:
        assert shown == cluster.blocked, f"the screen and the trace differ in the links {shown ^ cluster.blocked}"
    found += ["blocked links"] * bool(shown)
    for votes, total, verdict in re.findall(r"(\d+) of (\d+): (a|no) majority", picture):
        assert int(total) == len(cluster.nodes) and (verdict == "a") == (2 * int(votes) > int(total))
        assert int(votes) in cluster.votes() + [0] * len(cluster.that_are("down")), f"votes: {cluster.votes()}"
        found.append("majority")
    if "PARTITION" in picture:
        assert len(cluster.votes()) > 1 or cluster.that_are("down"), "a wall, but messages connect all nodes"
    return found
