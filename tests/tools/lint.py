#!/usr/bin/env python3
"""Runs the linters, and mypy outside tests/. usage: lint.py [FILE...] (through `make lint`, which sets LINT_CFLAGS)

Without arguments it checks every source file that lint-exempt.txt does not list. Links are skipped.
clang-tidy's path analysis is slow, so it runs only on files that are named, or with DLAB_SOAK=1.
"""
import concurrent.futures
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = (".ci", "core", "docker", "labs", "solutions", "stages", "tests", "tui")
# Only tests/labs/real_libraries.py installs the libraries that these need, so it lints them.
ADAPTERS = ROOT / "tests/nodes/libraries"
LANGUAGES = {".c": "c", ".h": "c", ".py": "python", ".pyi": "python", ".sh": "shell", ".bash": "shell", ".go": "go",
             ".js": "javascript", ".cjs": "commonjs", ".ts": "typescript", ".java": "java", ".rs": "rust"}
# Whether the types of Node.js are installed depends on where it came from, so its own API stays unchecked.
NODE_TYPES = """declare module "node:*";
declare const Buffer: any, console: any, process: any, TextDecoder: any, URL: any, __dirname: string, performance: any;
declare const clearInterval: any, clearTimeout: any, setImmediate: any, setInterval: any, setTimeout: any;
declare const AbortController: any, AbortSignal: any, DOMException: any;
"""
PATH_ANALYSIS = bool(sys.argv[1:] or os.environ.get("DLAB_SOAK"))


class Check(NamedTuple):
    name: str
    command: list[str]
    cwd: Path = ROOT


def language(path: Path) -> str:
    if path.suffix:
        return LANGUAGES.get(path.suffix, "")
    with path.open("rb") as file:
        shebang = re.match(rb"#!.*\b(python3|sh|bash)\b", file.readline(200))
    if not shebang:
        return ""
    return "python" if shebang[1] == b"python3" else "shell"


def new_files() -> list[Path]:
    exempt = set(Path("tests/tools/lint-exempt.txt").read_text().splitlines())
    return sorted(path for folder in FOLDERS for path in Path(folder).rglob("*")
                  if path.is_file() and str(path) not in exempt)


def c_check(path: Path) -> Check:
    flags = shlex.split(os.environ["LINT_CFLAGS"])
    # Nodes and helper programs define the feature macro themselves.
    flags += ["-Wno-macro-redefined"]
    if path.suffix == ".h":
        flags += ["-Wno-unused-function", "-Wno-unused-const-variable"]
    if path.parts[0] == "solutions":
        # The SDK is a header. Following every call into its JSON parser takes a minute for each solution.
        flags += ["-Xclang", "-analyzer-config", "-Xclang", "mode=shallow"]
    fewer = [] if PATH_ANALYSIS else ["--checks=-clang-analyzer-*"]
    command = ["clang-tidy-22", "--quiet", "--config-file=.clang-tidy", *fewer, str(path), "--", "-xc", *flags]
    return Check(f"clang-tidy {path}", command)


def type_check(path: Path) -> Check:
    """One file at a time, because module names repeat. The exempt modules that it imports have no annotations."""
    cache = Path(os.environ.get("BUILD", "build"), "mypy")
    return Check(f"mypy {path}", ["mypy", "--strict", "--allow-untyped-calls", "--follow-imports=silent",
                                  "--python-version=3.9", f"--cache-dir={cache}", str(path)])


def go_check(path: Path) -> Check:
    in_module = any((folder / "go.mod").exists() for folder in path.parents)
    return Check(f"go vet {path}", ["go", "vet", "." if in_module else path.name], path.parent)


def stage(paths: list[Path], name: str, scratch: Path) -> tuple[Path, list[Path]]:
    """Lays files out as in a workspace: the SDK at the top, and each program one folder below it."""
    work, sdk = scratch / name, Path("core/sdk", name)
    work.mkdir()
    if sdk.is_dir():
        shutil.copytree(sdk, work, dirs_exist_ok=True)
    programs = []
    for path in paths:
        if path.resolve().parent != sdk.resolve():
            programs.append(Path(re.sub(r"\W", "_", str(path.parent)), path.name))
            (work / programs[-1].parent).mkdir(exist_ok=True)
            shutil.copy(path, work / programs[-1])
    return work, programs


def new_workspace(folder: Path) -> Path:
    """One in TypeScript, for the types of the labs' messages."""
    dlab = ROOT / os.environ.get("BUILD", "build") / "dlab"
    subprocess.run([dlab, "new", folder, "--lang", "typescript"], check=True, stdout=subprocess.DEVNULL)
    return folder


def javascript_check(work: Path, programs: list[Path]) -> Check:
    (work / "node.d.ts").write_text(NODE_TYPES)
    if (work / "dlab.js").exists():
        shutil.copy(new_workspace(work.with_name("contracts")) / "dlab_contracts.d.ts", work)
    return Check("tsc", ["tsc", "--noEmit", "--allowJs", "--checkJs", "--strict", "--skipLibCheck",
                         "--target", "es2022", "--lib", "es2022", "--module", "es2022", "--typeRoots", "none",
                         *map(str, [*work.glob("*.d.ts"), *work.glob("*.js"), *programs])], work)


