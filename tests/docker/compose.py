#!/usr/bin/env python3
"""`dlab run --compose`, with the project in compose-project/. DLAB_SOAK=1 restarts a service 100 times under a cut."""
import contextlib
import json
import os
import re
import shutil
import signal
import socket
import sqlite3
import subprocess
import sys
import urllib.request
from pathlib import Path

from engine import BASE, Engine, docker, find_compose, left, soak
from harness import DLAB, ROOT, SOAK, dlab, run, run_functions, tally
from serving import reserved_port
from trace_truth import untruths
from waiting import WAIT_S, eventually

sys.path.append(str(ROOT / "tests/debug"))
from terminal import Terminal  # noqa: E402

PROJECT = f"dlab-test-{os.getpid()}"
SUBNET = f"10.198.{os.getpid() % 250}"
REPLICA = "a-replica-with-a-long-name"
RESTARTS = 100 if SOAK else 2
KINDS = ("unicast", "broadcast", "multicast")
COMPOSE = find_compose()
# It saves its host name when it is asked to stop.
SAVER = ["sh", "-c", "trap 'hostname >>/data/saved; exit' TERM; echo ready; sleep infinity & wait"]


class Cluster:
    """A dlab in the current folder, which reads commands from a pipe."""

    def __init__(self, *words):
        with open("output", "w") as output:
            self.process = subprocess.Popen([DLAB, "run", "--compose", "--store", "run.db", *words], text=True,
                                            stdin=subprocess.PIPE, stdout=output, stderr=output)

    def output(self):
        return Path("output").read_text(errors="replace")

    def wait(self, holds, what):
        eventually(lambda: self.process.poll() is not None or holds(), lambda: f"{what}:\n{self.output()}")
        assert self.process.poll() is None, self.output()

    def wait_for_start(self):
        self.wait(lambda: re.search(r"project has started.*\n", self.output()), "the start")

    def ports(self, node):
        return [int(port) for port in re.findall(r":(\d+)", re.search(rf"(?m)^  {node} .*", self.output())[0])]

    def events(self, node, kind):
        """Their texts."""
        with contextlib.closing(sqlite3.connect("file:run.db?mode=ro", uri=True)) as db:
            rows = db.execute("SELECT CAST(text AS TEXT) FROM readable WHERE src IS ? AND kind = ? ORDER BY seq",
                              (node, kind))
            return [text for text, in rows]

    def type(self, *lines):
        """Returns once dlab has carried them out, and their faults are in force."""
        done = self.output().count("No rules are checked")
        self.process.stdin.write("".join(f"{line}\n" for line in (*lines, "go 1", "state")))
        self.process.stdin.flush()
        self.wait(lambda: self.output().count("No rules are checked") > done, lines)

    def get(self, node, path, port=0):
        def answer():
            with contextlib.suppress(OSError, ValueError):
                url = f"http://127.0.0.1:{self.ports(node)[port]}{path}"
                with urllib.request.urlopen(url, timeout=WAIT_S) as reply:
                    return [json.load(reply)]
        return eventually(answer, lambda: f"an answer from {node}:\n{self.output()}")[0]

    def heard(self, node, sender):
        counts = self.get(node, "/heard")
        return [counts.get(f"{sender} {kind}", 0) for kind in KINDS]

    def wait_for_rounds(self, node):
        """The node has sent every kind of datagram again."""
        before = self.get(node, "/heard").get("rounds", 0)
        self.wait(lambda: self.get(node, "/heard").get("rounds", 0) >= before + 2, f"{node} to send")

    def close(self):
        self.process.stdin.close()
        self.process.terminate()
        self.process.wait(WAIT_S)


