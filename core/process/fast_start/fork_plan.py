"""Reads a Python program without running it, and writes the plan that a server of snapshot_server.c follows.

dlab runs `python3 [FLAGS] -c THIS MODE SCRIPT`, where MODE is "lockstep" or "vtime". The plan is the line "plan", a
line with the standard modules to load in advance, and the program's compiled files in marshal format. There is no
output if a forked node could differ from a cold one.

The source may be hostile. This process has no data folder and limits its own memory and time.
"""
import sys

SEARCH_PATH = [path for path in sys.path if path]
sys.path[:] = SEARCH_PATH

import os  # noqa: E402

LIBRARY = os.path.dirname(os.__file__)
LIBRARY_PATH = [path for path in SEARCH_PATH if path == LIBRARY or path.endswith("/lib-dynload")]
sys.path[:] = LIBRARY_PATH

import ast  # noqa: E402
import dis  # noqa: E402
import io  # noqa: E402
import marshal  # noqa: E402
import resource  # noqa: E402
import signal  # noqa: E402
from collections.abc import Iterator  # noqa: E402
from importlib.machinery import PathFinder  # noqa: E402
from types import CodeType  # noqa: E402

MEMORY_BYTES = 512 << 20
SOURCE_BYTES = 1 << 20  # of all files together
PLAN_BYTES = 2 << 20
SECONDS = 10
# As in fork_server.py.
STACK_WORDS = (b"print_stack", b"format_stack", b"extract_stack", b"stack_info", b"inspect.stack", b"f_back",
               b"faulthandler")
# In virtual time, an import takes time once a thread or process has started, or the program has waited.
WAITING = frozenset("fork input poll popen posix_spawn select sleep start_new_thread stdin system".split())
CONCURRENT = frozenset("asyncio concurrent multiprocessing subprocess threading".split())


def imports_of(statement: ast.AST) -> "list[str]":
    """Dotted names. Some name an attribute of a module, and a relative one starts with a dot."""
    if isinstance(statement, ast.Import):
        return [alias.name for alias in statement.names]
    if isinstance(statement, ast.ImportFrom):
        module = "." * statement.level + (statement.module or "")
        return [module, *(f"{module}.{alias.name}" if statement.module else module + alias.name
                          for alias in statement.names)]
    return []


def statements_in(tree: ast.AST) -> "list[ast.AST]":
    """As ast.walk, but without the expressions, which are most of a tree."""
    found = [tree]
    for node in found:
        for block in "body", "handlers", "cases", "orelse", "finalbody":
            found += getattr(node, block, ())
    return found


def has_several_orders(constant: object) -> bool:
    return isinstance(constant, frozenset) and len(constant) > 1


def depends_on_set_order(code: CodeType) -> bool:
    """A set that the compiler made can iterate in another order after marshal has stored it. `x in {...}` does not
    care."""
    if any(map(has_several_orders, code.co_consts)):
        steps = list(dis.get_instructions(code))
        if any(has_several_orders(load.argval) and use.opname != "CONTAINS_OP" for load, use in zip(steps, steps[1:])):
            return True
    return any(depends_on_set_order(inner) for inner in code.co_consts if isinstance(inner, CodeType))


def names_in(tree: ast.AST) -> "set[str]":
    return {getattr(node, "attr", getattr(node, "id", "")) for node in ast.walk(tree)}


def definitions(nodes: "list[ast.AST]") -> "Iterator[tuple[str, set[str]]]":
    """Each function, class and renamed import, with the names that a call of it uses."""
    for node in nodes:
        if isinstance(node, ast.FunctionDef):
            yield node.name, names_in(node)
        elif isinstance(node, ast.ClassDef):
            yield from ((node.name, names_in(part)) for part in node.body if getattr(part, "name", "") == "__init__")
        elif isinstance(node, ast.alias) and node.asname:
            yield node.asname, {node.name}


def waiting_names(nodes: "list[ast.AST]") -> "set[str]":
    """WAITING, and all that the program defines in terms of it."""
    waiting, defined = set(WAITING), list(definitions(nodes))
    while more := {name for name, used in defined if name not in waiting and used & waiting}:
        waiting |= more
    return waiting


def may_wait(statement: ast.stmt, waiting: "set[str]") -> bool:
    return any(isinstance(node, ast.While) for node in ast.walk(statement)) or bool(names_in(statement) & waiting)


def ancestors(folder: str) -> "Iterator[str]":
    yield folder
    if folder != os.path.dirname(folder):
        yield from ancestors(os.path.dirname(folder))


def is_standard(name: str) -> bool:
    return name in sys.builtin_module_names or PathFinder.find_spec(name, LIBRARY_PATH) is not None


