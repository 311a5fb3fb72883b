#!/usr/bin/env python3
"""Who may include whom, and how long a line may be. Reads core/, labs/, tui/, docker/, solutions/, prints what breaks the rules.

The layers are the tables of folders in core/README.md and tui/README.md: a file includes headers of its own folder and of
those above it. An include names its header's folder, unless that is the file's own, or the file belongs to a lab.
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


def folders_in_table(top, heading):
    section = (ROOT / top / "README.md").read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"^\| `([\w/]+?)/?` \|", section, re.M)


ROOMS = folders_in_table("core", "Layers")
TUI_LAYERS = folders_in_table("tui", "Layout")
AGENT_MAY = set(re.search(r"^AGENT_PARTS = ((?:.*\\\n)*.*)", (ROOT / "docker/agent.mk").read_text(), re.M)[1].split())
KIT_ROOMS = ["base", "trace", "trace/store", *(room for room in ROOMS if room.startswith("judge/"))]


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


def kit_rooms(name):
    """Where a lab's bare name may be found."""
    return [room for room in KIT_ROOMS if (ROOT / "core" / room / f"{name}.h").exists()]


def labs_may(name):
    return is_shared_by_labs(name) or (len(kit_rooms(name)) == 1 and name not in INSIDE_THE_JUDGE)


def tui_may(name):
    return name.partition("/")[0] not in ("process", "sandbox", "services", "fabric", "docker")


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
    for path in sources("tui"):
        mine = path.parent.name
        if mine not in TUI_LAYERS:
            yield path, 1, f"the file is in no layer; the layers are {', '.join(TUI_LAYERS)}"
            continue
        for number, name in includes(path):
            if name.rpartition("/")[0] in TUI_LAYERS[TUI_LAYERS.index(mine) + 1:]:
                yield path, number, f"tui/{mine} may not include {name}.h"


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
    for path in sources("core"):
        folder = path.parent.relative_to(ROOT / "core").as_posix()
        if folder not in (*ROOMS, "preload", "sdk/c") and path != ROOT / "core/cli/main.c":
            yield path, 1, f"the file is in no layer; the layers are {', '.join(ROOMS)}"
    for mine in ROOMS:
        for path in sorted(ROOT.glob(f"core/{mine}/*.[ch]")):
            for number, name in includes(path):
                room = name.rpartition("/")[0]
                if room in TUI_LAYERS or (room in ROOMS and layer_of(room) > layer_of(mine)):
                    yield path, number, f"{mine} may not include {name}.h"
    yield from broken_in_tui()
    yield from broken_in_labs()
    rules = {"labs": (labs_may, "a judge"), "tui": (tui_may, "the screen"),
             "docker": (lambda name: name in AGENT_MAY, "the agent"),
             "solutions": (lambda name: (ROOT / f"core/sdk/c/{name}.h").exists(), "a solution")}
    for folder, (may, who) in rules.items():
        for path in sources(folder):
            for number, name in includes(path):
                if not (path.parent / f"{name}.h").exists() and not may(name):
                    yield path, number, f"{who} may not include {name}.h"
    for path in [p for folder in ("core", *rules) for p in sources(folder)]:
        for number, name in includes(path):
            if "../" in name and not path.is_relative_to(ROOT / "solutions"):
                yield path, number, "name the header's folder from core/ or tui/, as in \"trace/event.h\""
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
