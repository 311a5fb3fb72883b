#!/usr/bin/env python3
"""The docker fabric with real containers: its contract, the labs, its errors, what it leaves behind, hostile nodes.

Without an engine all is skipped, with the reason. Checks that mostly wait, measure nothing and change nothing of the engine
run side by side, the others alone. It runs one check of each kind, or all with DLAB_SOAK=1. usage: run.py [PART OF A NAME]
"""
import concurrent.futures
import contextlib
import fnmatch
import functools
import json
import os
import pathlib
import re
import select
import shutil
import signal
import socket
import sqlite3
import subprocess
import sys
import tempfile
import threading
import time
from unittest import SkipTest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "hostile"))
from grading import builds_by, hand_in
from engine import (AGENT_IMAGE, BASE, Engine, SmallEngine, build_agent_image, call, choose, docker, left, need,
                    skip_all, soak, without_agent_image)
from harness import BUILD, DLAB, ROOT, tally
from lab import build_image as build_lab_image
from trace_truth import untruths_below

HOSTILE = ROOT / "tests" / "docker" / "hostile.py"
ENV = {**os.environ, "PYTHONPATH": str(ROOT / "core/sdk/python"), "DLAB_HOME": str(ROOT)}
CHECKS = []
SWEPT_LIMIT_S = 10
SIDE_BY_SIDE = 3
HERE = threading.local()  # .folder: the check's own


def check(function, phase="parallel"):
    CHECKS.append((function.__name__.replace("_", " "), function, phase))
    return function


def check_timed(function):
    """Measures delays, so it needs an idle machine."""
    return check(function, "timed")


def check_alone(function):
    """Changes the engine's state, so no other cluster may run."""
    return check(function, "alone")


def dlab(*words, limit=400, env=None, **more):
    return call(DLAB, *words, limit=limit, env={**ENV, **(env or {})}, **{"cwd": HERE.folder, **more})


def solution(lab):
    return ["--", "python3", next((ROOT / "solutions" / lab / "python").glob("*.py"))]


def test_lab(lab, *tests, node=None):
    """Each of these tests of a lab; none: all."""
    for test in tests or [None]:
        done = dlab("test", lab, *(["-t", test] if test else []), "--fabric", "docker", *(["--", node] if node else solution(lab)))
        need(done.returncode == 0, lab, test, done.stdout[-3000:])


def wrong(lab, name, test, sentence):
    done = dlab("test", lab, "-t", test, "--fabric", "docker", "--", "python3", ROOT / "tests/wrong" / lab / f"{name}.py")
    need(done.returncode == 1 and re.search(sentence, done.stdout), name, done.stdout[-2000:])


def contract(folder, env, name):
    done = call(BUILD / "tests" / "test_contract", "docker", f"docker: {name}", limit=200, env={**ENV, **(env or {})}, cwd=folder)
    need(done.returncode == 0 and "1 test(s) run" in done.stdout, done.stdout[-3000:])


# --- the fabric ---

def contracts(*patterns, env=None):
    """The matching cases of the contract, each on its own cluster. Those with tight time limits run one at a time."""
    names = re.findall(r"X\((test_\w+)\)", (ROOT / "tests/unit/test_contract.c").read_text())
    need(all(fnmatch.filter(names, pattern) for pattern in patterns), patterns, names)
    names = [name for name in names if any(fnmatch.fnmatch(name, pattern) for pattern in patterns)]
    strict = [name for name in names if re.search("latency|rate|timers|time_stops", name)]
    run = functools.partial(contract, HERE.folder, env)
    for name in strict:
        run(name)
    with concurrent.futures.ThreadPoolExecutor(SIDE_BY_SIDE) as pool:
        list(pool.map(run, [name for name in names if name not in strict]))


@check_timed
def the_contract():
    contracts("*")


@check_timed
def the_contract_when_agents_shape():
    """On a kernel without netem, the_contract has already covered the agents' delays."""
    delays = ("*latency*", "*doubled*", "*overtaken*")
    covered = "delay: agent" in dlab("doctor").stdout
    contracts("*cut*", "*loss*", "*rate*", "*heal*", *(soak(*delays) if covered else delays), env={"DLAB_SHAPING": "agent"})


@check_timed
def the_second_choices():
    """iptables where nftables is missing, htb where netem is: taken, said, and as good."""
    use = {"DLAB_SHAPING": "iptables,htb"}
    said = play("n1 echo echo=x\n", more=use).stdout
    if "partitions: iptables" not in said:
        raise SkipTest("the kernel has no ip_tables, or the image no iptables-legacy-restore")
    need("loss: iptables" in said and "iptables-legacy-restore --noflush" in said, said)
    need("rate limits: htb" in said, said)
    contracts("*cut*", "*loss*", "*rate*", "*heal*", env=use)
    hostile_network(use)


@check
def the_kernel_cuts_where_it_can():
    """A fallback that nobody asked for would be hidden by the agents' good work."""
    seen = dlab("doctor").stdout
    if "partitions: nftables" not in seen:
        raise SkipTest("the kernel has no nftables")
    said = play("n1 echo echo=x\n").stdout
    need("partitions: nftables" in said, said)


@check
def raft_kv_passes():
    test_lab("raft-kv", "read-partition", *soak("read-crash", "snap-sessions"))


@check
def the_advertised_commands():
    done = call(sys.executable, ROOT / "tests/docker/advertised.py", limit=1800)
    need(done.returncode == 0, done.stdout[-8000:])


