#!/usr/bin/env python3
"""Labs, virtual time and disk faults on arm64, in an emulated machine (machine.py). usage: run.py [WORD...]

Words select the checks whose names contain them; `sample` selects the short ones of sample.py. ARM64_CPU names another
of QEMU's processor models, and ARM64_OPT replaces -O2. Everything is skipped, with the reason, if the machine cannot
be built.
"""
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
import machine
import sample
from machine import BUILD, COMPILER, ROOT, checked

LIMIT_S = 12 * 3600
PROGRAMS = ("dlab", "tests/cli/dlab", "tests/test_vtime", "tests/test_disk")
FOLDERS = ("tests/arm64", "tests/cli", "tests/nodes", "tests/right/sockets", "solutions", "core/sdk", "stages")
LSM = {"C": "nodes/lsm", "Python": "python3 solutions/lsm/python/lsm.py"}
# Name, command, and the sources of the programs that it needs in nodes/.
CHECKS = [
    ("processor: counter", "repeats nodes/processor counter", "tests/arm64/processor.c"),
    ("processor: exclusive stores", "repeats nodes/processor exclusive", "tests/arm64/processor.c"),
    ("processor: pause", "repeats nodes/processor pause", "tests/arm64/processor.c"),
    ("warp repeats in C", "repeats nodes/processor threads", "tests/arm64/processor.c"),
    ("warp repeats in Python", "repeats python3 -BS tests/arm64/seeded.py", ""),
    ("warp repeats in Go", "repeats nodes/seeded", "tests/arm64/seeded.go"),
    ("a threaded node repeats in C", "node_repeats tally calm nodes/rare_races none", "tests/nodes/rare_races.c"),
    ("a threaded node repeats in Python", "node_repeats tally calm python3 tests/nodes/threads.py", ""),
    ("a threaded node repeats in Go", "node_repeats raft elect-one nodes/raft", "tests/nodes/raft.go"),
    ("restricted: counter", "restricted repeats nodes/processor counter",
     "tests/arm64/restricted.c tests/arm64/processor.c"),
    ("restricted: Python", "restricted repeats python3 -BS tests/arm64/seeded.py", "tests/arm64/restricted.c"),
    ("restricted: Go", "restricted repeats nodes/seeded", "tests/arm64/restricted.c tests/arm64/seeded.go"),
    ("restricted: power loss", "restricted dlab test lsm -t wal-power --check-determinism -- nodes/lsm",
     "tests/arm64/restricted.c solutions/lsm/c/lsm.c"),
    ("test_disk", "$BUILD/tests/test_disk", ""),
    ("test_vtime", "$BUILD/tests/test_vtime", ""),
    *((f"lsm, one storm in {language}", f"dlab test lsm -t storm --seeds 1 --check-determinism -- {command}",
       "solutions/lsm/c/lsm.c" * (language == "C")) for language, command in LSM.items()),
    ("test_machine_faults", "python3 tests/cli/test_machine_faults.py", "tests/nodes/durable.c tests/nodes/durable_go"),
    ("test_warp", "python3 tests/cli/test_warp.py",
     "tests/nodes/clock_spin.c tests/nodes/runtime_start.c tests/nodes/temp_files.c"),
    ("polling.sh", "bash tests/cli/polling.sh $BUILD", "tests/nodes/polling.go"),
    ("sockets.sh", "bash tests/cli/sockets.sh $BUILD", ""),
    ("test_fork_snapshots", "python3 tests/cli/test_fork_snapshots.py", ""),
    ("warp.sh", "bash tests/cli/warp.sh $BUILD", "tests/cli/warp.sh"),
    *((f"lsm gets 100 in {language}", f"dlab test lsm -- {command}", "solutions/lsm/c/lsm.c" * (language == "C"))
      for language, command in LSM.items()),
]

