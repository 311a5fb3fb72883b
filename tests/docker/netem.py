#!/usr/bin/env python3
"""The docker fabric's network faults on a kernel that has netem, in a virtual machine (netem_vm.py).

Everything is skipped, with the reason, if the VM cannot be built. DLAB_SOAK=1 adds the other faults, and lab tests.
`netem.py demo` plays a live demo instead. `netem.py labs` runs only the lab tests with loss or delay, and
`netem.py manual` only the manual's "Looking inside". `netem.py capture` checks only the record of socket traffic under
loss, and `netem.py compose` only delay and loss in a Compose project. `netem.py '*heal*'` runs only the matching
contract cases.
"""
import os
import pathlib
import re
import shutil
import sys
import sysconfig
import tempfile

from engine import AGENT_IMAGE, Engine, build_agent_image, find_compose, soak
from harness import BUILD, ROOT, SOAK, run, tally
from netem_vm import Machine, Unavailable

LIMIT_S = 3600 if SOAK else 1800
# Each pattern has one time limit, and on a busy host one test can use a third of it.
CASES = ["*latency_is_one_way", "*loss_is_as_asked", *soak("*doubled", "*overtaken", "*rate*", "*cut*"),
         *soak("heal_takes_effect_at_once", "drops_before_a_heal_are_lost", "the_next_cluster_is_healed")]
LOSSY_LABS = [("broadcast", "loss"), ("chat", "room-loss"), ("exactly-once", "loss"), ("two-phase-commit", "votes-loss"),
              ("raft", "snap-install-lossy")]
MANUAL = "advertised.py looking_inside"
LABS = soak(("sockets", "two-in-one"), ("sockets", "half-close"), ("raft", "log-follower"), *LOSSY_LABS)
DEMOS = soak(MANUAL)
if sys.argv[1:] == ["demo"]:
    CASES, LABS, DEMOS = [], [], ["live_demo.py --netem"]
elif sys.argv[1:] == ["labs"]:
    CASES, LABS, DEMOS = [], LOSSY_LABS, []
elif sys.argv[1:] == ["manual"]:
    CASES, LABS, DEMOS = [], [], [MANUAL]
elif sys.argv[1:] in (["capture"], ["compose"]):
    CASES, LABS, DEMOS = [], [], []
elif sys.argv[1:]:
    CASES, LABS, DEMOS = sys.argv[1:], [], []
PICTURES = [] if sys.argv[1:] else ["a live partition on Docker shows the same picture as on sim"]
CAPTURE = ["the record of socket traffic is true under loss"] if sys.argv[1:] in ([], ["capture"]) else []
COMPOSE = ["delay and loss apply to a Compose project"] if sys.argv[1:] in ([], ["compose"]) else []
if COMPOSE and not find_compose():
    tally.skip(COMPOSE.pop(), "Docker Compose 2 is not installed")
NAMES = ["netem is used", *CAPTURE, *COMPOSE, *CASES, *PICTURES, *map(" ".join, LABS), *DEMOS]
# With one, the engine can take longer to start five containers than dlab waits. Two can lock up on a busy host.
CPUS = 2
SCREENS = "1" if os.environ.get("SCREENS") else ""

PRELUDE = r"""
try() { # NAME COMMAND...
    name=$1 began=$(date +%s); shift
    if "$@" >said 2>&1; then echo "  ok      $name  $(($(date +%s) - began)) s"
    else echo "  FAILED  $name"; tail -n 100 said; fi
}
export DLAB_HOME=/src
mkdir -m 755 /tmp/workspace && cd /tmp/workspace || exit 1
try "netem is used" sh -c "dlab doctor | grep -A1 -E 'docker|image|shaping' | tee seen; grep -q 'delay: netem' seen"
"""

# usage: FABRIC NODE. n1 crashes before the last request, so that the picture has no retransmission in flight.
PARTITION_PICTURE = r"""
printf '%s\n' 'n1 broadcast message=1' 'go 3s' 'partition n1 n3' 'go 1s' 'n1 broadcast message=2' 'go 3s' 'kill n1' \
    'go 2s' 'n2 read' 'n3 read' | dlab run --fabric "$1" --store "$1.db" -- "$2" >&2 &&
    LC_ALL=C dlab open "$1.db" --view cluster --keys G --size 100x28 --still - | tail -n +3
"""

# The arrivals in the trace are exactly what the receiver counted, and all other datagrams are lost.
CAPTURED_LOSS = r"""
printf '%s\n' 'loss n1 > n2 30%' 'n1 udp' 'go 8s' 'n2 heard' |
    dlab run --sockets -n 2 --fabric docker --store loss.db -- /src/datagrams >run.log || { cat run.log; exit 1; }
dlab replay --raw loss.db >trace
heard=$(sed -n 's/.*"heard \([0-9]*\).*/\1/p' trace | tail -n 1)
arrived=$(grep -c ' recv n1 > n2 ' trace) lost=$(grep -c ' drop n1 > n2 ' trace)
echo "n2 counted $heard datagrams; the trace has $arrived arrivals and $lost losses"
grep -q 'netem.*loss random' trace && [ "$arrived" = "$heard" ] && [ "$lost" = $((200 - heard)) ] && [ "$lost" -gt 20 ]
"""


