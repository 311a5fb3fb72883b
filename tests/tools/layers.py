#!/usr/bin/env python3
"""Who may include whom, and how long a line may be. Reads core/, labs/, tui/, docker/, solutions/, prints what breaks the rules.

The rooms of core/ stand in the Makefile (ROOMS), in their order: a file includes headers of its own room and of those before it.
"""
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
INSIDE_THE_JUDGE = {"play", "run"}  # what drives a test: for core/judge, the command line and the screen, never for a lab
ONLY_CURSES = "tui/screen/term.c"
LINE_MAX, TAB_WIDTH = 120, 4
CODE = {".c", ".h", ".py", ".sh", ".bash", ".go", ".js", ".java", ".rs", ".css"}
SHORT_LINES = ["core", "labs", "tui", "docker", "tests"]


def makefile_list(name, file="Makefile"):
    return re.search(rf"^{name} = (.*)$", (ROOT / file).read_text(), re.M).group(1).split()


ROOMS = makefile_list("ROOMS")
AGENT_MAY = set(makefile_list("AGENT_PARTS", "docker/agent.mk")) | {"lanes"}


def layer_of(room):
    """A room inside another room shares its layer."""
    parent = room.rpartition("/")[0]
    return ROOMS.index(parent if parent in ROOMS else room)


def includes(path):
    for number, line in enumerate(path.read_text().splitlines(), 1):
        match = re.match(r'\s*#\s*include\s*"([^"]+)\.h"', line)
        if match:
            yield number, match.group(1)


def sources(folder):
    return sorted(ROOT.glob(f"{folder}/**/*.[ch]"))


def rooms_of_headers():
    """Each header's room; and those names that stand in two rooms, where an #include could mean either."""
    room, twice = {}, []
    for path in (p for r in ROOMS for p in sorted(ROOT.glob(f"core/{r}/*.h"))):
        if path.stem in room:
            twice.append(path)
        room[path.stem] = str(path.parent.relative_to(ROOT / "core"))
    return room, twice


def labs_may(name, room):
    return room in ("base", "trace", "trace/store") or ((room or "").startswith("judge/") and name not in INSIDE_THE_JUDGE)


def tui_may(name, room):
    return (room or "").partition("/")[0] not in ("process", "sandbox", "services", "fabric", "docker")


def long_lines():
    """Of the files that the linter skips, only C is checked, and a tab counts as one column."""
    exempt = {ROOT / name for name in (ROOT / "tests/tools/lint-exempt.txt").read_text().splitlines()}
    old_c = exempt.intersection(path for folder in SHORT_LINES for path in sources(folder))
    for path in sorted(p for folder in (*SHORT_LINES, "solutions", "stages") for p in (ROOT / folder).rglob("*")):
        if path in old_c or (path.suffix in CODE and path not in exempt and path.is_file()):
            for number, line in enumerate(path.read_text(errors="replace").split("\n"), 1):
                if (width := len(line.expandtabs(1 if path in old_c else TAB_WIDTH))) > LINE_MAX:
                    yield path, number, f"{width} columns in a line; at most {LINE_MAX}"


def broken_in_tui():
    layers = makefile_list("TUI_LAYERS")
    rank = {path.stem: n for n, layer in enumerate(layers) for path in ROOT.glob(f"tui/{layer}/*.h")}
    for path in sources("tui"):
        if path.parent.name not in layers:
            yield path, 1, f"the file is in no layer; the layers are {', '.join(layers)}"
            continue
        for number, name in includes(path):
            if rank.get(name, 0) > layers.index(path.parent.name):
                yield path, number, f"tui/{path.parent.name} may not include {name}.h of tui/{layers[rank[name]]}"


def is_shared_by_labs(name):
    exists = any((ROOT / home / f"{name}.h").exists() for home in ("core/judge", "labs"))
    return name.startswith(("parts/", "kv/")) and name.count("/") == 1 and exists


def broken_in_labs():
    """A lab's folder is private to it."""
    for folder in (path for path in (ROOT / "labs").iterdir() if path.is_dir() and path.name != "parts"):
        if not (folder / f"{folder.name}.c").exists():
            yield folder, 1, f"a lab's folder needs {folder.name}.c"
    for path in sources("labs"):
        for number, line in enumerate(path.read_text().splitlines(), 1):
            if re.search(r"play_test\(\S+\)->id\b", line):
                yield path, number, "a lab may not ask which test is running; give the test a phase (phase.h)"
        for number, name in includes(path):
            if "/" in name and not is_shared_by_labs(name):
                yield path, number, f"a lab may not include {name}.h; code that labs share belongs in core/judge"


def broken():
    room, twice = rooms_of_headers()
    for path in twice:
        yield path, 1, "a header of this name stands in another room"
    for path in sources("core"):
        folder = path.parent.relative_to(ROOT / "core").as_posix()
        if folder not in (*ROOMS, "preload", "sdk/c") and path != ROOT / "core/cli/main.c":
            yield path, 1, f"the file is in no layer; the layers are {', '.join(ROOMS)}"
    for mine in ROOMS:
        for path in sorted(ROOT.glob(f"core/{mine}/*.[ch]")):
            for number, name in includes(path):
                name = name.rpartition("/")[2]
                if name in room and layer_of(room[name]) > layer_of(mine):
                    yield path, number, f"{mine} may not include {name}.h of {room[name]}"
    yield from broken_in_tui()
    yield from broken_in_labs()
    rules = {"labs": (lambda n, r: is_shared_by_labs(n) or labs_may(n, r), "a judge"), "tui": (tui_may, "the screen"), "docker": (lambda n, r: n in AGENT_MAY, "the agent"),
             "solutions": (lambda n, r: (ROOT / f"core/sdk/c/{n}.h").exists(), "a solution")}
    for folder, (may, who) in rules.items():
        for path in sources(folder):
            for number, name in includes(path):
                if not (path.parent / f"{name}.h").exists() and not may(name, room.get(name)):
                    yield path, number, f"{who} may not include {name}.h"
    for path in [p for folder in ("core", *rules) for p in sources(folder)]:
        for number, name in includes(path):
            if "tests/" in name:
                yield path, number, "nothing includes tests"
        if path != ROOT / ONLY_CURSES and re.search(r"#\s*include\s*<(n?cursesw?|term)\.h", path.read_text()):
            yield path, 1, f"only {ONLY_CURSES} knows ncurses"


def invalid_on_windows():
    """One such path makes Git for Windows refuse the whole checkout."""
    reserved = re.compile(r'^(aux|con|nul|prn|com[1-9]|lpt[1-9])(\.|$)|[. ]$|[:*?"<>|\\]', re.I)
    spellings = {}
    for path in (path for folder in (*SHORT_LINES, "solutions", "stages") for path in (ROOT / folder).rglob("*")):
        if reserved.search(path.name):
            yield path, 1, "Windows does not allow this name"
        if path.is_symlink():
            yield path, 1, "on Windows, a symbolic link becomes a text file"
        if spellings.setdefault(str(path).lower(), path) != path:
            yield path, 1, "on Windows, this is the same path as another"


def main():
    found = [*broken(), *long_lines(), *invalid_on_windows()]
    problems = [f"{path.relative_to(ROOT)}:{number}: {what}" for path, number, what in found]
    print("\n".join([*problems, f"{int(not problems)} passed, {len(problems)} failed"]))
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