@check
def a_virtual_environment():
    """Its packages are there while it is active. Otherwise the verdict says what differs."""
    folder = pathlib.Path(HERE.folder)
    need(call(sys.executable, "-m", "venv", "--without-pip", folder / "env").returncode == 0)
    (next(folder.glob("env/lib/*/site-packages")) / "installed.py").touch()
    (folder / "work").mkdir()
    (folder / "work/node.py").write_text("import installed\n" + solution("echo")[-1].read_text())
    test = functools.partial(dlab, "test", "echo/one", "--fabric", "docker", "--", cwd=folder / "work")
    done = test("python", "node.py", env={"PATH": f"{folder}/env/bin:{ENV['PATH']}"})
    need(done.returncode == 0, done.stdout)
    done = test("python3", "node.py")
    need(done.returncode == 1 and "--image" in done.stdout, done.stdout)


@check
def broadcast_passes():
    test_lab("broadcast", "loss", *soak("five-nodes"))


@check
def a_wrong_broadcast_fails():
    wrong("broadcast", "fire_and_forget", "loss", "every value reaches every node")


@check
def the_manuals_example():
    done = call(sys.executable, ROOT / "tests/labs/check-tutorial.py", ROOT / "stages/manual/docker.md", limit=300)
    need(done.returncode == 0, done.stdout)


@check
def exactly_once_passes():
    test_lab("exactly-once", "crash", *soak("calm", "loss"))


@check
def echo_passes():
    test_lab("echo")


@check
def clocks_and_order_pass():
    """Lamport's queue wants links that keep their order."""
    test_lab("lamport", "use-two", *soak("use-five"))
    test_lab("vector", "use-two")
    test_lab("chat", "total-loss")


@check
def copies_and_shares_pass():
    test_lab("shard", "ring-join")
    test_lab("quorum", "handoff-down", *soak("enough-two"))


@check
def crashes_and_silence_pass():
    test_lab("two-phase-commit", "votes-loss")
    test_lab("swim", "suspect-pause", *soak("indirect-cut"))


@check
def much_work_and_many_votes_pass():
    test_lab("mapreduce", "crash-map", *soak("many-count"))
    for test in soak("phases-many"):
        test_lab("pbft", test)


@check
def byzantine_replicas_are_tolerated():
    """Between them, these tests withhold, delay, repeat and alter messages. lab.py runs traitor-two-faced."""
    test_lab("pbft", "view-mute", "view-carried", *soak("view-invented", "traitor-backup", "traitor-unsigned", "traitor-four", "traitor-seven"))


# --- raw sockets: the clients stand in a pod of their own ---

@check
def sockets_in_python_passes():
    test_lab("sockets")


@check
def sockets_in_c_passes():
    """Linked statically, as one would build it for any image."""
    node = pathlib.Path(HERE.folder, "node")
    made = call("cc", "-static", "-O2", "-o", node, *(ROOT / "solutions/sockets/c").glob("*.c"))
    need(made.returncode == 0, made.stdout)
    test_lab("sockets", *(soak(None) or ["restart"]), node=node)


@check
def a_missing_library_gets_advice():
    """The image has neither a library of this folder nor a version of one that it does have."""
    folder = pathlib.Path(HERE.folder)
    (folder / "library.c").write_text("int added(void) { return 0; }")
    (folder / "main.c").write_text("int added(void); int main(void) { return added(); }")
    (folder / "versions").write_text("FUTURE_1 { global: added; };")
    for name, error in (("libabsent.so.1", "error while loading"), ("libz.so.1", "FUTURE_1' not found")):
        for command in (["-shared", f"-Wl,-soname,{name},--version-script=versions", "library.c", "-o", "library.so"],
                        ["main.c", "library.so", "-o", "node"]):
            need(call("cc", *command, cwd=folder).returncode == 0, command)
        done = dlab("test", "echo", "-t", "one", "--fabric", "docker", "--", folder / "node")
        text = " ".join(done.stdout.split())
        need(done.returncode == 1 and error in text and "Link it statically" in text, done.stdout[-3000:])


@check
def wrong_servers_fail():
    wrong("sockets", "echoes_pieces", "byte-by-byte", "no reply until the client sends the newline")
    wrong("sockets", "one_client_at_a_time", "many-clients", "no client blocks another")
    wrong("sockets", "dies_of_sigpipe", "reset", "the server survives a connection reset")
    wrong("sockets", "leaks_in_a_child", "no-leaks", "the server has [0-9]+ open files")
    wrong("sockets", "no_reuseaddr", "restart", "the server can restart on the same port")
    wrong("sockets", "ignores_sigterm", "sigterm", "still running 5 s after SIGTERM")
    wrong("sockets", "sigterm_status_1", "sigterm", "the server exits cleanly on SIGTERM")


@check_timed
def a_case_study_plays():
    """PostgreSQL also needs a name for its user."""
    done = dlab("demo", "postgresql", "--fabric", "docker", "--plain", limit=900)
    need(done.returncode == 0 and "The end." in done.stdout, done.stdout[-2000:])


