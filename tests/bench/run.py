#!/usr/bin/env python3
"""Prints how fast this build is, one figure a line with its goal beside it. usage: run.py [PART...] (by `make bench`)

Speeds are ratios: a bare loop and the real thing are measured in turns, in short slices, in the same process or one after
the other, and medians are compared, so that a slow machine, or one with other work to do, changes both. BENCH_FULL=1 runs
all of 1,000 seeds instead of some of them; BENCH_TINY=1 only shows that each part runs. A file part_NAME.py
adds the part NAME with its function run(report, folder); with BY_NAME = True, that part runs only when it is named.
The exit status is 0 unless something broke: a goal that is missed is a figure.
"""
import importlib
import json
import math
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time

from part_gradebook import BASELINE, BASELINE_GOAL, baseline_program
from timing import cpu_seconds

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
BUILD = pathlib.Path(os.environ.get("BUILD", "build")).resolve()
TOOLS = BUILD / "tests" / "bench"
FULL = bool(os.environ.get("BENCH_FULL"))
SEEDS, SOME_SEEDS = 1000, 50
SLICES, STEPS, PYTHON_STEPS = 20, 15000, 5000
EVENTS, ROUNDS = 500000, 3

COPY = TOOLS / "copy_node"
ECHO, BROADCAST, RAFT, SHARD = (TOOLS / name for name in ("node_echo", "node_broadcast", "node_raft", "node_shard"))
PYTHON_COPY = f"{sys.executable} {ROOT / 'tests/bench/copy_node.py'}"
PYTHON_ECHO = f"{sys.executable} {ROOT / 'solutions/echo/python/echo.py'}"
PYTHON_RAFT = [sys.executable, ROOT / "solutions/raft/python/raft.py"]
RAFT_SEEDS, SOME_RAFT_SEEDS = 200, 10
IMAGE = "dlab-agent:" + re.search(r"^VERSION := (\S+)", (ROOT / "Makefile").read_text(), re.M).group(1)
CLUSTERS, FAULTS, PINGS = 5, 20, 2000
MAPREDUCE = TOOLS / "node_mapreduce"
PAGES, SOME_PAGES = 2500, 250  # of 8,000 bytes: 20 MB, 2 MB
# The tests' fault schedules name n5. In a much larger cluster, the last two members' keys do not fit in a message.
SHARD_NODES = 5, 16, 32
CLASS = 60
TINY = bool(os.environ.get("BENCH_TINY"))
TIMES, RAFT_TESTS = 3, []
if TINY:
    SOME_SEEDS = SOME_RAFT_SEEDS = ROUNDS = CLUSTERS = TIMES = 1
    SLICES, STEPS, PYTHON_STEPS, EVENTS, FAULTS, PINGS = 2, 200, 200, 5000, 2, 50
    PAGES, SOME_PAGES, SHARD_NODES, RAFT_TESTS = 25, 25, (5,), ["-t", "elect-one"]


class Report:
    def __init__(self):
        self.met = self.missed = 0

    def line(self, what, text, goal="", good=None):
        verdict = ""
        if good is not None:
            self.met += good
            self.missed += not good
            verdict = "met" if good else "MISSED"
        print(f"  {what:<50} {text:<46} {goal:<10} {verdict}".rstrip(), flush=True)

    def at_least(self, what, value, goal, text):
        self.line(what, text, f">= {goal:,}", value >= goal)

    def at_most(self, what, value, goal, text):
        self.line(what, text, f"<= {goal:,}", value <= goal)


def call(*command, cwd, **more):
    env = {**os.environ, "PYTHONPATH": str(ROOT / "core/sdk/python")}
    done = subprocess.run([str(c) for c in command], cwd=cwd, env=env, stdout=subprocess.PIPE, text=True, check=False, **more)
    if done.returncode != 0:
        sys.exit(f"bench: {' '.join(map(str, command))} ended with status {done.returncode}")
    return done.stdout


def bench_sim(folder, *args):
    return json.loads(call(TOOLS / "bench_sim", *args, cwd=folder))


