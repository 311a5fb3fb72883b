"""The Python side of fork_server.h: an interpreter that has started, and forks once for each node.

dlab runs `python3 [FLAGS] - SCRIPT [ARGUMENTS]` with this text on stdin and a socket as descriptor 3. A request is
the node's own environment variables and its three pipes. The node answers with its pid, and the server with 0 once
dlab is the node's parent. A server that cannot match a cold start exits, and dlab starts the nodes itself.

None of the program's code runs in the server. The first node reports what it imports; the server then loads the
standard modules among them and compiles the others.

If stdout is the socket, this is a server of snapshot_server.c. It gets a plan (fork_plan.py) instead of a report, and
dlab freezes it inside its first fork. It never sees a request: each copy reads its own.
"""
import sys

MAIN_NAMES = {name: value for name, value in globals().items() if name.startswith("__")}
if sys.version_info < (3, 9) or sys.implementation.name != "cpython":
    sys.exit(1)
SAFE_PATH = getattr(sys.flags, "safe_path", False)
PROGRAM_PATH = sys.path[0 if SAFE_PATH else 1:]
sys.path[:] = PROGRAM_PATH

import os  # noqa: E402

LIBRARY = os.path.dirname(os.__file__)
LIBRARY_PATH = [path for path in PROGRAM_PATH if path == LIBRARY or path.endswith("/lib-dynload")]
sys.path[:] = LIBRARY_PATH  # a file of the program must not shadow what the server imports

import _frozen_importlib_external as importers  # type: ignore  # noqa: E402
import _imp  # noqa: E402
import _socket  # noqa: E402
import gc  # noqa: E402
import io  # noqa: E402
import marshal  # noqa: E402
import stat  # noqa: E402
import time  # noqa: E402

CONTROL_FD = 3
SNAPSHOT_CONTROL_FD = 1
SIGSTOP = 19  # on x86-64 and arm64, the only machines with snapshots
REPORT_FD = 200  # far from the descriptors that the program gets
RESTART_CLOCK = 0x646c6162  # as in preload/clock.c
COMPILER_WARNS, INSPECTS_STACK, SCRIPT_CHANGED = -2, -3, -4  # as in fork_server.c
REQUEST_BYTES = REPORT_BYTES = 60000
# Importing these has no effect outside the process, and does not depend on which node it is. `random` reseeds
# itself after a fork.
PRELOADABLE = frozenset("""
    __future__ abc array base64 binascii bisect collections collections.abc contextlib copy dataclasses datetime decimal
    enum errno fcntl fractions functools hashlib heapq hmac itertools json logging math operator pathlib pickle pprint
    queue random re select selectors signal socket statistics string struct textwrap traceback types typing uuid
    warnings weakref zlib""".split())
# Importing these reads the clock, a thread id or random bytes, which virtual time provides to each node.
NOT_IN_VIRTUAL_TIME = frozenset("hashlib hmac logging queue random statistics uuid".split())
# A program that looks at its whole stack would see the server's frame at the bottom.
STACK_WORDS = (b"print_stack", b"format_stack", b"extract_stack", b"stack_info", b"inspect.stack", b"f_back",
               b"faulthandler")
SERVER_DEPTH = 2 if sys.version_info < (3, 12) else 1  # what that frame and exec() take of the recursion limit

compiled: "dict[str, tuple[tuple[int, int, int], object]]" = {}  # path -> version of the file, its code


def is_plain_interpreter() -> bool:
    """False if starting Python did something that each node must do for itself."""
    hooks = [sys.modules[name] for name in ("sitecustomize", "usercustomize") if name in sys.modules]
    return (all(os.path.dirname(hook.__file__ or "") == LIBRARY for hook in hooks)
            and not (sys.flags.inspect or sys.flags.verbose or sys.flags.dev_mode or sys.warnoptions)
            and not (sys.gettrace() or sys.getprofile() or "faulthandler" in sys.modules))


