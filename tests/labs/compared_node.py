"""Runs a wrong node, and prints a line in each step in which its faulty code makes a difference.

usage: compared_node.py FILE [INPUT...]

The wrong node must be a subclass of a correct one, and keep its files with `save`. When a step first calls an
overriding method, the process forks, and the child finishes the step with the inherited methods. If the two end with
different messages, timers, saved values or variables, the step is damaging. Variables that only the wrong node has are
ignored.

An INPUT is the type of a message, or `timer:NAME` with the first word of a timer's name. If any are given, only the
steps with those inputs are compared.
"""
import functools
import os
import re
import runpy
import sys
import types

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
sys.path.insert(0, f"{ROOT}/core/sdk/python")
import dlab

MARK = "damaging step:"


def input_of(msg):
    body = msg["body"]
    if msg["src"] == "dlab" and body.get("type") == "timer":
        return "timer:" + re.match(r"[A-Za-z_]*", body["name"])[0]
    return str(body.get("type"))


def words_in(classes):
    words = set()
    for module in {sys.modules[one.__module__] for one in classes if one is not object}:
        with open(module.__file__) as file:
            words.update(re.findall(r"\w+", file.read()))
    return words


class ComparedNode(dlab.Node):
    inputs = []

    def __init__(self):
        super().__init__()
        self._may_fork = self._is_correct = False
        self._child = None  # its pid, and the pipe on which it reports its outcome
        self._saved, self._objects, self._correct_names = {}, {}, set()
        for value in list(vars(sys.modules["__main__"]).values()):
            if isinstance(value, type) and value.__module__ == "__main__":
                self._watch_class(value)

    def _watch_class(self, wrong):
        self._correct_names |= words_in(wrong.__mro__[1:])
        for name, method in list(vars(wrong).items()):
            inherited = getattr(wrong.__base__, name, None)
            if isinstance(method, types.FunctionType) and inherited and name != "__init__":
                setattr(wrong, name, self._either(method, inherited))

    def _either(self, faulty, inherited):
        @functools.wraps(faulty)
        def method(owner, *args, **options):
            if self._may_fork:
                self._objects = [owner, *(getattr(handler, "__self__", None) for handler in self._handlers.values())]
                self._fork()
            return (inherited if self._is_correct else faulty)(owner, *args, **options)
        return method

    def _fork(self):
        reader, writer = os.pipe()
        pid = os.fork()
        self._may_fork, self._is_correct = False, pid == 0
        self._child = pid, writer if self._is_correct else reader
        os.close(reader if self._is_correct else writer)
        if self._is_correct:
            os.dup2(os.open(os.devnull, os.O_WRONLY), 2)
            os.remove = lambda path: None  # the files belong to the parent

    def _plain(self, value, seen):
        """The value as nested tuples and sets, which can be hashed."""
        if value is None or isinstance(value, (str, int, float, bytes)):
            return repr(value)
        if isinstance(value, dict):
            return frozenset((repr(key), self._plain(item, seen)) for key, item in value.items())
        if isinstance(value, (set, frozenset)):
            return frozenset(self._plain(item, seen) for item in value)
        if hasattr(value, "__len__") and hasattr(value, "__iter__"):
            return tuple(self._plain(item, seen) for item in value)
        if callable(value) or value is self or id(value) in seen or not hasattr(value, "__dict__"):
            return ""
        seen.add(id(value))
        return self._plain({name: item for name, item in vars(value).items() if name in self._correct_names}, seen)

    def _outcome(self, has_crashed):
        sent = sorted(line for line in self._out if '"type":"show"' not in line)
        return str(hash(self._plain([has_crashed, sent, self._saved, self._objects], set()))).encode()

    def _compare(self, name, has_crashed):
        (pid, pipe), outcome = self._child, self._outcome(has_crashed)
        if self._is_correct:
            os.write(pipe, outcome)
            os._exit(0)
        if os.read(pipe, 100) != outcome:
            self.log(f"{MARK} {name}")
        os.close(pipe)
        os.waitpid(pid, 0)

    def _dispatch(self, msg):
        name, has_crashed = input_of(msg), True
        self._may_fork, self._child, self._saved = name in self.inputs or not self.inputs, None, {}
        try:
            super()._dispatch(msg)
            has_crashed = False
        finally:
            self._may_fork = False
            if self._child:
                self._compare(name, has_crashed)

    def save(self, name, value):
        self._saved[name] = dlab._encode(value)
        return self._is_correct or super().save(name, value)


def main():
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    _, file, *ComparedNode.inputs = sys.argv
    dlab.Node = ComparedNode
    sys.argv = [file]
    runpy.run_path(file, run_name="__main__")


if __name__ == "__main__":
    main()