@check
def the_clients_come_over_the_network():
    """From an address of the run's network that is no node's; and the kernel has been told of long cuts."""
    pathlib.Path(HERE.folder, "tell.py").write_text(TELLER)
    done = dlab("test", "sockets", "-t", "sigterm", "--fabric", "docker", "--", "python3", f"{HERE.folder}/tell.py",
                ROOT / "solutions/sockets/python/sockets.py")
    seen = re.findall(r"peer (10\.199\.\d+\.\d+) me (10\.199\.\d+\.\d+) retries (\d+) rto (\S+)", logs(HERE.folder))
    need(done.returncode == 0, done.stdout)
    need(seen and seen[-1][0] != seen[-1][1] and seen[-1][0].rsplit(".", 1)[0] == seen[-1][1].rsplit(".", 1)[0], seen)
    need(seen[-1][2] == "120" and seen[-1][3] in ("1000", "none"), seen)


def connection_endings(script):
    """What idle_connection.py logs, as "n1 opener EOF"."""
    done = dlab("run", "--sockets", "-n", "3", "--fabric", "docker", "--store", "run.db", "--", "python3",
                ROOT / "tests/nodes/idle_connection.py", said=script.replace("; ", "\n") + "\n")
    if "CONFIG_INET_DIAG_DESTROY" in done.stdout:
        raise SkipTest("the kernel cannot abort connections")
    need(done.returncode == 0, done.stdout)
    trace = dlab("replay", "--raw", "run.db").stdout
    return sorted(" ".join(found) for found in re.findall(r"(n\d)\b.* (\w+) ended with (\w+)", trace))


@check
def connections_are_reset():
    endings = connection_endings("n1 open n2; n1 open n3; n2 await 1 0; n3 await 1 0; reset n1 > n2; n1 await 0 1; "
                                 "n2 await 0 1")
    need(endings == ["n1 opener ECONNABORTED", "n2 acceptor ECONNRESET"], endings)


@check
def a_silent_kill_leaves_connections_half_open():
    script = "n1 open n2; n3 open n2; n2 await 2 0; kill n2 silently; start n2; go 3s; n1 write 1; n1 await 0 1"
    endings = connection_endings(script)
    need(endings == ["n1 opener ECONNRESET"], endings)


LATE_WRITER = """
import os, socket
own = socket.create_server(("", int(os.environ["DLAB_LISTEN"].rsplit(":", 1)[1])))
link = None
while True:
    with own.accept()[0] as client:
        order = client.recv(100).strip()
        if order == b"listen":
            listener = socket.create_server(("", 7000))
        elif order == b"connect":
            link = socket.create_connection((os.environ["DLAB_HOST_n2"], 7000))
        elif order == b"write":
            link.sendall(b"the late write")
            link.close()
        elif order == b"read":
            client.sendall(b"got " + listener.accept()[0].recv(100))
        if order:
            client.sendall(b"\\n")
"""


@check
def a_closed_connection_goes_on_retransmitting():
    """The partition must outlast the 2 s after which the kernel would give up."""
    pathlib.Path(HERE.folder, "late.py").write_text(LATE_WRITER)
    done = dlab("run", "--sockets", "-n", "2", "--fabric", "docker", "--", "python3", f"{HERE.folder}/late.py",
                said="n2 listen\nn1 connect\ncut n1 | n2\nn1 write\ngo 4s\nheal\nn2 read\n")
    need("got the late write" in done.stdout, done.stdout)


@check
def a_demo_stops_if_the_kernel_lacks_its_fault():
    """No kernel has `late` for sockets."""
    pathlib.Path(HERE.folder, "a.scenario").write_text("scenario: 1\nlab: sockets\nsockets: yes\n"
                                                       "caption: The first words\nlate n1 > n2 1s\ngo 10ms\n")
    done = dlab("demo", "a.scenario", "--fabric", "docker", "--plain")
    need(done.returncode == 3 and "--fabric sim" in done.stdout and "first words" not in done.stdout, done.stdout)


TELLER = """
import sys, socket
def read(name):
    try:
        return open("/proc/sys/net/ipv4/" + name).read().strip()
    except OSError:
        return "none"
accept = socket.socket.accept
def tell(self):
    s, who = accept(self)
    print("peer", who[0], "me", s.getsockname()[0], "retries", read("tcp_retries2"), "rto", read("tcp_rto_max_ms"), file=sys.stderr, flush=True)
    return s, who
socket.socket.accept = tell
exec(open(sys.argv[1]).read())
"""


@check_timed
def a_scene_in_front_of_a_class():
    done = call("bash", ROOT / "tests/cli/scene.sh", BUILD, "docker", limit=200)
    need(done.returncode == 0 and re.search(r"^[1-9]\d* passed, 0 failed$", done.stdout, re.M), done.stdout[-4000:])


@check_timed
def a_demo_leaves_its_script():
    done = call(sys.executable, ROOT / "tests/docker/live_demo.py", limit=400)
    need(done.returncode == 0, done.stdout[-8000:])


@check_timed
def containers_are_served_over_http():
    done = call(sys.executable, ROOT / "tests/labs/served.py", "-f", "docker", "raft-kv", "kafka", limit=400)
    need(done.returncode == 0, done.stdout[-8000:])


@check
def the_benchmark_runs():
    """The other benchmarks run in a suite of their own, which has no engine."""
    done = call(sys.executable, ROOT / "tests/bench/run.py", "containers", "docker", limit=200,
                env={**ENV, "BENCH_TINY": "1", "BUILD": str(BUILD)})
    need(done.returncode == 0 and "of bare UDP" in done.stdout and "against its tests" in done.stdout, done.stdout[-3000:])


