#!/usr/bin/env python3
"""Every lab's pictures are true in a live run under load: `live_pictures.py [--sheet FOLDER] [LAB...]`.

The cluster runs without a fault, then one node is paused, and then each is crashed and restarted in turn. Every
picture of the Cluster view is checked at several times of each phase. --sheet also writes sheet.html, with a frame of
each phase, to look at.
"""
import argparse
import json
import re
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / folder) for folder in ("", "cli")]
from harness import BUILD, dlab, run, tally  # noqa: E402
from screen_truth import Cluster  # noqa: E402
from tiers import lab_ids  # noqa: E402

HEALTHY_MS, DOWN_MS, RECOVERY_MS = 3000, 1500, 1500
HEALTHY_FRAMES, DOWN_FRAMES = 20, 6

LIST_LINE = r" +(\d+\.\d{3} s  \S|… earlier events)"
ROW_HEADING = r"(?m)^.{1,3}?(?<!\w)NODE(?! n\d|( \S+){8})"  # but not a list of nodes, or a title
# What else stands for a node in a lab's first picture.
STAND_INS = {
    "cache": r"(web|cache) NODE",
    "causal": r"(?<=    )(\W )?NODE(?=( down| paused)?(    |\n))",
    "dfs": r"┌ (\W )?NODE",
    "lock": r"store NODE",
    "mapreduce": r"worker NODE",
    "quorum": r"┌ (\W )?NODE",
    "resilience": r"attempts at NODE",
    "saga": r"NODE(?=( down| paused)?: (flights|hotels|cars))",
    "sidecar": r"(host|sidecar) NODE",
    "shard": r"NODE(?= owns|.* is unavailable)",
    "stream": r"source NODE",
}
# How the first picture names an entry of a replica's log.
LOG_INDEXES = {"pbft": r"as #\d+", "raft-kv": r"#\d+", "replication": r"#\d+", "vr": r"\bv\d+", "zab": r"zxid \d+:\d+"}
NAMED_BY_VALUE = {"vr"}  # only the example requests give each entry a value of its own
# Here the tests' clients delete keys or provoke aborts and refusals, which a healthy cluster draws with a cross.
DRAWS_CROSSES = {"cache", "crdt", "exactly-once", "lsm", "reconcile", "saga", "three-phase-commit"}
LOAD, EXAMPLES = "load on", "load on examples"


class Frame(NamedTuple):
    """The picture, without the dashboard's frame and the list of events."""
    ms: int
    number: int
    lines: list[str]
    looks: list[str]

    @property
    def text(self) -> str:
        return "\n".join(self.lines)

    def require(self, holds: object, what: str) -> None:
        assert holds, f"picture {self.number} at {self.ms} ms: {what}\n{self.text}"


class Phase(NamedTuple):
    run: Path
    node: str   # "": all run
    state: str  # "healthy", "down" or "paused"
    times: list[int]


def draw(path: Path, form: str, times: list[int]) -> Iterator[dict]:
    return map(json.loads, run(BUILD / "tests/labs/live_frames", path, form, *times).splitlines())


def read_frame(drawn: dict) -> Frame:
    screen = drawn["screen"].split("\n")
    height = len(screen) // 2
    end = next((y for y in range(2, height) if re.match(LIST_LINE, screen[y])), height - 2)
    return Frame(drawn["ms"], drawn["picture"], screen[2:end], screen[height + 2:height + end])


