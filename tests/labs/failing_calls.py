"""Finds the calls in a grader's C source that fail a run, and the helpers that hide their callers.

A run reports the last CHECK_HERE before its failure, so each call of a macro that contains CHECK_HERE is a place.
A call such as `(play_fail)(p, &f)` bypasses the macro, and keeps the place of its function's caller.
"""
import re
from typing import NamedTuple

from findings import blanked, bracketed

FUNCTION = re.compile(r"^([\w\[][^;{}=#]*?)\b(\w+)\)?\(([^;{}]*)\)\n(\{\n.*?^\})", re.M | re.S)
MACRO = re.compile(r"^#define (\w+)\(((?:.*\\\n)*.*)", re.M)
CALL = re.compile(r"\b(\w+)\)?\(")
BYPASS = re.compile(r"^\t+\((?!void\))\w+\)\(", re.M)


class Place(NamedTuple):
    name: str
    file: str
    lines: range

    def __str__(self):
        return f"{self.name} ({self.file}:{self.lines.start})"


class Function:
    def __init__(self, match):
        self.specifiers, self.name, self.parameters, self.body = match.groups()
        self.span, self.is_static = match.span(4), "static" in self.specifiers
        self.callees = set(CALL.findall(self.body))

    def leaves_decision_to_caller(self, failing):
        """Whether it always calls one of the names in `failing`, or does so if a bool parameter says so."""
        if not (names := "|".join(self.callees & failing)):
            return False
        body = self.body
        for flag in re.findall(r"\bbool (\w+)", self.parameters):
            body = re.sub(rf"^\tif \(!?{flag}\)( \{{)?\s+(return;)?", "\t", body, flags=re.M)
        before_return = re.split(r"\breturn\b", body)[0]
        return "noreturn" in self.specifiers.lower() or bool(re.search(rf"^\t\(?({names})\)?\(", before_return, re.M))


def macros_in(code):
    """The names that each macro calls."""
    return {name: set(CALL.findall(body)) for name, body in MACRO.findall(code)}


class Source:
    """`header_macros` are those of the headers that the file may include."""

    def __init__(self, file, text, header_macros):
        self.file, self.code = file, blanked(text)
        self.functions = [Function(match) for match in FUNCTION.finditer(self.code)]
        self.statics = {function.name for function in self.functions if function.is_static}
        macros = {name: header_macros[name] for name in header_macros.keys() - self.statics} | macros_in(self.code)
        self.wrapped = {name for callees in macros.values() if "CHECK_HERE" in callees for name in callees}
        self.recording = {"CHECK_HERE"}
        while more := {name for name, callees in macros.items() if callees & self.recording} - self.recording:
            self.recording |= more

    def recording_calls(self, function):
        return [call for call in CALL.finditer(self.code, *function.span) if call[0][:-1] in self.recording]

    def places(self):
        for function in self.functions:
            for number, call in enumerate(self.recording_calls(function), 1):
                end = call.end() - 1 + len(bracketed(self.code, call.end() - 1))
                name = f"{self.file.rpartition('/')[2]}:{function.name}" + (f"#{number}" if number > 1 else "")
                first, last = (self.code.count("\n", 0, at) + 1 for at in (call.start(), end))
                yield Place(name, self.file, range(first, last + 1))

    def unrecorded_calls(self, name):
        bodies = [function.body for function in self.functions if name in function.callees]
        return 0 if name in self.recording else len(re.findall(rf"\b{name}\((?!CHECK_HERE)", "".join(bodies)))


def helpers(sources):
    """The source of each function that fails a run whenever its caller wants, directly or through another one."""
    found, before = {}, None
    while len(found) != before:
        before = len(found)
        exported = {function.name for function in found if not function.is_static}
        for source in sources:
            own = {function.name for function in source.functions if function in found}
            failing = source.recording | own | (exported - source.statics)
            found |= {function: source for function in source.functions if function.leaves_decision_to_caller(failing)}
    return found


def hidden_checks(sources):
    """Describes each helper that makes several checks share a place."""
    for function, home in helpers(sources).items():
        name, is_wrapped = function.name, function.name in home.wrapped
        callers = [home] if function.is_static else [source for source in sources if name not in source.statics]
        calls = sum(source.unrecorded_calls(name) for source in callers)
        if calls > 1 or (is_wrapped and (calls or len(BYPASS.findall(function.body)) != 1)):
            yield (f"{home.file}: {name} hides the checks that call it. It needs a macro with CHECK_HERE, and one call "
                   f"such as `(play_fail)(p, &f)` (tests/README.md, \"Every check fails\")")