def write_project(**services):
    """JSON is YAML too. Each service is one that sleeps, with these keys."""
    sleeper = {"image": BASE, "command": ["sleep", "infinity"], "stop_signal": "SIGKILL"}
    project = {"name": PROJECT} | {key: services.pop(key, {}) for key in ("networks", "volumes", "secrets")}
    project["services"] = {name: {key: value for key, value in (sleeper | keys).items() if value is not None}
                           for name, keys in services.items()}
    Path("compose.yaml").write_text(json.dumps(project))


def saver(name, source="./data", **more):
    return {"command": SAVER, "stop_signal": "SIGTERM", "hostname": name, "volumes": [f"{source}:/data"], **more}


@contextlib.contextmanager
def started(*savers):
    with contextlib.closing(Cluster()) as cluster:
        cluster.wait_for_start()
        for node in savers:
            cluster.wait(lambda: "ready" in cluster.events(node, "log"), f"{node} to be ready")
        yield cluster


@contextlib.contextmanager
def container(name, *words):
    """One of the user's own, which is running."""
    name = f"{PROJECT}-{name}"
    try:
        run("docker", "run", "-d", "--network", "none", "--name", name, *words)
        yield name
    finally:
        docker("rm", "-fv", name)


def refusal(*words, status=3, **options):
    said = dlab("run", "--compose", *words, status=status, **options)
    assert left() == [0, 0, 0]
    return " ".join(said.stderr.split())


def compose(*words):
    return run(*COMPOSE, *words)


# --- one run of the whole project ---

def check_names_and_settings(cluster, port):
    assert cluster.ports(REPLICA) == [port]
    leader = cluster.get("leader", "/name")
    assert leader == {"name": "leader", "host": "boss", "port": 8000, "greeting": "costs $5, ok"}
    assert cluster.get("leader", "/name", port=1)["port"] == 8001
    assert cluster.get("web-1", "/name")["host"] != cluster.get("web-2", "/name")["host"]
    cluster.get(REPLICA, "/name")
    name = re.search(r"compose -p (\S+) exec SERVICE", cluster.output())[1]
    lookup = compose("-p", name, "exec", "-T", "leader", "sh", "-c",
                     "getent hosts $(getent hosts web-2 | cut -d' ' -f1)")
    assert re.search(r"-web-2\.", lookup), lookup
    for host, name in {"leader": "leader", "boss": "leader", "primary": "leader", f"{PROJECT}-leader-1": "leader",
                       f"{PROJECT}-replica": "replica"}.items():
        assert cluster.get("web-2", f"/ask/{host}").get("name") == name, host
    assert cluster.get("leader", f"/ask/{SUBNET}.7")["name"] == "replica"
    listening = [line.split()[1] for line in Path("/proc/net/tcp").read_text().splitlines() if line.split()[3] == "0A"]
    assert [address for address in listening if address.endswith(f":{port:04X}")] == [f"0100007F:{port:04X}"]


def check_logs(cluster):
    for node, line in {"setup": "run 0", "bare": "idle", "leader": "listening", REPLICA: "listening"}.items():
        cluster.wait(lambda: line in cluster.events(node, "log"), f"the log of {node}")
    assert cluster.events("setup", "exit") == ["exited with status 0"]


def restart_leader(cluster):
    """What it and the replica hear of each other until it has sent again."""
    before = cluster.heard(REPLICA, "leader")
    cluster.type("kill leader", "start leader")
    cluster.wait_for_rounds("leader")
    cluster.wait_for_rounds(REPLICA)
    after = cluster.heard(REPLICA, "leader")
    return cluster.heard("leader", "replica") + [new - old for new, old in zip(after, before)]


def check_partition(cluster):
    assert all(restart_leader(cluster)), "without a cut, every kind of datagram arrives in both directions"
    cluster.type("isolate leader")
    cluster.wait_for_rounds(REPLICA)
    for restart in range(RESTARTS):
        assert restart_leader(cluster) == [0] * 6, f"a packet crossed the cut in restart {restart + 1}"
    cluster.type("heal")
    cluster.wait(lambda: all(cluster.heard("leader", "replica")), "traffic after the heal")