def has_nothing_to_share(descriptors: int) -> bool:
    """False if starting Python has left a thread or an open file."""
    return len(os.listdir("/proc/self/task")) == 1 and len(os.listdir("/proc/self/fd")) == descriptors + 1


def version_of(path: str) -> "tuple[int, int, int]":
    status = os.stat(path)
    return status.st_ino, status.st_size, status.st_ctime_ns


def refuse(reason: int) -> None:
    os.write(CONTROL_FD, b"%d" % reason)
    sys.exit(1)


def compile_file(path: str) -> None:
    """Exits if the compiler prints a warning, which belongs in each node's log."""
    version = version_of(path)
    with open(path, "rb") as file:
        source = file.read()
    sys.stderr = printed = io.StringIO()
    compiled[path] = version, compile(source, path, "exec", dont_inherit=True)
    sys.stderr = sys.__stderr__
    if printed.getvalue():
        refuse(COMPILER_WARNS)
    if any(word in source for word in STACK_WORDS):
        refuse(INSPECTS_STACK)


class CachedCode:
    """Replaces SourceFileLoader.get_code. As a descriptor, it adds no frame to the traceback of a failed import."""

    def __init__(self) -> None:
        self.original = importers.SourceFileLoader.get_code

    def __get__(self, loader: object, owner: type) -> object:
        path = getattr(loader, "path", "")
        try:
            version, code = compiled.get(path) or compiled[os.path.normpath(path)]
            if version == version_of(path):
                _imp._fix_co_filename(code, path)  # type: ignore  # a plan may spell the path in another way
                return lambda name: code
        except (KeyError, OSError):
            pass
        return self.original.__get__(loader, owner)


# --- finding out what the program imports ---

def report_imports(event: str, arguments: "tuple[object, ...]") -> None:
    """The audit hook of the first node."""
    if event in ("import", "exec"):
        word = getattr(arguments[0], "co_filename", arguments[0])
        try:
            os.write(REPORT_FD, os.fsencode(str(word)) + b"\0")
        except (OSError, ValueError):
            pass


def module_name(path: str) -> str:
    folder, name = os.path.split(path)
    return os.path.basename(folder) if name == "__init__.py" else name[:-len(".py")]


def preload(report: bytes) -> None:
    words = os.fsdecode(report).split("\0")
    files = {word for word in words if word.endswith(".py") and os.path.isfile(word)}
    own = sorted(path for path in files if not path.startswith(LIBRARY + "/") or "-packages/" in path)
    top_level = {module_name(path) for path in own}.intersection(words)
    shadows = any(importers.PathFinder.find_spec(name, LIBRARY_PATH) for name in top_level)
    if not shadows and len(report) < REPORT_BYTES:
        sys.path[:] = LIBRARY_PATH
        for name in words:
            if name in PRELOADABLE:
                __import__(name)
    for path in own:
        if path not in compiled and "-packages/" not in path:
            compile_file(path)
            importers.PathFinder.find_spec("-", [os.path.dirname(path)])  # lists the folder, once for all nodes
    importers.SourceFileLoader.get_code = CachedCode()


class FirstNode:
    """Collects the report of the first node. It is complete when that node has ended."""

    def __init__(self) -> None:
        self.fd, self.its_fd = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
        self.report = b""

    def has_ended(self) -> bool:
        try:
            while part := os.read(self.fd, REPORT_BYTES):
                self.report += part
        except BlockingIOError:
            return False
        os.close(self.fd)
        return True

    def in_server(self) -> None:
        if self.its_fd >= 0:
            os.close(self.its_fd)
        self.its_fd = -1

    def in_node(self) -> None:
        os.close(self.fd)
        if self.its_fd >= 0:
            os.dup2(self.its_fd, REPORT_FD, inheritable=False)
            os.close(self.its_fd)
            sys.addaudithook(report_imports)


# --- making the process look as if it had been started for the script ---

