"""A lab as its checks see it: its row of `dlab list --json`, how its nodes are built, graded and played, and what that costs."""
import collections
import json
import os
import tempfile
import threading
import time

from job import Job
from trace_truth import untruths
from tiers import BUILD, ROOT

DLAB = BUILD / "dlab"
NODES = BUILD / "nodes"

# Further seeds may bring a node's processor time to `all` seconds, and there are `seeds` at most.
Share = collections.namedtuple("Share", "all seeds")
# What was played, in words; the job that failed, or None;
# the tests whose seed 1 did not reach a situation that they state.
Played = collections.namedtuple("Played", "what failed missed", defaults=[()])


def spread(things, group):
    """The first of each group, then the second of each: who has to stop early has seen something of all."""
    seen = collections.Counter()

    def rank(thing):
        seen[group(thing)] += 1
        return seen[group(thing)]
    return sorted(things, key=rank)


class Lab:
    def __init__(self, row, optimization="-O2"):
        self.optimization = optimization  # of C nodes
        self.id, self.parts, self.calls = row["id"], row.get("parts", []), row["calls"]
        self.is_elective = row["elective"]
        self.tests = row["tests"] + row["optional_tests"]
        self.optional_tests = [test["id"] for test in row["optional_tests"]]  # a plain `dlab test` leaves them out
        self.waits = row["kind"] == "sockets"  # learners run it on proc: there its tests wait, and take little of the processor
        self.lock, self.cost = threading.Lock(), collections.Counter()
        self.began = self.ended = None

    def part_of(self, test):
        """Without parts, what stands before the dash will do."""
        return next((t["part"] for t in self.tests if t["id"] == test and t["part"]), test.split("-")[0])

    def tests_of(self, part):
        """The names of a part's tests; of all for None. A test's own name stands for that one alone."""
        return [t["id"] for t in self.tests if part in (None, t["id"], self.part_of(t["id"]))]

    def first_tests(self):
        """The name of the first test of each part."""
        first = {}
        for test in self.tests:
            first.setdefault(self.part_of(test["id"]), test["id"])
        return list(first.values())

    def run(self, what, words, minutes=60, **more):  # a whole lab in real time takes over ten
        with self.lock:
            self.began = self.began or time.monotonic()
        job = Job(words, minutes=minutes, **more)
        with self.lock:
            self.cost[what] += job.cpu
            self.ended = time.monotonic()
        return job

    def build(self, language, source):
        """The command that starts the node in a folder or file, and what its compiler had to say. A binary that is newer than
        all it is made of is not made again."""
        files = [source] if source.is_file() else sorted(source.glob("*.*"))
        if language == "python":
            return ["python3", next(path for path in files if path.suffix == ".py")], ""
        binary = NODES / f"{self.id}-{source.stem}{self.optimization if language == 'c' else ''}"
        used = [*files, *(ROOT / "core/sdk" / language).glob("*.*")]
        if binary.exists() and binary.stat().st_mtime > max(path.stat().st_mtime for path in used):
            return [binary], ""
        NODES.mkdir(parents=True, exist_ok=True)
        new = f"{binary}.{threading.get_native_id()}"  # another check may be building or running the same node
        if language == "c":
            job = self.run("built", ["cc", self.optimization, "-Wall", "-Wextra", "-I", ROOT / "core/sdk/c", "-o", new,
                                     *(path for path in files if path.suffix == ".c"), "-lpthread", "-lm"])
        else:
            job = self.run("built", ["go", "build", "-o", new, "."], cwd=source)
        if not job.status:
            os.replace(new, binary)
        if job.status or job.text:
            binary.unlink(missing_ok=True)  # a warning must be seen again next time
        return [binary], job.text or ("no binary" if job.status else "")

    def grade(self, what, command, *options, cwd=ROOT, **more):
        """`dlab test`; the job has all runs of the report as `runs`. Without a command `cwd` is a workspace, which knows it, and
        the fabric is the lab's own; else it is sim, unless the options name another one. It has one worker unless the
        options ask for more, because the checks run side by side."""
        words = ["--fabric", "sim", *options, "--", *command] if command else options
        with tempfile.NamedTemporaryFile(suffix=".json") as out:
            job = self.run(what, [DLAB, "test", self.id, "--jobs", "1", "--json", out.name, *words], cwd=cwd, **more)
            graded = json.loads(out.read() or "null") or {"tests": []}
        job.unreached = [f"{test['id']}: {one['what']}" for test in graded["tests"] for one in test["situations"]
                         if not one["reached"]]
        job.runs = [{**run, "test": test["id"]} for test in graded["tests"] for run in test["runs"]]
        for path in (run.get("file") or "" for run in job.runs if graded["fabric"] != "sim"):
            found = untruths(path) if os.path.isfile(path) else []
            assert not found, found[:10]
        return job

    def play(self, what, command, share, tests):
        """Seed 1 of these tests, in new processes. Then further seeds, as far as the share goes."""
        words = [word for test in tests for word in ("-t", test)]
        first = self.grade(what, command, *words, "--seeds", "1", "-x", env={**os.environ, "DLAB_REUSE": "0"})
        if first.status:
            return Played(f"{len(first.runs)} of {len(tests)} tests", first)
        played = []
        missed = sorted({line.split(":")[0] for line in first.unreached})
        seeds = max(1, min(share.seeds, int(share.all / first.cpu)))
        for test in tests if seeds > 1 else []:
            played.append(self.grade(what, command, "-t", test, "--seed", "2", "--seeds", str(seeds - 1)))
        return Played(f"{seeds} seed{'s' if seeds > 1 else ''}", next((job for job in played if job.status), None),
                      missed)