def steps(report, folder):
    for what, goal, count, stored, bare, node in (
            ("sim steps, C nodes, nothing stored", 0.80, STEPS, "-", COPY, ECHO),
            ("sim steps, C nodes, every event stored", 0.75, STEPS, folder / "run.db", COPY, ECHO),
            ("sim steps, Python nodes", 0.60, PYTHON_STEPS, "-", PYTHON_COPY, PYTHON_ECHO)):
        r = bench_sim(folder, "steps", SLICES, count, stored, bare, node)
        report.at_least(what, r["ratio"], goal, f"{r['ratio']:.2f} of bare ({r['sim']:,} of {r['bare']:,} a second)")
        if what.endswith("nothing stored"):
            memory = r["bytes_per_event"]
    report.line("memory of a run", f"{memory:.0f} MB per million events")


def own_time(report, folder):
    """Programs that know nothing of lockstep, beside themselves on proc, and beside those that say done."""
    own, slices = ROOT / "tests/bench/own", (2, 50, "-") if TINY else (10, 1500, "-")  # so many that no limit of lines in a virtual second is met
    call("cc", "-O2", "-o", folder / "lines", own / "lines.c", cwd=folder)
    for what, program, polite in (("C", folder / "lines", ECHO), ("Python", f"{sys.executable} {own}/threads.py alone", PYTHON_ECHO)):
        mine, theirs = (bench_sim(folder, "steps", *slices, program, node) for node in (program, polite))
        ratio = mine["ratio"] / theirs["ratio"]
        report.at_least(f"sim, {what} nodes that never say done", ratio, 0.5,
                        f"{ratio:.2f} of those that do ({mine['sim']:,} a second)")
    rows = [("a thread for each request, Python", f"{sys.executable} {own}/threads.py")]
    if shutil.which("go"):
        call("go", "build", "-o", folder / "goroutines", own / "goroutines.go", cwd=folder)
        rows.append(("a goroutine for each request", folder / "goroutines"))
    if shutil.which("node"):
        rows.append(("Node.js", f"{shutil.which('node')} {own}/events.js"))
    for what, program in rows:
        mine, real, polite = (bench_sim(folder, how, *slices, COPY, node)
                              for how, node in (("steps", program), ("proc", program), ("steps", PYTHON_ECHO)))
        report.line(f"sim, {what}", f"{mine['sim']:,} a second: {mine['ratio'] / real['ratio']:.2f} of proc, "
                                    f"{mine['ratio'] / polite['ratio']:.2f} of Python that says done")
    if shutil.which("go"):
        call("go", "build", "-o", folder / "raft", ROOT / "tests/nodes/raft.go", cwd=folder)
        began = time.monotonic()
        call(BUILD / "dlab", "run", "--nodes", 5, "--fabric", "sim", "--", folder / "raft", cwd=folder, input=f"go {1000 if TINY else 60000}\n")
        took = time.monotonic() - began
        report.at_most("a minute of five Rafts in Go, on sim", took, 2, f"{took:.1f} s")


def store(report, folder):
    text = call(TOOLS / "bench_store", EVENTS, ROUNDS, cwd=folder)
    rate, bare, ratio = re.search(r"^store: (\d+) rows/s, bare: (\d+) rows/s, ratio ([\d.]+)", text).groups()
    report.at_least("events stored a second", int(rate), 300000, f"{int(rate):,}")
    report.at_least("events stored, relative to bare inserts", float(ratio), 0.85, f"{ratio} of bare ({int(bare):,} a second)")


def linear(report, folder):
    text = call(TOOLS / "bench_linear", 50 if TINY else 1000, cwd=folder)
    for what, shape, goal in (("linearizability, 10 clients x 1,000, bad", r"10 clients x \d+, bad", 20),
                              ("linearizability, 20 clients x 1,000, good", r"20 clients x \d+, good", 100)):
        plain, mine, ratio = re.search(rf"^{shape} .* straight +([\d.]+) ms.* here +([\d.]+) ms.* ratio (\d+)", text, re.M).groups()
        report.at_least(what, int(ratio), goal, f"{ratio} times a straight search ({mine} of {plain} ms)")


def start(report, folder):
    for what, megabytes in (("start of five C nodes until the last init_ok", 1), ("the same, the harness holds 1 GB", 8 if TINY else 1024)):
        r = bench_sim(folder, "start", SLICES, megabytes, COPY, ECHO)
        report.at_most(what, r["ratio"], 1.5, f"{r['ratio']:.2f} times five bare spawns ({r['sim_ms']} of {r['bare_ms']} ms)")