PRELUDE = r"""
export DLAB_HOME=/src
dlab() { $wrapper /src/$BUILD/tests/cli/dlab "$@"; }
restricted() { wrapper=nodes/restricted "$@"; }
repeats() { # COMMAND...: a seed gives the same output twice, and another seed does not
    dlab warp -s 4 -- "$@" >first 2>&1 && dlab warp -s 4 -- "$@" >again 2>&1 && dlab warp -s 5 -- "$@" >other 2>&1 &&
        cmp first again && ! cmp -s first other && ! grep reproducible first other || { tail first again other; false; }
}
node_repeats() { dlab test "$1" -t "$2" --check-determinism -- "${@:3}" && ! grep -q 'proc\b' said; }
try() { # NAME COMMAND
    if (eval "$2") >said 2>&1; then
        echo "  ok      $1"
        grep -E '^ *skipped|passed' said | sed 's/^/            /'
    else
        echo "  FAILED  $1"
        tail -n 40 said
    fi
}
"""
# Compilers are too slow under emulation, so `cc` and `go` in the guest copy what the host has compiled.
COPYING_COMPILER = """#!/bin/bash
[ "$1" != version ] || exec cat /src/nodes/go-version
name=${PWD##*/}
while [ $# -gt 0 ]; do
    case $1 in -o) shift; output=$1 ;; *.c | *.go) name=${1##*/} ;; esac
    shift
done
cp "/src/nodes/${name%.*}" "$output"
"""
HERE_DOCUMENT = re.compile(r"cat >(\w+\.(?:c|go)) <<'(\w+)'\n(.*?\n)\2\n", re.DOTALL)


def compile_node(source, folder):
    """A shell script stands for the programs in its here-documents."""
    output = folder / source.stem
    if source.suffix == ".sh":
        for name, _, text in HERE_DOCUMENT.findall(source.read_text()):
            (folder / name).write_text(text)
            compile_node(folder / name, folder)
    elif source.suffix == ".c":
        checked(COMPILER, "-O1", "-pthread", "-I", ROOT / "core/sdk/c", "-o", output, source, "-lm")
    else:
        checked("go", "build", "-o", output, "." if source.is_dir() else source.name,
                cwd=source if source.is_dir() else source.parent, env=dict(os.environ, GOARCH="arm64", CGO_ENABLED="0"))


def assemble(files, checks):
    for name in FOLDERS:
        shutil.copytree(ROOT / name, files / name, symlinks=True)
    for name in ("harness.py", "harness.bash", "job.py", "waiting.py"):
        shutil.copy(ROOT / "tests" / name, files / "tests")
    for name in PROGRAMS:
        (files / BUILD.name / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(BUILD / name, files / BUILD.name / name)
    for name in ("nodes", "bin"):
        (files / name).mkdir()
    for source in {source for _, _, sources in checks for source in sources.split()}:
        compile_node(ROOT / source, files / "nodes")
    (files / "nodes/go-version").write_bytes(subprocess.check_output(["go", "version"]))
    for name in ("cc", "go"):
        (files / "bin" / name).write_text(COPYING_COMPILER)
        (files / "bin" / name).chmod(0o755)


def selected(checks):
    return [check for check in checks if not sys.argv[1:] or any(word in check[0] for word in sys.argv[1:])]


def guest_script(files, samples, checks):
    """The guest also gets the files at the host's path, which compilers write into debug information."""
    commands = [(name, prepare(files, *arguments)) for name, prepare, *arguments in samples]
    commands += [(name, command) for name, command, _ in checks]
    path = shlex.quote(str(files))
    return (f"{PRELUDE}{sample.FUNCTIONS}mkdir -p {path} && busybox mount --bind /src {path}\n" +
            "".join(f"try {shlex.quote(name)} {shlex.quote(command)}\n" for name, command in commands))


def main():
    samples, checks = selected(sample.checks()), selected(CHECKS)
    names = [name for name, *_ in samples + checks]
    if not names:
        sys.exit("No check matches. Their names are:\n" + "\n".join(name for name, *_ in [*sample.checks(), *CHECKS]))
    try:
        machine.prepare_system()
    except machine.Unavailable as reason:
        print(f"skipped: arm64 ({reason})\n0 passed, 0 failed, {len(names)} skipped")
        return 0
    machine.cross_make(PROGRAMS)
    passed = 0
    with tempfile.TemporaryDirectory() as folder:
        files = pathlib.Path(folder).resolve() / "files"
        assemble(files, checks)
        script = guest_script(files, samples, checks)
        for line in machine.run(files, script, os.environ.get("ARM64_CPU", "neoverse-n1"), LIMIT_S):
            print(line, flush=True)
            passed += line.startswith("  ok      ") and line[10:] in names
    print(f"{passed} passed, {len(names) - passed} failed")
    return int(passed != len(names))


if __name__ == "__main__":
    sys.exit(main())