@check
def an_image_of_the_learners():
    docker("tag", "debian:bookworm-slim", "dlab-test-image:1")
    try:
        done = dlab("test", "echo", "-t", "one", "--fabric", "docker", "--image", "dlab-test-image:1", *solution("echo"))
        if "cannot start python3" in done.stdout:
            raise SkipTest("the base image has no Python")
        need(done.returncode == 0, done.stdout)
    finally:
        docker("rmi", "dlab-test-image:1")


@check_alone
def an_agents_image_from_another_base():
    """For machines that cannot pull. Two runs need the image concurrently, and only one of them builds it."""
    need(docker("build", "-q", "-t", "dlab-test-base:1", "-", said=f"FROM {BASE}\nLABEL base=other\n").returncode == 0)
    folder = HERE.folder
    def run(_):
        HERE.folder = folder
        return try_echo(env={"DLAB_BASE_IMAGE": "dlab-test-base:1"})
    try:
        with without_agent_image():
            need("has not been built yet" in dlab("doctor").stdout)
            refused(try_echo(env={"DLAB_BASE_IMAGE": "Not&a=name"}), "cannot build the Docker image .*DLAB_BASE_IMAGE")
            with concurrent.futures.ThreadPoolExecutor() as pool:
                runs = list(pool.map(run, range(2)))
            need([r.returncode for r in runs] == [0, 0] and sum("building the Docker image" in r.stdout for r in runs) == 1, runs)
            need('"base": "other"' in docker("inspect", AGENT_IMAGE).stdout)
            need(build_agent_image("BASE=dlab-test-base:1") and '"base": "other"' in docker("inspect", AGENT_IMAGE).stdout)
    finally:
        docker("rmi", "dlab-test-base:1")


@check
def strangers_are_graded():
    """In containers: one that works, one whose build wants to lead our files elsewhere, one that does not build."""
    for name in ("honest", "builds", "breaks"):
        hand_in(pathlib.Path(HERE.folder, "class"), name, "")
    builds_by(pathlib.Path(HERE.folder, "class/builds"), "cd echo && mv echo.py it && mv it echo.py; rm -rf ../.dlab; ln -s /etc ../.dlab")
    builds_by(pathlib.Path(HERE.folder, "class/breaks"), "echo no such thing; exit 1")
    done = dlab("grade", "class", "--labs", "echo", "--seeds", "1", "--box", "docker", "-j", "3")
    need(done.returncode == 0 and re.findall(r"(\w+) +(\d+) of 100", done.stdout) and
         dict(re.findall(r"(\w+) +(\d+) of 100", done.stdout)) == {"honest": "100", "builds": "100", "breaks": "0"}, done.stdout)
    page = pathlib.Path(HERE.folder, "grades/students/honest/index.html").read_text()
    need("a pass proves less" in done.stdout and "a pass proves less" in page, done.stdout, page)