def boxes(report, folder):
    """A box shows a node its own folder alone: so the programs are copied there."""
    (folder / "run/n1").mkdir(parents=True)
    copy, raft = (shutil.copy(program, folder) for program in (COPY, RAFT))
    r = bench_sim(folder, "box", 10 * SLICES, folder, copy)
    report.line("start and end of a node in a sandbox", f"{r['ratio']:.2f} times one without ({r['box_ms']} of {r['bare_ms']} ms)")
    pairs = []
    for _ in range(TIMES):
        began = time.monotonic()
        call(BUILD / "dlab", "test", "raft", *RAFT_TESTS, "--", raft, cwd=folder, preexec_fn=on_one_core)
        between = time.monotonic()
        call(BUILD / "dlab", "test", "raft", *RAFT_TESTS, "--box", "--", raft, cwd=folder, preexec_fn=on_one_core)
        pairs.append(((time.monotonic() - between) / (between - began), time.monotonic() - between, between - began))
    ratio, boxed, bare = sorted(pairs)[TIMES // 2]
    report.at_most("all tests of raft in sandboxes, C nodes, one core", ratio, 1.1, f"{ratio:.2f} times without ({boxed:.1f} of {bare:.1f} s)")


def grading(report, folder):
    """Each in boxes, one for each core. The node is built already: what a compiler takes is not ours."""
    count = CLASS if FULL else 2
    lab, node = ("echo", ECHO) if TINY else ("raft", RAFT)
    for number in range(count):
        person = folder / f"class/{number}"
        person.mkdir(parents=True)
        shutil.copy(node, person / "raft")
        (person / "dlab.json").write_text(json.dumps({"labs": {lab: {"run": ["./raft"]}}}))
    began = time.monotonic()
    call(BUILD / "dlab", "grade", "class", "--labs", lab, "--seeds", 5, "--storms", 35, "--seed", 1, "--jobs", 2,
         cwd=folder)
    took = (time.monotonic() - began) * CLASS / count
    note = "" if FULL else f", from {count} (BENCH_FULL=1: all)"
    report.line(f"{CLASS} submissions, raft, five seeds, two cores", f"{took / 60:.0f} min{note}")


def idle(report, folder):
    r = bench_sim(folder, "idle", 20 if TINY else 2000, BROADCAST)
    report.line("five idle broadcast nodes", f"{r['virtual_per_real']:,} virtual seconds a second")


def every_test(lab, folder):
    """Named with -t, a storm has exactly as many runs as --seeds says."""
    row, = (row for row in json.loads(call(BUILD / "dlab", "list", "--json", cwd=folder))["labs"] if row["id"] == lab)
    return [word for test in row["tests"] for word in ("-t", test["id"])]


def seeds(report, folder):
    count = SEEDS if FULL else SOME_SEEDS
    for lab, node in (("echo", ECHO), ("broadcast", BROADCAST)):
        tests, began = every_test(lab, folder), time.monotonic()
        call(BUILD / "dlab", "test", lab, *tests, "--seeds", count, "-j", 2, "--", node, cwd=folder)
        took = time.monotonic() - began
        note = "" if FULL else f", from {count} (BENCH_FULL=1: all)"
        report.line(f"1,000 seeds of all tests of {lab}, -j 2", f"{took * SEEDS / count:.0f} s{note}")


def on_one_core():
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})