def spread(start_ms: float, length_ms: int, count: int) -> list[int]:
    """Uneven steps, so that the frames meet all stages of a periodic request."""
    return [int(start_ms) + 3 + (length_ms // count - 3) * i + i * i % 7 for i in range(count)]


def play(lab: str, load: str, path: Path, script: list[str]) -> Cluster:
    lines = ["go 1500ms", *[load] * (lab != "sockets"), *script, ""]
    dlab("run", lab, "--as-demo", "--fabric", "sim", "--store", path, typed="\n".join(lines), cwd=path.parent)
    return Cluster(path)


def check_final_cells(events: list[tuple]) -> None:
    """The nodes' table puts a cross on a cell that changes after it was shown as final."""
    final: dict[tuple, object] = {}
    for _, ms, kind, node, _, _, text in events:
        if kind == "start":
            final = {place: value for place, value in final.items() if place[0] != node}
        shown = json.loads(text) if kind == "show" else {}
        for cell in shown.get("cells", [shown]) if shown and ":" not in shown["what"] else []:
            place, value = (node, shown["what"], str(cell.get("at"))), cell.get("text")
            assert final.pop(place, value) == value or value is None, f"at {ms} ms, {place} was final, but is {value}"
            if cell.get("settled"):
                final[place] = value


def play_phases(lab: str, load: str, folder: Path) -> list[Phase]:
    """The healthy phase has its own run, since a rule that a later fault breaks may mark earlier events as evidence."""
    healthy, faulty = folder / "healthy.db", folder / "faulty.db"
    cluster = play(lab, load, healthy, [f"go {HEALTHY_MS}ms"])
    end_ms = max(ms for _, ms, *_ in cluster.events)
    nodes = [node for node in reversed(cluster.nodes) if node in cluster.life]  # some labs do not survive n1's crash
    script = [f"go {RECOVERY_MS}ms"]
    for node, fault, repair in [(nodes[0], "pause", "resume"), *((node, "kill", "start") for node in nodes)]:
        script += [f"{fault} {node}", f"go {DOWN_MS}ms", f"{repair} {node}", f"go {RECOVERY_MS}ms"]
    events = play(lab, load, faulty, script).events
    check_final_cells(events)
    faults = [(ms, kind, node) for _, ms, kind, node, *_ in events if kind in ("exit", "pause")][:1 + len(nodes)]
    assert [node for _, _, node in faults] == [nodes[0], *nodes], f"a node ended by itself: {faults}"
    return [Phase(healthy, "", "healthy", spread(max(0, end_ms - HEALTHY_MS), HEALTHY_MS, HEALTHY_FRAMES)),
            *(Phase(faulty, node, "down" if kind == "exit" else "paused", spread(ms, DOWN_MS, DOWN_FRAMES))
              for ms, kind, node in faults)]


def check_healthy(frame: Frame) -> None:
    frame.require(not re.search("✗|‖|no majority", frame.text), "a mark of failure")
    frame.require(not re.search("[rR]", "".join(frame.looks)), "something is red")


def check_marked(lab: str, frame: Frame, phase: Phase) -> None:
    said = set(re.findall(r"\b(n\d+)[ !]+(?:[✗‖] (?:(?!n\d)\w+ )?)?(down|paused)\b", frame.text))  # "n2 ✗ g1 down"
    frame.require(said == {(phase.node, phase.state)}, f"{phase.node} is {phase.state}, but it says {said}")
    patterns = [ROW_HEADING, STAND_INS[lab]] if lab in STAND_INS and frame.number == 1 else [ROW_HEADING]
    for pattern in patterns:
        for found in re.finditer(pattern.replace("NODE", rf"{phase.node}\b"), frame.text):
            line_start = frame.text.rfind("\n", 0, found.start()) + 1
            before = frame.text[max(line_start, found.start() - 2):found.end()]
            after = frame.text[found.end():].partition("\n")[0]
            is_marked = re.search("[✗‖]", before) or re.match("[ !]+[✗‖]", after)
            frame.require(is_marked, f"{found[0].strip()!r} has no mark")


def check_columns(frame: Frame, index: str) -> None:
    """A block's texts are centred, so their middles are within a column of each other."""
    middles = [(entry[0], (text.start() + text.end()) / 2) for line in frame.lines
               for text in re.finditer(r"[^ ╎┃]+( [^ ╎┃]+)*", line) if (entry := re.search(index, text[0]))]
    for entry, x in middles:
        for other, other_x in middles:
            frame.require((entry == other) == (abs(x - other_x) <= 2), f"the columns of {entry} and {other}")


def write_sheet(folder: Path, lab: str, phases: list[Phase]) -> None:
    for phase in phases:
        name = "-".join(filter(None, (phase.state, phase.node)))
        (folder / f"{lab}.{name}.svg").write_text(next(draw(phase.run, "svg", [phase.times[-2]]))["screen"])


def read_frames(phases: list[Phase]) -> Iterator[tuple[Phase, Frame]]:
    for path in dict.fromkeys(phase.run for phase in phases):
        phase_at = {ms: phase for phase in phases if phase.run == path for ms in phase.times}
        frames = [read_frame(drawn) for drawn in draw(path, "text", list(phase_at))]
        assert {frame.ms for frame in frames} == set(phase_at)
        yield from ((phase_at[frame.ms], frame) for frame in frames)


def pictures_are_true(lab: str, load: str, sheet: Path | None) -> None:
    with tempfile.TemporaryDirectory() as folder:
        phases = play_phases(lab, load, Path(folder))
        if sheet:
            write_sheet(sheet, lab, phases)
        frames = list(read_frames(phases))
    for phase, frame in frames:
        if phase.node:
            check_marked(lab, frame, phase)
        else:
            check_healthy(frame)
        if lab in LOG_INDEXES and frame.number == 1:
            check_columns(frame, LOG_INDEXES[lab])
    first = "\n".join(frame.text for _, frame in frames if frame.number == 1)
    for table in [STAND_INS] if lab in NAMED_BY_VALUE and load == LOAD else [STAND_INS, LOG_INDEXES]:
        assert re.search(table.get(lab, "").replace("NODE", r"n\d+"), first), f"no picture has {table[lab]}"


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--sheet", type=Path)
    parser.add_argument("labs", nargs="*", default=lab_ids())
    options = parser.parse_args()
    if options.sheet:
        options.sheet.mkdir(parents=True, exist_ok=True)
    for lab in options.labs:
        for load in [LOAD] * (lab not in DRAWS_CROSSES) + [EXAMPLES] * (lab in DRAWS_CROSSES | NAMED_BY_VALUE):
            tally.attempt(f"{lab}, {load}: its pictures are true", pictures_are_true, lab, load, options.sheet)
    if options.sheet:
        images = (f'<img src="{image.name}" width="32%">' for image in sorted(options.sheet.glob("*.svg")))
        (options.sheet / "sheet.html").write_text("<!doctype html><title>Live pictures</title>\n" + "\n".join(images))
    tally.finish()


if __name__ == "__main__":
    main()
