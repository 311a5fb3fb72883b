"""gdb's side of `dlab debug`: attaches to the waiting node, and stops in the next function of the learner that runs.

debug_node.h describes the environment and the notes.
"""
import functools
import os
import re

import gdb  # type: ignore

FOLDER = os.environ["DLAB_DEBUG_DIR"]
LIBRARY_PATH = re.compile(r"(^|/)dlab(_\w+)?\.(h|c|rs)$|^/usr/(include|lib|src)/|/\.cargo/|/\.rustup/")


class EventCommand(gdb.Command):  # type: ignore
    """Print the recorded event that the node is handling."""

    def invoke(self, argument: str, from_tty: bool) -> None:
        with open(os.path.join(FOLDER, "event"), encoding="utf-8") as file:
            gdb.write(file.read())


def note(letter: str) -> None:
    with open(os.path.join(FOLDER, "notes"), "w", encoding="ascii") as file:
        file.write(letter)


def quietly(command: str) -> str:
    return str(gdb.execute(command, to_string=True))


def is_learners(table: "gdb.Symtab") -> bool:
    """The standard library of Rust has relative paths too, but not to files on this machine."""
    return not LIBRARY_PATH.search(table.fullname()) and os.path.exists(table.fullname())


@functools.lru_cache(maxsize=None)
def is_learners_file(path: str) -> bool:
    try:
        return not LIBRARY_PATH.search(path) and is_learners(gdb.decode_line(f"'{path}':1")[1][0].symtab)
    except gdb.error:
        return False


def learners_functions() -> "list[tuple[str, int]]":
    """The file and line of each. Before the attach, gdb has not loaded any shared library."""
    places, path = set(), ""
    for line in quietly("info functions -n").splitlines():
        heading, function = re.fullmatch(r"File (.*):", line), re.match(r"(\d+):", line)
        if heading:
            path = heading[1]
        elif function and is_learners_file(path):
            places.add((path, int(function[1])))
    return sorted(places)


def return_point() -> "list[str]":
    """A node with its own read loop is inside its code already."""
    frame = gdb.newest_frame()
    while frame:
        table = frame.find_sal().symtab
        if table and is_learners(table) and not gdb.solib_name(frame.pc()):
            return [f"*{frame.pc():#x}"]
        frame = frame.older()
    return []


def attach() -> "list[gdb.Breakpoint]":
    for setting in ("confirm off", "print thread-events off", "debuginfod enabled off"):
        try:
            quietly("set " + setting)
        except gdb.error:
            pass  # an older gdb
    points = [gdb.Breakpoint(source=path, line=line, internal=True) for path, line in learners_functions()]
    quietly("attach " + os.environ["DLAB_DEBUG_PID"])
    points += [gdb.Breakpoint(address, internal=True) for address in return_point()]
    for point in points:
        point.silent = True
    return points


def main() -> None:
    EventCommand("event", gdb.COMMAND_USER)
    try:
        points = attach()
    except gdb.error as error:
        gdb.write(f"{error}\n")
        gdb.execute("quit 1")
    note("a")
    gdb.execute("continue")
    note("s")
    reached = any(point.hit_count for point in points)
    for point in points:
        point.delete()
    if reached:
        gdb.execute("frame")


main()