def check_patience_of_connect(cluster):
    """It must not give up on a partition much sooner than the kernel's usual two minutes."""
    name = docker("ps", "-q", "--filter", f"name=^dlab-{cluster.process.pid}-.*_web-1$").stdout.strip()
    retries, *pause_ms = docker("exec", name, "sh", "-c",
                                "cd /proc/sys/net/ipv4; cat tcp_syn_retries tcp_rto_max_ms").stdout.split()
    longest_s = int(pause_ms[0]) / 1000 if pause_ms else 120
    assert sum(min(2 ** retry, longest_s) for retry in range(int(retries) + 1)) > 100, (retries, pause_ms)


def check_refusal_while_down(cluster, node):
    before = len(cluster.events(node, "reply"))
    with contextlib.suppress(OSError):
        urllib.request.urlopen(f"http://127.0.0.1:{cluster.ports(node)[0]}/name", timeout=WAIT_S)
    cluster.wait(lambda: cluster.events(node, "reply")[before:], "the outcome of the request")
    assert "refuse" in cluster.events(node, "reply")[before]


def state_of(cluster, node):
    name = f"name=^dlab-{cluster.process.pid}-.*_{node}$"
    return docker("ps", "-a", "--filter", name, "--format", "{{.State}}").stdout.strip()


def check_restart_policy_and_pause(cluster):
    starts = len(cluster.events("leader", "start"))
    with contextlib.suppress(OSError):
        urllib.request.urlopen(f"http://127.0.0.1:{cluster.ports('leader')[0]}/exit")
    cluster.wait(lambda: len(cluster.events("leader", "start")) > starts, "a restart by the policy")
    assert cluster.events("leader", "exit")[-1] == "exited with status 3"
    cluster.wait(lambda: "without a reply" in "".join(cluster.events("leader", "reply")), "the outcome of /exit")
    cluster.type("kill leader", "pause web-1")
    check_refusal_while_down(cluster, "leader")
    assert state_of(cluster, "web-1") == "paused"
    eventually(lambda: state_of(cluster, "leader") == "exited", "the policy to leave a killed service down")
    cluster.type("resume web-1")
    assert state_of(cluster, "web-1") == "running"


def check_record():
    assert not untruths("run.db")
    rows = dlab("replay run.db --node leader", env={"COLUMNS": "200"})
    for pattern in r"c\d+: GET /name", r"GET /name(?!.*c\d)", r"leader unicast +lost: cut", "leader was killed":
        assert re.search(pattern, rows), (pattern, rows)
    flow = dlab("open run.db --view flow --size 160x30 --still -")
    headings = " ".join(line.partition("│")[2] for line in flow.splitlines()[2:5]).split()
    assert {"bare", "leader", "setup", "web-1", "web-2"} <= set(headings), flow
    assert any(re.fullmatch(r"a-\S+ame", heading) for heading in headings), flow
    assert re.search(r"setup +- finished|setup - fin", dlab("open run.db --view cluster --keys G --still -"))
    assert "docker kill dlab-" in dlab("replay run.db --all", env={"COLUMNS": "200"})


def whole_project():
    shutil.copytree(ROOT / "tests/docker/compose-project", ".", dirs_exist_ok=True)
    run("cc", "-static", "-o", "bare/idle", "bare/idle.c")
    try:
        with contextlib.ExitStack() as held:
            port = held.enter_context(reserved_port())
            Path(".env").write_text(f"COMPOSE_PROJECT_NAME={PROJECT}\nSUBNET={SUBNET}\nPORT={port}\nWORD=ok\n")
            cluster = held.enter_context(contextlib.closing(Cluster("--profile", "extra")))
            cluster.wait_for_start()
            check_names_and_settings(cluster, port)
            check_logs(cluster)
            check_patience_of_connect(cluster)
            check_partition(cluster)
            assert f"{REPLICA} on localhost:{port}" in cluster.output(), "`state` lists the ports"
            check_restart_policy_and_pause(cluster)
            cluster.process.stdin.close()
            assert cluster.process.wait(WAIT_S) == 0, cluster.output()
        assert left(cluster.process.pid) == [0, 0, 0]
        assert docker("volume", "inspect", f"{PROJECT}_data").returncode == 0
        check_record()
    finally:
        docker("volume", "rm", f"{PROJECT}_data")
        docker("rmi", f"{PROJECT}-peer", f"{PROJECT}-bare")