def pose_as(script: str) -> None:
    """Everything that is the same for all nodes."""
    sys.path[:] = PROGRAM_PATH if SAFE_PATH else [os.path.dirname(os.path.realpath(script)), *PROGRAM_PATH]
    main = sys.modules["__main__"] = type(sys)("__main__")
    loader = importers.SourceFileLoader("__main__", script)
    vars(main).update(MAIN_NAMES, __doc__=None, __file__=script, __loader__=loader)
    if "__annotations__" in MAIN_NAMES:
        main.__annotations__ = {}


def hide_server_arguments() -> None:
    del sys.argv[0]
    getattr(sys, "orig_argv", ["-"]).remove("-")


def hide_server_depth() -> None:
    get_limit, set_limit = sys.getrecursionlimit, sys.setrecursionlimit
    set_limit(get_limit() + SERVER_DEPTH)
    vars(sys).update(getrecursionlimit=lambda: get_limit() - SERVER_DEPTH,
                     setrecursionlimit=lambda limit: set_limit(min(limit + SERVER_DEPTH, 2**31 - 1)))


def hide_server_frame() -> None:
    """The interpreter is about to print an uncaught exception."""
    hook = sys.excepthook

    def print_exception(kind: "type[BaseException]", error: BaseException, _: object) -> None:
        sys.excepthook = hook
        error.__traceback__ = error.__traceback__.tb_next if error.__traceback__ else None
        hook(kind, error, error.__traceback__)

    sys.excepthook = print_exception


def set_variables(variables: bytes) -> None:
    known = vars(os.environ)["_data"]  # os.environ's own methods take several times as long
    for entry in variables.rstrip(b"\0").split(b"\0"):
        name, _, value = entry.partition(b"=")
        known.pop(name, None)
        known[name] = value
        os.putenv(name, value)
    if b"DLAB_CLOCK" in known:
        time.clock_gettime(RESTART_CLOCK)


def become_node(pipes: "list[int]") -> None:
    os.setsid()
    for number, pipe in enumerate(pipes):
        os.dup2(pipe, number)
        os.close(pipe)


# --- reusing the process in later runs (node_pool.h, preload/checkpoint_protocol.h) ---

def take_checkpoint(library: str, variables: bytes) -> bytes:
    """Returns the node's variables, and returns again each time that dlab makes this process another node."""
    os.putenv("DLAB_CHECKPOINT", library)
    try:
        _imp.create_dynamic(sys.modules["_frozen_importlib"].ModuleSpec("checkpoint", None, origin=library))
    except ImportError:  # the library is no module: its constructor does the work
        pass
    os.unsetenv("DLAB_CHECKPOINT")
    try:
        length = int.from_bytes(os.read(CONTROL_FD, 4), sys.byteorder)
    except OSError:  # the first time
        return variables
    if not length:
        os._exit(0)
    variables = os.read(CONTROL_FD, length)
    os.close(CONTROL_FD)
    if "random" in sys.modules:
        sys.modules["random"].seed()
    return variables


# --- the server ---

def fork_orphan() -> bool:
    """True in the new process. It is an orphan, so dlab, a subreaper, becomes its parent."""
    middle = os.fork()
    if middle == 0:
        if os.fork() != 0:
            os._exit(0)
        return True
    if os.waitpid(middle, 0)[1] != 0:
        sys.exit(1)
    return False


def prepare() -> str:
    """Returns the script's path."""
    if not is_plain_interpreter():
        sys.exit(1)
    if "DLAB_CLOCK" in os.environ:
        time.clock_gettime(RESTART_CLOCK)  # raises if the library is not loaded
    hide_server_arguments()
    hide_server_depth()
    return os.path.join(os.getcwd(), sys.argv[0])


def receive(control: "_socket.socket") -> "tuple[bytes, list[int]]":
    """A message and its descriptors. Exits when dlab has closed the socket."""
    text, rights, _, _ = control.recvmsg(REQUEST_BYTES, _socket.CMSG_SPACE(3 * 4))
    if not rights:
        sys.exit(0)
    return text, memoryview(rights[0][2]).cast("i").tolist()