def consensus(report, folder):
    for language, goal, times, node in (("C", 3, TIMES, [RAFT]), ("Python", 15, 1, PYTHON_RAFT)):
        took = []
        for _ in range(times):
            began = time.monotonic()
            call(BUILD / "dlab", "test", "raft", *RAFT_TESTS, "--", *node, cwd=folder, preexec_fn=on_one_core)
            took.append(time.monotonic() - began)
        seconds = sorted(took)[len(took) // 2]
        report.at_most(f"all tests of raft, one seed, {language} nodes, one core", seconds, goal, f"{seconds:.1f} s")
    count = RAFT_SEEDS if FULL else SOME_RAFT_SEEDS
    tests, began = RAFT_TESTS or every_test("raft", folder), time.monotonic()
    call(BUILD / "dlab", "test", "raft", *tests, "--seeds", count, "-j", 2, "--", RAFT, cwd=folder)
    took = (time.monotonic() - began) * RAFT_SEEDS / count
    report.line(f"{RAFT_SEEDS} seeds of all tests of raft, C, -j 2", f"{took:.0f} s" + ("" if FULL else f", from {count} (BENCH_FULL=1: all)"))


def find_dead(folder, deaths, loss, *sizes):
    text = call(TOOLS / "bench_swim", TOOLS / "node_swim", deaths, loss, *sizes, cwd=folder)
    return [json.loads(line) for line in text.splitlines()]


def swim(report, folder):
    """Beside the formulas of Das, Gupta, Motivala: SWIM (2002)."""
    sizes = (8,) if TINY else (8, 16, 32, 64)
    calm, bad = find_dead(folder, 40 if FULL else 8, 0, *sizes), find_dead(folder, 4 if FULL else 1, 10, *sizes)
    def row(what, numbers, paper=""):
        report.line(f"swim: {what}", "".join(f"{number:>8}" for number in numbers), paper)
    row("nodes", sizes, "the paper")
    row("periods until a dead node is suspected", [r["suspected"] for r in calm], "e / (e - 1) = 1.58")
    row("and from then until all know it", [f"{r['known'] - r['suspected']:.2f}" for r in calm],
        "ln n = " + ", ".join(f"{math.log(n):.1f}" for n in sizes))
    row("periods until it is on no list", [r["missed"] for r in calm])
    row("messages of a node in a period", [r["messages"] for r in calm], "2")
    row("10 % loss: suspicions of live nodes", [r["false_suspicions"] for r in bad])
    row("10 % loss: live nodes declared dead", [r["false_deaths"] for r in bad], "0")
    r, = find_dead(folder, 1, 0, 10 if TINY else 100)
    report.line("swim: 100 nodes in one run", f"{r['events']:,} events, {r['events_a_second']:,} a processor's second")
    report.line("memory of it", f"{r['trace_mb']} MB for the run, {r['harness_mb']} MB in all")


def words_of_text(folder, pages):
    """How often each word stands in it, as the machine's own tools find it: lines for `uniq -c`, in order."""
    script = f"{TOOLS / 'bench_words'} text {pages} 1 | tr ' ' '\\n' | grep . | sort | uniq -c"
    return sorted(line.strip() for line in call("sh", "-c", script, cwd=folder).splitlines())


def count_words(folder, pages, right, fabric, workers, weather, *node):
    """The figures of a job, whose answer must be the right one."""
    out = folder / "words"
    figures = json.loads(call(TOOLS / "bench_words", "count", pages, 1, fabric, workers, weather, out, *node, cwd=folder))
    if sorted(out.read_text().splitlines()) != right:
        sys.exit(f"bench: {workers} workers found other words than sort and uniq")
    return figures


def mapreduce(report, folder):
    """Each worker reads 2 MB/s, as if from a disk. What is no matter of speed is measured on sim."""
    disk, slow = "rate lin-kv > nodes 2MB/s", "; rate lin-kv > n2 1kB/s"
    python = [[sys.executable, ROOT / path] for path in ("solutions/mapreduce/python/mapreduce.py",
              "tests/wrong/mapreduce/no_combiner.py", "tests/wrong/mapreduce/waits_for_the_slow.py")]
    right, seconds = words_of_text(folder, PAGES), {}
    for workers in 1, 2, 4:
        took = count_words(folder, PAGES, right, "proc", workers, disk, MAPREDUCE)
        seconds[workers] = took["seconds"]
        report.line(f"words of 20 MB, as `sort | uniq -c`: {workers} worker{'s' * (workers > 1)}", f"{took['seconds']:.1f} s")
    speed = seconds[1] / seconds[4]
    report.at_least("four workers, relative to one", speed, 2.5, f"{speed:.1f} times as fast")
    pages = PAGES if FULL else SOME_PAGES
    right = right if FULL else words_of_text(folder, pages)
    plain, long = (count_words(folder, pages, right, "sim", 4, disk, *node)["shuffled"] for node in python[:2])
    report.at_most(f"bytes between nodes for {pages // 125} MB, with a combiner", plain / long, 0.33,
                   f"{plain / 1e6:.1f} MB; without: {long / 1e6:.1f} MB")
    right = words_of_text(folder, SOME_PAGES)
    backup, none = (count_words(folder, SOME_PAGES, right, "sim", 4, disk + slow, *node)["seconds"] -
                    count_words(folder, SOME_PAGES, right, "sim", 4, disk, *node)["seconds"] for node in (python[0], python[2]))
    report.at_most("what a slow worker costs, with backup tasks", backup / none, 0.33, f"{backup:.1f} s; without: {none:.1f} s")


def shares(report, folder):
    """How a table is spread and moves, by the measures of the lab's own tests."""
    def play(test, nodes):
        return json.loads(call(TOOLS / "bench_nodes", "shard", test, nodes, SHARD, cwd=folder))
    for nodes in SHARD_NODES:
        even, ring, modulo, moving = (play(test, nodes) for test in ("ring-even", "ring-join", "hash-join", "moving-keys"))
        report.line(f"shard, {nodes} nodes: largest share, beside the mean", f"{even['largest share, beside the mean']:.2f}")
        report.line("  keys that move when the last one joins",
                    f"ring {ring['keys that moved']:.1f} %, modulo {modulo['keys that moved']:.1f} %")
        report.line("  gets and puts answered while it joins and leaves",
                    f"{moving['gets and puts answered']:.0f} %, after {moving['longest wait for a get or a put']:.0f} ms at most")


def screen(folder, *args):
    return json.loads(call(TOOLS / "bench_screen", *args, cwd=folder))


def opening(report, folder):
    """Processor seconds until a screenshot of screen.db is written, for which the whole run is read."""
    def seconds(*command):
        before = cpu_seconds()
        call(*command, cwd=folder)
        return cpu_seconds() - before

    dlab, baseline, still = BUILD / "dlab", baseline_program(folder), ("open", "screen.db", "--still", "-")
    commands = [(dlab, *still), (dlab, *still, "--view", "timeline", "--keys", "v"),
                (dlab, "export", "screen.db", "--as", "plot"), *([(baseline, *still)] if baseline else [])]
    now, plot, svg, *before = map(min, zip(*([seconds(*command) for command in commands] for _ in range(TIMES))))
    for then in before:
        report.at_most(f"reading all of it, against {BASELINE}", now / then, BASELINE_GOAL,
                       f"{now / then:.2f} times ({now:.2f} s, {then:.2f} s)")
    if not baseline:
        report.line(f"reading all of it, against {BASELINE}", "not measured: the commit is not in the git history")
    report.at_most("its plot in the dashboard, in addition", plot - now, 1, f"{plot - now:+.2f} s")
    report.at_most("its plot as SVG", svg, 1, f"{svg:.2f} s, {svg / now:.2f} of reading all")


def dashboard(report, folder):
    r = screen(folder, "stored", *((5000, 5) if TINY else (1000000, 300)))
    report.at_most("dashboard: a run of a million events, first screen", r["first_s"], 0.2, f"{1000 * r['first_s']:.1f} ms")
    report.at_most("the slowest of 600 jumps, any view", r["jump_s"], 0.05, f"{1000 * r['jump_s']:.1f} ms")
    report.at_most("memory of it", r["memory_mb"], 60, f"{r['memory_mb']:.0f} MB")
    opening(report, folder)
    ratio = r["wide_frame_s"] / screen(folder, "stored", *((2000, 5) if TINY else (20000, 300)))["wide_frame_s"]
    report.at_most("a wide frame, against one with 20,000 events", ratio, 3,
                   f"{ratio:.1f} times, {1000 * r['wide_frame_s']:.2f} ms")
    drawn = screen(folder, "pictures", *((5000, 5) if TINY else (1000000, 300)))
    report.at_most("the slowest jump if the nodes draw pictures", drawn["jump_s"], 0.05,
                   f"{1000 * drawn['jump_s']:.1f} ms, {drawn['jump_s'] / r['jump_s']:.1f} times that without")
    report.at_most("memory of it", drawn["memory_mb"], 60, f"{drawn['memory_mb']:.0f} MB")
    typed = screen(folder, "typing", *((5000, 2) if TINY else (1000000, 20)))["slowest_line_s"]
    report.at_most("a typed character, in the slowest of four lines", typed, 0.001,
                   f"{1e6 * typed:.0f} us, {typed / r['wide_frame_s']:.3f} of a wide frame")
    r = screen(folder, "live", 1 if TINY else 10, 20000)
    report.at_most("20,000 events a second, live: events lost", r["events"] - r["seen"], 0, f"{r['events'] - r['seen']} of {r['events']:,}")
    report.at_most("frames a second of it", r["frames_a_second"], 30, f"{r['frames_a_second']:.0f}")
    report.at_most("of one core", r["core"], 0.25, f"{100 * r['core']:.0f} %")


def play_docker(folder, nodes, script, *node):
    """`dlab run` on docker; yields its lines as they come."""
    with subprocess.Popen([BUILD / "dlab", "run", "-n", str(nodes), "--fabric", "docker", "--latency", "0", "--", *map(str, node)], cwd=folder,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          env={**os.environ, "COLUMNS": "400"}) as run:
        run.stdin.write(script)
        run.stdin.close()
        yield from run.stdout


def first_word(folder):
    """From `docker run` to the first byte of what it runs."""
    began = time.monotonic()
    with subprocess.Popen(["docker", "run", "--rm", "--network", "none", "--entrypoint", "echo", IMAGE, "up"], cwd=folder,
                          stdout=subprocess.PIPE, text=True) as run:
        run.stdout.read(1)
        took = time.monotonic() - began
    return took


def cluster_up(folder, nodes):
    began, left, took = time.monotonic(), nodes, 0
    for line in play_docker(folder, nodes, "quit\n", ECHO):
        left -= "init_ok" in line
        took = took or (time.monotonic() - began if left == 0 else 0)
    return took


def fault_ms(folder):
    marks = []
    script = "n1 echo echo=a\n" + "cut n1 > n2\nheal\n" * FAULTS + "n1 echo echo=b\nquit\n"
    for line in play_docker(folder, 3, script, ECHO):
        if "echo_ok" in line:
            marks.append(time.monotonic())
    return 1000 * (marks[-1] - marks[0]) / (2 * FAULTS)


def bare_udp(folder):
    """Messages per second between two plain containers. A node's own container has no network."""
    name = f"dlab-bench-{os.getpid()}"
    python = ["--rm", "--network", name, "--entrypoint", "python3", IMAGE, "-c", (ROOT / "tests/bench/bare_udp.py").read_text()]
    call("docker", "network", "create", "--internal", name, cwd=folder)
    try:
        call("docker", "run", "--detach", "--name", name, *python, cwd=folder)
        return float(call("docker", "run", *python, name, PINGS, cwd=folder))
    finally:
        for words in (["rm", "--force"], ["network", "rm"]):
            subprocess.run(["docker", *words, name], stdout=subprocess.DEVNULL, check=False)


def containers(report, folder):
    image = subprocess.run(["docker", "image", "inspect", IMAGE], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=False) \
        if shutil.which("docker") else None
    if not image or image.returncode != 0:
        report.line("the docker fabric", "not measured: no Docker engine, or no image (make image)")
        return
    os.chmod(folder, 0o755)
    pairs = [(first_word(folder), cluster_up(folder, 5)) for _ in range(CLUSTERS)]
    bare, up = (sorted(column)[CLUSTERS // 2] for column in zip(*pairs))
    report.at_most("five pods up, relative to one `docker run`", up / bare, 2.5, f"{up / bare:.2f} times ({1000 * up:.0f} of {1000 * bare:.0f} ms)")
    ms = fault_ms(folder)
    report.at_most("a cut or a heal is in force after", ms, 50, f"{ms:.0f} ms")
    said = "".join(play_docker(folder, 2, f"n1 go count={PINGS}\nquit\n", "python3", ROOT / "tests/bench/pingpong.py"))
    pods, plain = float(re.search(r"pods=([\d.]+)", said).group(1)), bare_udp(folder)
    report.line("messages a second between two pods", f"{pods:,.0f}, {pods / plain:.2f} of bare UDP ({plain:,.0f})")


def all_parts():
    """Each part's function by its name, and the names of those that run if none is named."""
    parts = {part.__name__: part for part in (steps, own_time, store, linear, start, boxes, grading, idle, consensus, swim, shares,
                                              seeds, mapreduce, dashboard, containers)}
    usual = list(parts)
    for path in sorted((ROOT / "tests/bench").glob("part_*.py")):
        name, module = path.stem.removeprefix("part_"), importlib.import_module(path.stem)
        parts[name] = module.run
        if not getattr(module, "BY_NAME", False):
            usual.append(name)
    return parts, usual


def main():
    report = Report()
    print(f"load of this machine: {os.getloadavg()[0]:.1f} on {os.cpu_count()} processors")
    parts, usual = all_parts()
    if set(sys.argv[1:]) - parts.keys():
        sys.exit(f"bench: the parts are {', '.join(parts)}")
    for name in sys.argv[1:] or usual:
        with tempfile.TemporaryDirectory(prefix="dlab-bench-") as folder:
            parts[name](report, pathlib.Path(folder))
    print(f"{report.met} goals met, {report.missed} missed")
    if TINY:  # as a test: a part that fails has raised an exception
        print(f"BENCH_TINY is set, so these figures mean nothing.\n{len(sys.argv[1:] or usual)} passed, 0 failed")


if __name__ == "__main__":
    main()