# --- leaving things as they were ---

def users_things():
    label = ("--filter", f"label=com.docker.compose.project={PROJECT}")
    containers = docker("ps", "-a", *label, "--format", "{{.ID}} {{.State}}").stdout
    return containers + docker("network", "ls", "-q", *label).stdout


def a_killed_dlab_leaves_only_the_users_own():
    write_project(rest={"restart": "always", "ports": ["9000/udp"]})
    compose("create")
    try:
        before = users_things()
        assert "created" in before
        for end in (signal.SIGKILL, signal.SIGINT) if SOAK else (signal.SIGKILL,):
            with contextlib.closing(Cluster()) as cluster:
                cluster.wait_for_start()
                cluster.wait(lambda: cluster.events("rest-1", "start"), "a node whose name is not a keyword")
                assert "9000/udp" in cluster.output(), "the engine chooses its port, which is not 0"
                assert left(cluster.process.pid) == [2, 1, 0]
                cluster.process.send_signal(end)
                eventually(lambda: left(cluster.process.pid) == [0, 0, 0], "the cleanup")
            assert users_things() == before
    finally:
        compose("down")


def stopped_containers_and_their_networks_stay():
    networks = {"default": {"ipam": {"config": [{"subnet": f"{SUBNET}.0/24"}]}}, "back": {"name": f"{PROJECT}-back"}}
    write_project(db={"container_name": f"{PROJECT}-db", "volumes": ["/data"], "networks": ["default", "back"]},
                  networks=networks)
    try:
        compose("up", "-d")
        compose("exec", "-T", "db", "touch", "/data/row")
        advice = re.search(r"stop it with `(.*)`", refusal())[1]
        run(*advice.split(), cwd="/")
        before = users_things()
        with started():
            pass
        assert users_things() == before
        assert f"{SUBNET}.0/24: change the subnet" in refusal(env={"COMPOSE_PROJECT_NAME": f"{PROJECT}-other"})
        compose("start")
        compose("exec", "-T", "db", "test", "-e", "/data/row")
    finally:
        compose("down", "-v")


def a_container_that_inherits_our_labels_stays():
    write_project(db={})
    try:
        with started() as cluster:
            own = docker("ps", "-q", "--filter", f"name=^dlab-{cluster.process.pid}-.*_db$").stdout.strip()
            run("docker", "commit", own, f"{PROJECT}-snapshot")
            run("docker", "create", "--name", f"{PROJECT}-kept", f"{PROJECT}-snapshot")
        Path("tmp").mkdir()
        dlab("clean", env={"TMPDIR": os.path.abspath("tmp")})
    finally:
        kept = docker("container", "rm", f"{PROJECT}-kept").returncode == 0
        docker("rmi", f"{PROJECT}-snapshot")
    assert kept


# --- data ---

def services_save_when_the_run_ends(end):
    write_project(db=saver("db"), app=saver("app", depends_on=["db"]))
    with started("db", "app") as cluster:
        if end == "quit":
            cluster.type("pause db")
            cluster.process.stdin.write("quit\n")
            cluster.process.stdin.flush()
        else:
            cluster.process.send_signal(signal.Signals[end])
        cluster.process.wait(WAIT_S)
    eventually(lambda: left(cluster.process.pid) == [0, 0, 0], "the cleanup")
    saved = Path("data/saved").read_text().split()
    assert (sorted(saved) if end == "SIGKILL" else saved) == ["app", "db"], saved