def typescript_check(paths: list[Path], scratch: Path) -> Check:
    """The solutions replace the starters, so that they find each other."""
    work = new_workspace(scratch / "typescript")
    for folder in Path().glob("solutions/*/typescript"):
        shutil.copytree(folder, work / folder.parent.name, dirs_exist_ok=True)
    for path in (path for path in paths if path.parts[0] != "solutions"):
        shutil.copytree(path.parent, work / re.sub(r"\W", "_", str(path.parent)), dirs_exist_ok=True)
    return Check("tsc, TypeScript", [str(ROOT / "build/type-checkers/node_modules/.bin/tsc")], work)


def commonjs_check(paths: list[Path], scratch: Path) -> Check:
    (scratch / "node.d.ts").write_text(NODE_TYPES)
    return Check("tsc, CommonJS", ["tsc", "--noEmit", "--allowJs", "--checkJs", "--strict", "--skipLibCheck",
                                   "--target", "es2022", "--lib", "es2022", "--module", "commonjs",
                                   "--typeRoots", "none", str(scratch / "node.d.ts"), *map(str, paths)])


def browser_check(path: Path) -> Check:
    return Check(f"tsc {path}", ["tsc", "--noEmit", "--allowJs", "--checkJs", "--strict", "--skipLibCheck",
                                 "--target", "es2022", "--lib", "es2022,dom", "--typeRoots", "none", str(path)])


def java_check(work: Path, programs: list[Path]) -> Check:
    """Each class Main is renamed after its folder, so that one run of the compiler is enough."""
    for path in (work / program for program in programs if (work / "host" / program.name).exists()):
        path.unlink()  # the SDK has it already
    for path in (work / program for program in programs if program.name == "Main.java"):
        name = f"Main_{path.parent.name}"
        path.with_name(f"{name}.java").write_text(re.sub(r"\bMain\b", name, path.read_text()))
        path.unlink()
    return Check("javac", ["javac", "-J-XX:+UseSerialGC", "-J-XX:TieredStopAtLevel=1", "-Xlint:all", "-Werror",
                           "-cp", "/usr/share/java/gson.jar", "-d", "classes", *map(str, work.rglob("*.java"))], work)


def rust_check(work: Path, programs: list[Path]) -> Check:
    rustc = "rustc --edition 2021 -D warnings --emit=metadata"
    commands = [f"{rustc} --crate-type rlib dlab.rs"] if (work / "dlab.rs").exists() else []
    # The solution of raft is also a library, on which that of raft-kv depends.
    library = ROOT / "solutions/raft/rust/lib.rs"
    if library.exists():
        commands.append(f"{rustc} -L . --extern dlab --crate-type rlib --crate-name raft {shlex.quote(str(library))}")
    commands += [f"{rustc} -L . --extern dlab --extern raft {shlex.quote(str(program))}" for program in programs
                 if program.name == "main.rs" or program.parent.name != "solutions_raft_rust"]
    # The distribution's compiler comes first, because newer ones add warnings.
    return Check("rustc", ["sh", "-ec", "\n".join(["PATH=/usr/bin:$PATH", *commands])], work)


def checks(paths: list[Path], scratch: Path) -> Iterator[Check]:
    paths = [path for path in paths if ADAPTERS not in path.resolve().parents]
    files = {name: [path for path in paths if language(path) == name] for name in set(LANGUAGES.values())}
    yield from map(c_check, files["c"])
    yield from map(go_check, files["go"])
    in_browser = [path for path in files["javascript"]
                  if {ROOT / "tui", ROOT / "core/export", ROOT / "core/serve"} & set(path.resolve().parents)]
    files["javascript"] = [path for path in files["javascript"] if path not in in_browser]
    yield from map(browser_check, in_browser)
    if commonjs := [path for path in files["commonjs"] if ROOT / "tests" not in path.resolve().parents]:
        yield commonjs_check(commonjs, scratch)
    if files["typescript"]:
        yield typescript_check(files["typescript"], scratch)
    for name, check in (("javascript", javascript_check), ("java", java_check), ("rust", rust_check)):
        if files[name]:
            yield check(*stage(files[name], name, scratch))
    untyped = {ROOT / "tests", ROOT / "solutions/demos"}  # a demo node loads its base class by path, which mypy cannot
    yield from (type_check(path) for path in files["python"] if untyped.isdisjoint(path.resolve().parents))
    if files["python"]:
        yield Check("flake8", ["flake8", *map(str, files["python"])])
    if files["shell"]:
        yield Check("shellcheck", ["shellcheck", "-x", "--source-path=SCRIPTDIR", *map(str, files["shell"])])


def passes(check: Check) -> bool:
    done = subprocess.run(check.command, cwd=check.cwd, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode:
        print(f"FAILED {check.name}\n{done.stdout}", flush=True)
    return done.returncode == 0


def main() -> int:
    os.chdir(ROOT)
    references = [*Path().glob("solutions/*/python"), *Path().glob("stages/*/*/*/solution/python")]
    os.environ["MYPYPATH"] = os.pathsep.join(["core/sdk/python", "core/sdk/grader", "core/sdk/server",
                                              "tests/tools/stubs",
                                              *map(str, references)])
    paths = [Path(name) for name in sys.argv[1:]] or new_files()
    for path in paths:
        if not path.is_file():
            sys.exit(f"lint: no such file: {path}")
    with tempfile.TemporaryDirectory() as scratch, concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(passes, checks(paths, Path(scratch))))
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