class Source:
    def __init__(self, path: str, limit: int) -> None:
        status = os.stat(path)
        self.version = status.st_ino, status.st_size, status.st_ctime_ns
        with open(path, "rb") as file:
            self.text = file.read(limit + 1)
        if len(self.text) > limit or any(word in self.text for word in STACK_WORDS):
            sys.exit(1)
        self.tree = ast.parse(self.text, path)
        code = compile(self.text, path, "exec", dont_inherit=True)
        self.code = None if depends_on_set_order(code) else code

    def top_level(self) -> "list[ast.stmt]":
        return [statement for statement in self.tree.body if not isinstance(statement, (ast.FunctionDef, ast.ClassDef))]

    def up_to_last_import(self) -> "list[ast.stmt]":
        positions = [i for i, statement in enumerate(self.tree.body) if imports_of(statement)]
        return self.tree.body[:max(positions, default=0)]

    def path_words(self) -> "list[str]":
        """The strings that may be part of a folder in sys.path."""
        if b"sys.path" not in self.text:
            return []
        return [node.value for statement in self.top_level() for node in ast.walk(statement)
                if isinstance(node, ast.Constant) and isinstance(node.value, str) and node.value.isprintable()]


class Program:
    """The script, and the files and standard modules that it may import."""

    def __init__(self, script: str) -> None:
        self.script = script
        self.folders = dict.fromkeys([os.path.dirname(os.path.realpath(script))])
        self.folders.update(dict.fromkeys(path for path in SEARCH_PATH if path not in LIBRARY_PATH))
        self.sources: "dict[str, Source]" = {}
        self.at_start: "dict[str, None]" = {}  # files that every start imports
        self.standard: "dict[str, None]" = {}  # likewise
        self.is_simple = True  # no threads and no installed packages
        self.bytes_left = SOURCE_BYTES
        self.add_file(script, True)

    def add_folders(self, path: str, source: Source) -> None:
        words = source.path_words()
        here = os.path.dirname(path)
        guesses = [os.path.join(base, word) for word in words if word.strip("./") for base in ancestors(here)]
        guesses += [os.path.join(here, word) for word in words]
        if b"sys.path" in source.text:
            guesses += [os.path.dirname(here), os.getcwd()]
        self.folders.update((os.path.normpath(guess), None) for guess in guesses if os.path.isdir(guess))

    def add_file(self, path: str, at_start: bool) -> None:
        if path in self.at_start or (path in self.sources and not at_start):
            return
        if path not in self.sources:
            self.sources[path] = Source(path, self.bytes_left)
            self.bytes_left -= len(self.sources[path].text)
        source = self.sources[path]
        self.add_folders(path, source)
        if at_start:
            self.at_start[path] = None
        top_level = set(map(id, source.tree.body))
        for statement in statements_in(source.tree):
            for name in imports_of(statement):
                self.add_import(name, path, at_start and id(statement) in top_level)

    def add_import(self, name: str, importer: str, at_start: bool) -> None:
        parts = name.lstrip(".").split(".")
        level = len(name) - len(name.lstrip("."))
        folders = list(ancestors(importer))[level:level + 1] if level else list(self.folders)
        stems = [os.path.join(folder, *parts[:n + 1]) for folder in folders for n in range(len(parts))]
        files = [path for stem in stems for path in (stem + "/__init__.py", stem + ".py") if os.path.isfile(path)]
        for path in files:
            if "-packages/" in path:
                self.is_simple = False
            else:
                self.add_file(path, at_start)
        if not level and is_standard(parts[0]):
            self.is_simple &= parts[0] not in CONCURRENT
            if at_start:
                self.standard[name] = None
        elif at_start and not level and not files and not any(map(os.path.isdir, stems)):
            sys.exit(1)  # the program has a folder that was not found

    def may_wait_before_an_import(self) -> bool:
        waiting = waiting_names([node for source in self.sources.values() for node in ast.walk(source.tree)])
        early = [self.sources[path].up_to_last_import() if path == self.script else self.sources[path].top_level()
                 for path in self.at_start]
        return any(may_wait(statement, waiting) for statements in early for statement in statements)

    def shadows_the_library(self) -> bool:
        """Standard modules import each other, so any such file could matter."""
        for folder in filter(os.path.isdir, self.folders):
            for entry in os.listdir(folder):
                is_module = (entry.endswith((".py", ".pyc", ".so"))
                             or os.path.isfile(os.path.join(folder, entry, "__init__.py")))
                if is_module and "-packages" not in folder and is_standard(entry.partition(".")[0]):
                    return True
        return False


def make_plan(program: Program, mode: str) -> bytes:
    in_advance = mode == "lockstep" or (program.is_simple and not program.may_wait_before_an_import())
    modules = program.standard if in_advance and not program.shadows_the_library() else {}
    paths = (set(program.sources) if mode == "lockstep" else set(program.at_start)) if in_advance else set()
    files = {path: (source.version, source.code) for path, source in program.sources.items()
             if path in paths and path != program.script and source.code}
    main = program.sources[program.script]
    files["__main__"] = main.version, main.code
    names = " ".join(name for name in modules if name.isascii())
    return b"plan\n%s\n%s" % (names.encode(), marshal.dumps(files))


def main() -> None:
    if sys.version_info < (3, 9):
        sys.exit(1)
    signal.alarm(SECONDS)
    resource.setrlimit(resource.RLIMIT_AS, (MEMORY_BYTES, MEMORY_BYTES))
    sys.stderr = warnings = io.StringIO()  # a compiler warning belongs in each node's log
    plan = make_plan(Program(os.path.join(os.getcwd(), sys.argv[2])), sys.argv[1])
    if warnings.getvalue() or len(plan) > PLAN_BYTES:
        sys.exit(1)
    with open(1, "wb", closefd=False) as output:
        output.write(plan)


main()
