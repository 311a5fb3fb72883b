#!/usr/bin/env python3
"""The docker fabric's network faults on a kernel that has netem, in a virtual machine (netem_vm.py).

Everything is skipped, with the reason, if the VM cannot be built. DLAB_SOAK=1 adds the other faults, and lab tests.
"""
import pathlib
import re
import sys
import tempfile

from engine import AGENT_IMAGE, BUILD, ROOT, Engine, build_agent_image, soak
from netem_vm import Machine, Unavailable

LIMIT_S = 1800
CASES = ["*latency_is_one_way", "*loss_is_as_asked", *soak("*doubled", "*overtaken", "*rate*", "*cut*", "*heal*")]
LABS = soak(("sockets", "two-in-one"), ("broadcast", "loss"), ("raft", "log-follower"), ("sockets", "half-close"))
COUNT = len(CASES) + len(LABS) + 1

PRELUDE = r"""
try() { # NAME COMMAND...
    name=$1 began=$(date +%s); shift
    if "$@" >said 2>&1; then echo "  ok      $name  $(($(date +%s) - began)) s"
    else echo "  FAILED  $name"; tail -n 40 said; fi
}
export DLAB_HOME=/src
mkdir -m 755 /tmp/workspace && cd /tmp/workspace || exit 1
try "netem is used" sh -c "dlab doctor | grep -A1 -E 'docker|image|shaping' | tee seen; grep -q 'delay: netem' seen"
"""


def script():
    text = PRELUDE
    for case in CASES:
        text += f'try "{case}" timeout 120 test_contract docker "docker: test_{case}"\n'
    for lab, test in LABS:
        text += f'try "{lab} {test}" timeout 200 dlab test {lab} -t {test} --fabric docker -- /src/node_{lab}\n'
    return text


def run_in_vm(folder):
    machine = Machine(folder)
    machine.add_program(BUILD / "dlab", "/bin/dlab")
    machine.add_program(BUILD / "tests/test_contract", "/bin/test_contract")
    machine.add(ROOT / "tests/nodes")
    machine.add(ROOT / "stages", "/src/stages")
    for lab, _ in LABS:
        machine.add(BUILD / f"tests/bench/node_{lab}", f"/src/node_{lab}")
    engine = Engine()
    try:
        if engine.missing:
            raise Unavailable(engine.missing)
        return machine.run(AGENT_IMAGE, script(), LIMIT_S) if build_agent_image() else ""
    finally:
        engine.stop()


def main():
    try:
        with tempfile.TemporaryDirectory(prefix="dlab-netem-") as folder:
            output = run_in_vm(pathlib.Path(folder))
    except Unavailable as why:
        print(f"  all skipped: {why}\n0 passed, 0 failed, {COUNT} skipped")
        return 0
    passed = re.findall(r"^  ok .*", output, re.M)
    print("\n".join(passed) if len(passed) == COUNT else output[-20000:].replace("\x1b", ""))
    print(f"{len(passed)} passed, {COUNT - len(passed)} failed, 0 skipped")
    return 0 if len(passed) == COUNT else 1


if __name__ == "__main__":
    sys.exit(main())