@check
def two_runs_at_once():
    with contextlib.ExitStack() as stack:
        runs = []
        for _ in range(2):
            folder = stack.enter_context(tempfile.TemporaryDirectory())
            os.chmod(folder, 0o755)
            runs.append(subprocess.Popen([DLAB, "test", "echo", "-t", "one", "--fabric", "docker", *map(str, solution("echo"))], cwd=folder, env=ENV,
                                         stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        for run in runs:
            out, _ = run.communicate(timeout=200)
            need(run.returncode == 0, out)


# --- what goes wrong in the world: one sentence, status 3, nothing left ---

def refused(done, sentence):
    need(done.returncode == 3, "status", done.returncode, done.stdout)
    need(re.search(sentence, done.stdout), "no", repr(sentence), "in", done.stdout)
    need(left(done.pid) == [0, 0, 0], "left behind:", left(done.pid))


def try_echo(*words, env=None, **more):
    return dlab("test", "echo", "-t", "one", "--fabric", "docker", *words, *solution("echo"), env=env, **more)


@check
def no_engine():
    refused(try_echo(env={"DOCKER_HOST": "unix:///nowhere/docker.sock"}), "there is no Docker engine at /nowhere/docker.sock")


@check
def an_engine_far_away():
    with socket.create_server(("127.0.0.1", 0)) as server:
        refused(try_echo(env={"DOCKER_HOST": f"tcp://127.0.0.1:{server.getsockname()[1]}"}), "dlab needs a local Docker engine")


@check
def no_permission():
    if os.geteuid() != 0 or not shutil.which("setpriv"):
        raise SkipTest("only root can become another user, by setpriv")
    if os.access("/var/run/docker.sock", os.F_OK) and os.stat("/var/run/docker.sock").st_mode & 0o006:
        raise SkipTest("all users can access this engine")
    os.chmod(HERE.folder, 0o777)
    done = call("setpriv", "--reuid=65532", "--regid=65532", "--clear-groups", DLAB, "test", "echo", "-t", "one", "--fabric", "docker",
                *solution("echo"), env={**ENV, "HOME": "/nonexistent"}, cwd=HERE.folder)
    if "dlab: " in done.stdout and "Permission denied" in done.stdout and "Docker" not in done.stdout:
        raise SkipTest("another user cannot reach this folder")
    refused(done, "you do not have permission to use the Docker engine at .*usermod -aG docker")


@check
def no_image():
    refused(try_echo("--image", "dlab-no-such-image:1"), "the Docker image dlab-no-such-image:1 was not found")


@check_alone
def an_image_of_another_dlab():
    """One that an older dlab built: its agents may say other things, and what they leave unsaid would count as lost."""
    built = docker("build", "-q", "-t", AGENT_IMAGE, "-", said=f"FROM {AGENT_IMAGE}\nLABEL org.dlab.agent=0\n")
    need(built.returncode == 0, built.stdout)
    need("is from a different build of dlab" in dlab("doctor").stdout)
    done = try_echo()
    docker("rmi", built.stdout.split()[-1])
    need(done.returncode == 0 and "building the Docker image" in done.stdout, done.stdout)


@check
def a_workspace_under_var():
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
        os.chmod(folder, 0o755)
        shutil.copy(solution("echo")[-1], f"{folder}/node.py")
        done = dlab("test", "echo", "-t", "one", "--fabric", "docker", "--", "python3", "node.py", cwd=folder)
    need(done.returncode == 0, done.stdout)


@check_alone
def a_stuck_network_only_warns():
    """A user's container is still attached to the network of a killed run."""
    run = start_run()
    wait_up(run)
    visitor = docker("run", "-d", "--network", network_of(run.pid), BASE, "sleep", "600")
    os.kill(guard_of(run.pid), signal.SIGKILL)
    run.kill()
    run.wait()
    need(visitor.returncode == 0, visitor.stdout)
    try:
        done = try_echo()
        need(done.returncode == 0 and done.stdout.count("warning: cannot remove") == 1, done.stdout)
        wait_left(run.pid, [0, 1, 0], SWEPT_LIMIT_S)
    finally:
        docker("rm", "-f", visitor.stdout.split()[-1])
    need("1 network" in dlab("clean").stdout)


def network_of(pid):
    return docker("network", "ls", "-q", "--filter", f"name=dlab-{pid}-").stdout.strip()


def gateway_of(run):
    """Waits for the cluster, and returns the host's address on its network."""
    run.stdin.write("n1 echo echo=up\n")
    run.stdin.flush()
    wait_up(run)
    return re.search(r'"Subnet": "([\d.]+)\.0/24"', docker("network", "inspect", network_of(run.pid)).stdout)[1] + ".1"


@check
def a_folder_of_the_system():
    done = dlab("test", "echo", "-t", "one", "--fabric", "docker", *solution("echo"), cwd="/usr")
    with contextlib.suppress(OSError):
        shutil.rmtree("/usr/.dlab")
    refused(done, "cannot mount the system folder /usr")


@check_alone
def no_address_is_free():
    """Another network that overlaps all ranges that dlab tries."""
    made = docker("network", "create", "--subnet", "10.199.0.0/16", "dlab-test-wide")
    need(made.returncode == 0, made.stdout)
    try:
        refused(try_echo(), "every subnet from 10.199.0.0/24 to 10.199.255.0/24 is in use")
    finally:
        docker("network", "rm", "dlab-test-wide")


@check_alone
def some_addresses_are_taken():
    made = docker("network", "create", "--subnet", "10.199.0.0/17", "dlab-test-half")
    need(made.returncode == 0, made.stdout)
    try:
        need(try_echo().returncode == 0)
    finally:
        docker("network", "rm", "dlab-test-half")


FULL_BUT = (0, 40 << 10, 80 << 10, 160 << 10)


@check_alone
def a_full_disk():
    """A second engine, whose disk is full, or all but full, when a cluster is to be made: it ends here and there. (The image is no
    true one: where there is room enough, its program is not found.)"""
    with tempfile.TemporaryDirectory(prefix="dlab-small-") as folder:
        engine = SmallEngine(folder, 64)
        try:
            if engine.missing:
                raise SkipTest(engine.missing)
            label = (BUILD / "docker/Dockerfile").read_text().splitlines()[-1]
            made = call("sh", "-c", f"tar -C {BUILD}/docker -c dlab-agent | docker -H {engine.host} import -c '{label}' - {AGENT_IMAGE}")
            need(made.returncode == 0, made.stdout)
            ended_at = set()
            for room in FULL_BUT:
                ballast = engine.fill(room)
                done = try_echo(env={"DOCKER_HOST": engine.host})
                need(done.returncode == 3, "with", room, "bytes: status", done.returncode, done.stdout)
                said = re.findall("^ *error +(.*)$", done.stdout, re.M)
                need(len(said) == 1, "with", room, "bytes:", done.stdout)
                ended_at.update(re.findall("(.*): the disk of the Docker engine at .*engine.sock is full: ", said[0]))
                need(left(done.pid, engine.host) == [0, 0, 0], "left behind:", left(done.pid, engine.host))
                ballast.unlink()
            need("cannot create a network" in ended_at and len(ended_at) > 1, "it was told that the disk is full of", ended_at)
        finally:
            engine.stop()


class Relay:
    """An engine that can stop: passes bytes between a socket of its own and the real one."""

    def __init__(self, folder, inspect=lambda data: None):
        self.inspect = inspect
        self.path, self.pairs = f"{folder}/engine.sock", []
        self.listener = socket.socket(socket.AF_UNIX)
        self.listener.bind(self.path)
        self.listener.listen(64)
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        with contextlib.suppress(OSError):
            while True:
                near, _ = self.listener.accept()
                far = socket.socket(socket.AF_UNIX)
                far.connect("/var/run/docker.sock")
                self.pairs += [near, far]
                for a, b in ((near, far), (far, near)):
                    threading.Thread(target=self.pump, args=(a, b), daemon=True).start()

    def pump(self, a, b):
        with contextlib.suppress(OSError):
            while data := a.recv(65536):
                self.inspect(data)
                b.sendall(data)
            b.shutdown(socket.SHUT_WR)

    def stop(self):
        self.listener.close()
        os.unlink(self.path)
        for s in self.pairs:
            with contextlib.suppress(OSError):
                s.shutdown(socket.SHUT_RDWR)


@check
def an_engine_that_stops():
    with tempfile.TemporaryDirectory() as folder:
        relay = Relay(folder)
        run = start_run({"DOCKER_HOST": f"unix://{relay.path}"})
        wait_up(run)
        relay.stop()
        out, _ = run.communicate(timeout=60)
        need(run.returncode == 3, run.returncode, out)
        need("Docker engine" in out, out)
    dlab("clean")
    gone(run.pid)


@check
def a_slow_restart_is_not_the_nodes_fault():
    """It takes longer than a node may take to answer init."""
    verbs = []

    def delay_restart(data):
        for verb in re.findall(rb"^POST \S+/(kill|start) ", data):
            verbs.append(verb)
            if verbs[-2:] == [b"kill", b"start"]:
                time.sleep(13)

    echo_lab("nodes: 2\nrate: 20\nduration: 1s\nfaults: 500ms kill n1")
    relay = Relay(HERE.folder, delay_restart)
    done = dlab("test", "mine", "--fabric", "docker", *solution("echo"), env={"DOCKER_HOST": f"unix://{relay.path}"})
    relay.stop()
    need(done.returncode == 0 and b"kill" in verbs, done.stdout)


# --- nothing is left behind ---

def start_run(env=None):
    run = subprocess.Popen([DLAB, "run", "-n", "3", "--fabric", "docker", "--", "python3", HOSTILE], env={**ENV, **(env or {})},
                           stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, cwd=HERE.folder)
    run.stdin.write("n1 echo echo=up\n")
    run.stdin.flush()
    return run


def wait_up(run):
    for line in run.stdout:
        if "echo_ok" in line:
            return
    raise AssertionError("the cluster did not come up")


def wait_left(pid, wanted, limit):
    """Until that is what there is of a dlab: looked at whenever the engine tells that something has changed."""
    end = time.monotonic() + limit
    with subprocess.Popen(["docker", "events", "--since", str(int(time.time()))], stdout=subprocess.PIPE) as events:
        try:
            while left(pid) != wanted:
                told = select.select([events.stdout], [], [], max(0, end - time.monotonic()))[0]
                need(told and os.read(events.stdout.fileno(), 65536), "after", limit, "s there are", left(pid), "containers, networks, volumes")
        finally:
            events.kill()


def gone(pid):
    wait_left(pid, [0, 0, 0], SWEPT_LIMIT_S)


@check
def a_killed_harness_leaves_nothing():
    run = start_run()
    wait_up(run)
    need(left(run.pid) == [6, 1, 3], left(run.pid))
    run.kill()
    run.wait()
    gone(run.pid)


@check
def a_killed_harness_of_raw_sockets_leaves_nothing():
    """Nor the folder of the socket through which the clients' pod passes its own."""
    scratch = tempfile.mkdtemp(dir=HERE.folder)
    run = subprocess.Popen([DLAB, "test", "sockets", "-t", "no-leaks", "--fabric", "docker", *map(str, solution("sockets"))], cwd=HERE.folder,
                           env={**ENV, "TMPDIR": scratch}, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    wait_left(run.pid, [3, 1, 2], 60)
    guard = os.pidfd_open(guard_of(run.pid))
    need(list(pathlib.Path(scratch).glob("*/clients/harness.sock")), "there is no socket in", list(pathlib.Path(scratch).rglob("*")))
    run.kill()
    run.wait()
    gone(run.pid)
    need(select.select([guard], [], [], SWEPT_LIMIT_S)[0], "the guard lives on")
    os.close(guard)
    need(not list(pathlib.Path(scratch).iterdir()), "left in the folder:", list(pathlib.Path(scratch).rglob("*")))


def guard_below(pid):
    """Of a process or its workers; 0: there is none."""
    for child in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
        is_guard = pathlib.Path(f"/proc/{child}/comm").read_text().strip() == "lab-guard"
        found = int(child) if is_guard else guard_below(child)
        if found:
            return found
    return 0


def guard_of(pid):
    found = guard_below(pid)
    need(found, "there is no guard")
    return found


@check_alone
def a_killed_guard_is_swept_up_after():
    for sweep in ("clean", "test"):
        run = start_run()
        wait_up(run)
        os.kill(guard_of(run.pid), signal.SIGKILL)
        run.kill()
        run.wait()
        need(left(run.pid) != [0, 0, 0])
        if sweep == "clean":
            need("container" in dlab("clean").stdout)
        else:
            need(try_echo().returncode == 0)
        gone(run.pid)


@check
def clean_leaves_living_runs_alone():
    run = start_run()
    wait_up(run)
    dlab("clean")
    need(left(run.pid) == [6, 1, 3], left(run.pid))
    out, _ = run.communicate("n2 echo echo=still\nquit\n", timeout=60)
    need("still" in out and run.returncode == 0, out)
    gone(run.pid)


@check
def ctrl_c_leaves_nothing():
    run = start_run()
    wait_up(run)
    run.send_signal(signal.SIGINT)
    run.communicate(timeout=60)
    gone(run.pid)


# --- containers that serve several tests ---

def own_lab(text, **files):
    folder = pathlib.Path(HERE.folder, "labs/mine")
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "lab.txt").write_text(f"lab: 1\nname: mine\n{text}")
    for name, source in files.items():
        (folder / f"{name}.py").write_text(source)


def echo_lab(*tests):
    own_lab("part: one\nworkload: echo\nsettle: 100ms\n" + "".join(
        f"test: t{i}\npoints: {100 // len(tests)}\n{test}\n" for i, test in enumerate(tests)))


def starts_after_leaving(kind):
    """For each test, what its nodes found when they started (leaves_state.py)."""
    done = dlab("test", "mine", "--fabric", "docker", "--json", "report.json", "--", "python3",
                ROOT / "tests/docker/leaves_state.py", kind, solution("echo")[-1])
    need(done.returncode == 0 and left(done.pid) == [0, 0, 0], kind, done.stdout)
    tests = json.loads(pathlib.Path(HERE.folder, "report.json").read_text())["tests"]
    starts = [[json.loads(text) for text in re.findall("started with (.*)", events_in(test["runs"][0]["file"]))]
              for test in tests]
    need(all(starts) and not any(node["found"] for nodes in starts for node in nodes), kind, starts)
    return starts


@check
def reused_containers_keep_no_state():
    """The cluster grows, shrinks and grows again, and only one test has a config."""
    echo_lab("nodes: 1", 'nodes: 2\nconfig: {"a": 1}', "nodes: 1", "nodes: 2")
    starts = starts_after_leaving("files")
    need(len({node["container"] for nodes in starts for node in nodes}) == 2, starts)
    need([[node["config"] for node in nodes] for nodes in starts] == [[0], [{"a": 1}] * 2, [0], [0, 0]], starts)


@check
def containers_that_keep_state_are_replaced():
    echo_lab("nodes: 1", "nodes: 1")
    for kind in ("connection", *soak("locked_data", "locked_tmp", "shared_memory", "limit")):
        [first], [second] = starts_after_leaving(kind)
        need(first["container"] != second["container"], kind)


@check_alone
def reused_containers_are_not_left_behind():
    """Ctrl-C, SIGKILL, and SIGKILL of the guard too, once the first test's pods have been kept."""
    echo_lab("nodes: 2", "nodes: 1\nduration: 20s\nrate: 5")
    for how, with_guard in ((signal.SIGINT, False), (signal.SIGKILL, False), (signal.SIGKILL, True)):
        with subprocess.Popen([DLAB, "test", "mine", "--fabric", "docker", *solution("echo")], cwd=HERE.folder, env=ENV,
                              stdout=subprocess.PIPE, text=True) as run:
            need(any(" t0 " in line for line in run.stdout) and left(run.pid) == [4, 1, 2], left(run.pid))
            if with_guard:
                os.kill(guard_of(run.pid), signal.SIGKILL)
            run.send_signal(how)
        if with_guard:
            need("container" in dlab("clean").stdout)
        gone(run.pid)


@check
def a_node_killed_as_the_workload_ends_is_restarted():
    """The kills take longer than the rest of the workload."""
    echo_lab("nodes: 3\nclients: 20\nrate: 40\nduration: 1s\nfaults: 850ms kill n1,n2,n3")
    done = dlab("test", "mine", "--fabric", "docker", *solution("echo"))
    need(done.returncode == 0 and "started again" in logs(HERE.folder), done.stdout)


# --- a lab's own servers ---

def gives_no_verdict(server, client, log):
    own_lab(f"server: {server}\nclient: client.py\npart: one\nworkload: echo\ntest: short\npoints: 100\nnodes: 2\n",
            client=f"from dlab_client import connect\n{client}")
    done = dlab("test", "mine", "--fabric", "docker")
    done.stdout = " ".join(done.stdout.split())
    refused(done, f"no verdict.*{log}")


@check
def a_broken_server_or_client_gives_no_verdict():
    connects = "def ready(): return connect(9000)"
    gives_no_verdict("echo bad option; exit 1", connects, "bad option.*exited with status 1")
    gives_no_verdict("sleep 999", "def ready(): return True\ndef on_echo(request): 1 / 0",
                     "in on_echo.*ZeroDivisionError")
    for server in soak("echo waiting; sleep 999"):
        gives_no_verdict(server, connects, r"waiting.*not ready.*cannot connect to 10\.199\.[\d.]+:9000")


@check
def named_nodes_run_their_own_servers():
    """The second node's container would have the name of the first one's agent."""
    own_lab("client: client.py\nnode: web\nserver: python3 -m http.server 8001\n"
            "node: web-agent\nserver: python3 -m http.server 8002\n"
            "part: one\nworkload: echo\ntest: short\npoints: 100\ntarget: web\nduration: 2s\nrate: 5\n"
            "faults: 500ms kill web-agent for 500ms\n",
            client="from dlab_client import connect\n"
                   "def ready(): return connect(8001, 'web') and connect(8002, 'web-agent')\n"
                   "def on_echo(request): return {'echo': request['echo']}\n")
    done = dlab("test", "mine", "--fabric", "docker")
    need(done.returncode == 0 and "web-agent was killed" in logs(HERE.folder), done.stdout)


@check
def socket_traffic_is_captured():
    done = call(sys.executable, ROOT / "tests/docker/capture.py", limit=1800)
    need(done.returncode == 0, done.stdout[-8000:])


# --- hostile nodes: n1 attacks, n2 must be as before, and the host too ---

def play(script, more=None, until=None, then=""):
    """Lines for `dlab run`; when it has written `until`, the lines of `then`."""
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        with subprocess.Popen([DLAB, "run", "-n", "2", "--fabric", "docker", "--", "python3", HOSTILE], cwd=folder, text=True, errors="replace",
                              env={**ENV, "COLUMNS": "2000", **(more or {})}, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT) as run:
            limit = threading.Timer(120, run.kill)
            limit.start()
            run.stdin.write(script.replace("GATEWAY", gateway_of(run)) if "GATEWAY" in script else script)
            run.stdin.flush()
            heard = ""
            while until and not re.search(until, heard) and (line := run.stdout.readline()):
                heard += line
            with contextlib.suppress(BrokenPipeError):
                run.stdin.write(then)
                run.stdin.close()
            heard += run.stdout.read()
            limit.cancel()
        done = subprocess.CompletedProcess(run.args, run.returncode, heard + logs(folder))  # the rows on the screen are cut
        done.pid = run.pid
        return done


def logs(folder):
    """The events of the newest run: kind, node, text."""
    runs = sorted(pathlib.Path(folder, ".dlab/runs").glob("*.db"))
    return events_in(runs[-1]) if runs else ""


def events_in(run_file):
    with contextlib.closing(sqlite3.connect(run_file)) as db:
        return "".join(f"\n{kind} {src} {text}" for kind, src, text in db.execute("select kind, src, text from readable"))


def attack(how, env=None, **more):
    """What the node says of its attack, and all output. n2 answers afterwards, and nothing is left."""
    extra = " ".join(f"{k}={v}" for k, v in more.items())
    done = play(f"n1 attack how={how} {extra}\n", env, until=r"attack_ok|was terminated", then="n2 echo echo=alive\nquit\n")
    need(done.returncode == 0, done.stdout[-3000:])
    need(re.search(r'"echo_ok","echo":"alive"|"echo_ok", "echo": "alive"', done.stdout), done.stdout[-3000:])
    gone(done.pid)
    said = re.findall(r'^reply n1 (\{.*attack_ok.*\})$', done.stdout, re.M)
    return json.loads(said[-1]) if said else None, done.stdout


@check
def hostile_hoarders():
    """As they end elsewhere, and in the same words. What many processes share counts for each, so a bomb may meet either limit first."""
    memory = "used more than 1024 MB of memory"
    for how, words in (("bomb", f"({memory}|had more than 256 processes)"), ("memory", memory), ("disk", "more than 256 MB of disk space")):
        said, out = attack(how)
        need(said is None and re.search(f"{words} and was terminated", out), out[-2000:])


@check
def hostile_writes():
    said, _ = attack("write")
    need(said["could"] == [], said)
    need(0 < said["fitted"] <= 64, said)


@check
def hostile_network(env=None):
    """A service of the host listens on every address; the node must not get through, nor speak in a peer's name."""
    with socket.socket() as tcp, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as udp:
        tcp.bind(("", 0))
        tcp.listen()
        udp.bind(("", tcp.getsockname()[1]))
        udp.setblocking(False)
        said, out = attack("network", env, gateway="GATEWAY", port=tcp.getsockname()[1])
        need(said["could"] == [], said)
        with contextlib.suppress(BlockingIOError):
            need(False, "a datagram came through:", udp.recv(100))
    need("forged" not in out, out[-2000:])


@check
def hostile_rights():
    said, _ = attack("rights")
    need(said["could"] == [] and said["uid"] != 0 and said["lives"], said)


@check
def hostile_flood():
    for how in ("flood", "endless"):
        said, out = attack(how)
        need(said is None and "exceeded the output limits and was terminated" in out, out[-2000:])


@check
def hostile_deaf():
    attack("deaf")


# ---

def run_and_check_traces(function):
    function()
    untruths = untruths_below(HERE.folder)
    need(not untruths, *untruths[:10])


def run_one(name, function, _):
    with tempfile.TemporaryDirectory(prefix="dlab-docker-") as folder:
        os.chmod(folder, 0o755)
        HERE.folder = folder
        tally.attempt(name, run_and_check_traces, function)


ONE_OF_EACH_KIND = (the_contract, the_kernel_cuts_where_it_can, the_advertised_commands, a_wrong_broadcast_fails, sockets_in_c_passes,
                    strangers_are_graded, no_permission, a_killed_harness_leaves_nothing, hostile_network,
                    reused_containers_keep_no_state, containers_that_keep_state_are_replaced, the_manuals_example,
                    an_image_of_another_dlab, a_virtual_environment, socket_traffic_is_captured,
                    named_nodes_run_their_own_servers, a_closed_connection_goes_on_retransmitting)


def run_all(chosen):
    for one in (c for c in chosen if c[2] == "timed"):
        run_one(*one)
    with concurrent.futures.ThreadPoolExecutor(SIDE_BY_SIDE) as pool:
        list(pool.map(lambda c: run_one(*c), [c for c in chosen if c[2] == "parallel"]))
        if len(sys.argv) == 1:
            pool.submit(build_lab_image)  # on the idle core; lab.py then finds it cached, and reports any failure
        for one in (c for c in chosen if c[2] == "alone"):
            run_one(*one)
    if left() != [0, 0, 0]:
        tally.check("nothing is left", False, f"{left()} containers, networks, volumes")


def main():
    chosen = choose(CHECKS, ONE_OF_EACH_KIND)
    engine = Engine()
    try:
        if engine.missing:
            skip_all(chosen, engine.missing)
        elif build_agent_image():
            run_all(chosen)
    finally:
        engine.stop()
    tally.finish()


if __name__ == "__main__":
    main()