def add_compose_project(machine):
    """A plugin also runs by itself."""
    plugins = ("info", "--format", '{{range .ClientInfo.Plugins}}{{if eq .Name "compose"}}{{.Path}}{{end}}{{end}}')
    is_plugin = find_compose() == ["docker", "compose"]
    program = run("docker", *plugins, status=None).stdout.strip() if is_plugin else shutil.which("docker-compose")
    machine.add_program(program, "/bin/docker-compose")
    machine.add(ROOT / "tests/docker/compose-netem", "/src/compose-netem")


def add_captured_loss(machine):
    (machine.root / "src/capture.sh").write_text(CAPTURED_LOSS)
    run("cc", "-static", "-o", machine.root / "src/datagrams", ROOT / "tests/docker/datagrams.c")


def partition_picture(folder, fabric):
    """Without the title, which names the fabric."""
    picture = run("sh", "-c", PARTITION_PICTURE, "sh", fabric, BUILD / "tests/bench/node_broadcast", cwd=folder,
                  env={"PATH": f"{BUILD}:{os.environ['PATH']}"}).stdout
    expected = r"(?s)n1 x down.*n3 .*PARTITION.*n2 .*n2 +read +ok \[1]\n.*n3 +read +ok \[1,2]\n"
    assert re.search(expected, picture), picture
    return picture


def add_partition_picture(machine):
    (machine.root / "src/picture.sh").write_text(PARTITION_PICTURE)
    (machine.root / "src/on-sim.txt").write_text(partition_picture(machine.folder, "sim"))
    machine.add(BUILD / "tests/bench/node_broadcast", "/src/node_broadcast")


def script():
    text = PRELUDE
    for name in CAPTURE:
        text += f'try "{name}" timeout 300 sh /src/capture.sh; tail -n 1 said\n'
    for name in COMPOSE:
        text += f'try "{name}" env IMAGE={AGENT_IMAGE} timeout 900 sh /src/compose-netem/check.sh; tail -n 4 said\n'
    for case in CASES:
        text += f'try "{case}" timeout 300 test_contract docker "docker: test_{case}"\n'
    for name in PICTURES:
        text += (f'try "{name}" timeout 300 sh -c '
                 '"sh /src/picture.sh docker /src/node_broadcast >on-docker.txt; diff /src/on-sim.txt on-docker.txt"\n')
    for lab, test in LABS:
        text += f'try "{lab} {test}" timeout 400 dlab test {lab} -t {test} --fabric docker -- /src/node_{lab}\n'
    for demo in DEMOS:
        text += "mkdir -p /dev/pts && mount -t devpts devpts /dev/pts\n"
        text += "export NODE='-- /src/node_raft'\n"
        text += f'try "{demo}" env BUILD=/bin WAIT_S=300 SCREENS={SCREENS} {sys.executable} /src/tests/docker/{demo}\n'
        text += "cat said\n" if SCREENS else ""
    return text


def add_demo_tools(machine):
    """This Python, a terminal, and what the scripts in DEMOS read."""
    for name in ("tmux", "bash", "docker"):
        if not shutil.which(name):
            raise Unavailable(f"not installed: {name}")
        machine.add_program(shutil.which(name), f"/bin/{name}")
    library = pathlib.Path(sysconfig.get_path("stdlib"))
    shutil.copytree(library, machine.root / library.relative_to("/"),
                    ignore=shutil.ignore_patterns("site-packages", "test", "config-*"))
    for program in (sys.executable, *library.glob("lib-dynload/*.so")):
        machine.add_program(program, program)
    for path in ("/lib/terminfo", "/usr/lib/locale/C.utf8"):
        machine.add(path)
    for path in ("tests/cli", "tests/docker", "tests/harness.py", "tests/job.py", "tests/trace_truth.py",
                 "tests/waiting.py", "README.md", "solutions", "core/sdk/python"):
        machine.add(ROOT / path, f"/src/{path}")


def run_in_vm(folder):
    machine = Machine(folder)
    machine.add_program(BUILD / "dlab", "/bin/dlab")
    if CASES:
        machine.add_program(BUILD / "tests/test_contract", "/bin/test_contract")
    machine.add(ROOT / "tests/nodes")
    machine.add(ROOT / "stages", "/src/stages")
    for lab in {lab for lab, _ in LABS} | ({"raft"} if MANUAL in DEMOS else set()):
        machine.add(BUILD / f"tests/bench/node_{lab}", f"/src/node_{lab}")
    if CAPTURE:
        add_captured_loss(machine)
    if COMPOSE:
        add_compose_project(machine)
    if PICTURES:
        add_partition_picture(machine)
    if DEMOS:
        add_demo_tools(machine)
    engine = Engine()
    try:
        if engine.missing:
            raise Unavailable(engine.missing)
        return machine.run(AGENT_IMAGE, script(), LIMIT_S, CPUS) if build_agent_image() else ""
    finally:
        engine.stop()


def main():
    try:
        with tempfile.TemporaryDirectory(prefix="dlab-netem-") as folder:
            output = run_in_vm(pathlib.Path(folder))
    except Unavailable as why:
        for name in NAMES:
            tally.skip(name, why)
    else:
        passed = re.findall(r"^  ok +(.*)  \d+ s", output, re.M)
        if SCREENS or passed != NAMES:
            print(output if SCREENS else output[-20000:].replace("\x1b", ""))
        tally.check_all({name: name in passed for name in NAMES})
    tally.finish()


if __name__ == "__main__":
    main()