def ctrl_c_kills_a_service_that_does_not_stop(where):
    command = ["sh", "-c", "trap 'touch /data/asked' TERM; touch /data/ready; while :; do sleep 9 & wait; done"]
    write_project(db=saver("db", command=command, stop_grace_period="1h"))
    with Terminal([DLAB, "run", "--compose", *["--watch"] * (where == "dashboard")], ".",
                  os.environ | {"TERM": "xterm"}) as terminal:
        terminal.expect("Cluster" if where == "dashboard" else "has started")
        eventually(Path("data/ready").exists, "the service")
        terminal.type("Q\r" if where == "dashboard" else "\x03")
        terminal.expect("Ctrl-C to kill")
        eventually(Path("data/asked").exists, "the request to stop")
        terminal.type("\x03")
        assert terminal.wait() == 0, terminal.text
    assert left() == [0, 0, 0]


def a_service_yields_to_its_copy(source):
    Path("data").mkdir()
    Path("data/main.py").touch()  # a folder of source code can hold data too
    write_project(db=saver("db", source), client={"depends_on": ["db"]}, volumes={"rows": {}})
    mount = f"{PROJECT}_rows:/data" if source == "rows" else f"{os.getcwd()}/data:/data"
    try:
        with started("db") as cluster:
            with container("backup", "-v", mount, BASE, "sleep", "infinity"):
                cluster.type("kill db", "start db")
                cluster.wait(lambda: cluster.events("db", "log") == ["ready"] * 2, "a restart beside a backup")
            assert "copy" not in cluster.output()
            compose("create")
            cluster.wait(lambda: len(cluster.events("db", "exit")) == 2, "the service to stop for a new copy")
            assert "143" in cluster.events("db", "exit")[-1], "it was not killed"
            cluster.type("start db")
            cluster.wait(lambda: cluster.events("db", "log") == ["ready"] * 3, "a restart beside a stopped copy")
            compose("run", "--rm", "-T", "client", "true")
            cluster.wait(lambda: len(cluster.events("db", "exit")) == 3, "the service to end for a running copy")
            cluster.type("start db")
            assert len(cluster.events("db", "start")) == 3
            assert f"Stop the container {PROJECT}-db-1" in cluster.output()
    finally:
        compose("down", "-v", "-t", "0")


def only_writable_mounts_cannot_be_shared():
    for path in "data/rows", "code/app/main.py", "file/settings":
        Path(path).parent.mkdir(parents=True)
        Path(path).touch()
    Path("link").symlink_to("data")
    mounts = [f"--volume={os.getcwd()}/{name}:/{name}" for name in ("data", "code", "file/settings")]
    with container("first", *mounts, BASE, "sleep", "1h") as first:
        for mount in "./data:/data", "./link:/data", "./code:/code":
            write_project(db={"volumes": [mount]})
            assert f"{first} writes to {os.getcwd()}{mount.split(':')[1]}," in refusal()
        write_project(web={"volumes": ["./file/settings:/file/settings", "./data:/data:ro"]},
                      backup={"volumes": ["./data:/source"]})
        with started() as cluster:
            cluster.type()
            assert "copy" not in cluster.output()


def a_single_file_is_data_too():
    Path("rows.db").touch()
    write_project(db={"volumes": ["./rows.db:/rows.db"]})
    try:
        with started() as cluster:
            compose("create")
            cluster.wait(lambda: cluster.events("db", "exit"), "the service to stop for a new copy")
    finally:
        compose("down", "-t", "0")