def serve(script: str) -> "tuple[object, dict[str, object]]":
    """Returns only in a node, with the script's code and its globals."""
    if not has_nothing_to_share(CONTROL_FD + 1):
        sys.exit(1)
    compile_file(script)
    pose_as(script)
    control = _socket.socket(fileno=CONTROL_FD)
    first: "FirstNode | None" = FirstNode()
    os.write(CONTROL_FD, b"%d" % os.getpid())
    while True:
        variables, pipes = receive(control)
        if version_of(script) != compiled[script][0]:
            refuse(SCRIPT_CHANGED)
        if first and first.has_ended():
            preload(first.report)
            pose_as(script)
            first = None
            gc.freeze()  # a collection in a node would write to every page, and so copy it
        if fork_orphan():
            become_node(pipes)
            os.write(CONTROL_FD, b"%d" % os.getpid())
            control.close()
            variables, _, library = variables[:-1].partition(b"\0DLAB_CHECKPOINT=")  # the last one, if any
            if first:
                first.in_node()
            elif library:
                variables = take_checkpoint(os.fsdecode(library), variables)
            set_variables(variables)
            return compiled[script][1], vars(sys.modules["__main__"])
        for pipe in pipes:
            os.close(pipe)
        if first:
            first.in_server()
        os.write(CONTROL_FD, b"0")


# --- the server as a snapshot ---

def follow_plan(control: "_socket.socket") -> bytes:
    """Loads the standard modules of the plan. Returns the program's compiled files, which only a node unpacks."""
    mode, (fd,) = receive(control)
    with open(fd, "rb", buffering=0):
        plan = os.pread(fd, os.fstat(fd).st_size, 0)
    tag, names, files = plan.split(b"\n", 2)
    if tag != b"plan":
        sys.exit(1)
    allowed = PRELOADABLE - NOT_IN_VIRTUAL_TIME if mode == b"vtime" else PRELOADABLE
    for name in names.decode("ascii").split():
        if name in allowed:
            __import__(name)
    return files


def unpack_files(files: bytes, script: str) -> object:
    """Returns the script's code. Exits if the script has changed since the plan was made."""
    compiled.update(marshal.loads(files))
    version, code = compiled.pop("__main__")
    if version != version_of(script):
        os._exit(1)
    if code is None:
        compile_file(script)
        return compiled.pop(script)[1]
    return code


def serve_snapshot(script: str) -> "tuple[object, dict[str, object]]":
    """As serve. Until the fork, sys.path holds only the standard library, and no file of the program is opened."""
    if os.path.exists("/proc/self") and not has_nothing_to_share(3):  # the sandbox's /proc hides its servers
        sys.exit(1)
    control = _socket.socket(fileno=SNAPSHOT_CONTROL_FD)
    files = follow_plan(control)
    importers.SourceFileLoader.get_code = CachedCode()
    pose_as(script)
    program_path, sys.path[:] = sys.path[:], LIBRARY_PATH
    gc.freeze()
    os.write(SNAPSHOT_CONTROL_FD, b"0")
    if not os.read(SNAPSHOT_CONTROL_FD, 1) or os.fork() != 0:
        os._exit(1)
    variables, pipes = receive(control)
    control.detach()  # the node's stdout replaces it
    code = unpack_files(files, script)
    become_node(pipes)
    set_variables(variables)
    sys.path[:] = program_path
    os.kill(os.getpid(), SIGSTOP)
    return code, vars(sys.modules["__main__"])


SERVER = sys.modules["__main__"]  # keeps these globals alive after the script's module has taken the name
try:
    exec(*(serve_snapshot if stat.S_ISSOCK(os.fstat(1).st_mode) else serve)(prepare()))  # type: ignore[arg-type]
except SystemExit:
    raise
except BaseException:
    hide_server_frame()
    raise