def a_renamed_folder_is_still_in_use(who):
    """An ordinary user cannot look into a container through /proc, and nor can root without its capabilities."""
    if os.geteuid() != 0 and who == "root":
        return tally.skip("a renamed folder, as root", "it needs root")
    wrapper = ["setpriv", "--bounding-set=-all"] if os.geteuid() == 0 and who == "user" else []

    def attempt(folder, status, **services):
        os.chdir(f"../{folder}")
        write_project(**services)
        return dlab("run --compose", prefix=wrapper, typed="state\n", status=status,
                    env={"COMPOSE_PROJECT_NAME": f"{PROJECT}-{folder}"}).unwrapped

    db = {"volumes": ["./data:/data"]}
    for folder in "old", "unrelated":
        Path(folder, "data").mkdir(parents=True)
    os.chdir("old")
    write_project(db=db)
    try:
        compose("up", "-d")
        if who == "user":
            attempt("unrelated", 0, db=db)
        os.rename("../old", "../new")
        assert f"{PROJECT}-db-1 writes to" in attempt("new", 3, db=db)
        attempt("new", 0, backup={"volumes": ["./data:/source"]})
        if who == "root":
            attempt("unrelated", 0, db=db)
    finally:
        compose("-p", PROJECT, "down", "-t", "0")


def a_service_yields_after_its_folder_is_renamed():
    Path("old").mkdir()
    os.chdir("old")
    write_project(db=saver("db"))
    try:
        with started("db") as cluster:
            os.rename("../old", "../new")
            compose("create")
            cluster.wait(lambda: "Two copies of db" in cluster.output(), "the service to stop for a new copy")
            eventually(Path("data/saved").exists, "the service to save")
    finally:
        compose("down", "-t", "0")


def one_of_two_simultaneous_runs_refuses():
    """The folder of the data does not exist until a service starts."""
    write_project(db=saver("db"))
    with contextlib.ExitStack() as held:
        runs = {}
        for name in "first", "second":
            Path(name).mkdir()
            os.chdir(name)
            runs[name] = held.enter_context(contextlib.closing(Cluster()))
            os.chdir("..")
        refused, = eventually(lambda: [name for name in runs if runs[name].process.poll() is not None], "a refusal")
        assert runs.pop(refused).process.returncode == 3
        assert "quit the other dlab run" in " ".join(Path(refused, "output").read_text().split())
        (name, cluster), = runs.items()
        os.chdir(name)
        cluster.wait_for_start()
        cluster.wait(lambda: "ready" in cluster.events("db", "log"), "db to be ready")
        assert "copies" not in cluster.output()
    assert Path("../data/saved").read_text() == "db\n"


# --- what `docker compose up` accepts ---

def unusual_settings_reach_the_engine():
    """Compose finds this project from a folder below it."""
    Path("share$1").mkdir()
    Path("below").mkdir()
    Path(".env").write_text("WORD=hidden\n")
    Path("Dockerfile").write_text(f"FROM {BASE}\n")
    options = {"type": "none", "o": "bind", "device": f"{os.getcwd()}/share$$1"}
    write_project(db={"image": None, "build": ".", "volumes": ["share:/share"], "secrets": ["word"],
                      "command": ["sh", "-c", "echo $$(ulimit -c) $$(cat /run/secrets/word) >/share/seen"],
                      "ulimits": {"core": 0}, "mem_limit": "64m", "memswap_limit": -1},
                  after={"depends_on": {"db": {"condition": "service_completed_successfully"}}},
                  volumes={"share": {"driver_opts": options}}, secrets={"word": {"environment": "WORD"}})
    try:
        for env in {"COMPOSE_COMPATIBILITY": "1"}, *soak({"COMPOSE_FILE": "../compose.yaml"}):
            dlab("run --compose", typed="state\n", cwd="below", env=env)
    finally:
        docker("volume", "rm", f"{PROJECT}_share")
        docker("rmi", f"{PROJECT}_db", f"{PROJECT}-db")
    assert Path("share$1/seen").read_text() == "0 hidden\n"


def an_image_is_pulled_before_it_is_built():
    Path("Dockerfile").write_text(f"FROM {BASE}\n")
    with reserved_port() as port:
        image = f"127.0.0.1:{port}/{PROJECT}"
        write_project(web={"image": image, "build": "."})
        try:
            said = dlab("run --compose", typed="state\n")
            assert re.findall(r"Running `docker compose (\w+)`", said.stdout) == ["pull", "build"]
        finally:
            docker("rmi", image)


def a_hook_runs_once_for_all_replicas():
    hook = {"command": ["sh", "-c", "echo migrated >>/data/log"]}
    write_project(web={"scale": 2, "volumes": ["./data:/data"], "pre_start": [hook],
                       "command": ["sh", "-c", "echo started >>/data/log; echo ready"]})
    if run(*COMPOSE, "config", status=None).returncode != 0:
        return tally.skip("pre_start", "it needs Compose 5.3")
    with started("web-1", "web-2"):
        assert Path("data/log").read_text().split() == ["migrated", "started", "started"]


# --- errors ---

def errors_name_their_cause():
    assert "--compose deploy/compose.yaml" in refusal()
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
        Path("Dockerfile").write_text("FROM scratch\nCOPY absent-file /\n")
        cases = [({"network_mode": "host"}, "service web has `network_mode: host`"),
                 ({"ports": [f"{port}:80"]}, f"port {port}, which the service web publishes"),
                 ({"colour": "red"}, "colour"),
                 ({"build": ".", "image": None}, r"absent-file.*build` failed for web"),
                 ({"command": ["/no/such/program"]}, "/no/such/program")]
        for keys, cause in cases:
            write_project(web=keys)
            said = refusal()
            assert re.search(cause, said), said
    write_project(web={"network_mode": "host", "environment": ["A=$NEVER_SET"]})
    assert 'Compose: The "NEVER_SET" variable' in dlab("run", "--compose", status=3).stdout
    assert "absent.yaml" in refusal("absent.yaml")
    assert "--nodes" in refusal("-n", "5", status=2)


def a_missing_or_old_compose_is_named():
    write_project(web={})
    path = {"PATH": os.getcwd()}
    assert "Compose is not installed" in refusal(env=path)
    Path("docker-compose").write_text("#!/bin/sh\necho 1.29.2\n")
    Path("docker-compose").chmod(0o755)
    assert "1.29.2 is too old" in refusal(env=path)
    Path("docker").write_text('#!/bin/sh\n[ "$2" = version ] && echo 2.30.0 || { echo from the plugin >&2; exit 1; }\n')
    Path("docker").chmod(0o755)
    assert "from the plugin" in refusal(env=path)


CHECKS = [(whole_project,), (a_killed_dlab_leaves_only_the_users_own,), (stopped_containers_and_their_networks_stay,),
          (a_container_that_inherits_our_labels_stays,),
          *[(services_save_when_the_run_ends, end) for end in ("quit", "SIGKILL", *soak("SIGINT", "SIGHUP"))],
          *[(ctrl_c_kills_a_service_that_does_not_stop, where) for where in ("prompt", "dashboard")],
          *[(a_service_yields_to_its_copy, source) for source in ("./data", *soak("rows"))],
          (only_writable_mounts_cannot_be_shared,), (a_single_file_is_data_too,),
          *[(a_renamed_folder_is_still_in_use, who) for who in ("user", "root")],
          (a_service_yields_after_its_folder_is_renamed,), (one_of_two_simultaneous_runs_refuses,),
          (unusual_settings_reach_the_engine,), (an_image_is_pulled_before_it_is_built,),
          (a_hook_runs_once_for_all_replicas,), (errors_name_their_cause,), (a_missing_or_old_compose_is_named,)]


def main():
    engine = Engine()
    try:
        missing = engine.missing or (not COMPOSE and "Docker Compose 2 is not installed; see `make deps-docker`")
        for check, *_ in CHECKS if missing else ():
            tally.skip(check.__name__, missing)
        run_functions([] if missing else CHECKS)
    finally:
        engine.stop()


if __name__ == "__main__":
    main()
