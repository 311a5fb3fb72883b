"""Runs a Python node under `dlab debug`. usage: pdb_launcher.py SCRIPT [ARGUMENTS]

It works with any SDK copy or with none. The node runs untraced until dlab sends SIGUSR2, and then stops at the next
line of the learner's code. Descriptors 0 and 1 carry the node's messages, except while pdb shows its prompt.
Each thread that stops has its own Debugger. They share the breakpoints, and take turns at the prompt.
debug_node.h describes the environment and the notes.
"""
import contextlib
import io
import os
import pdb
import signal
import sys
import threading
import traceback
import types
from typing import Any, Dict, Iterator, List, Optional

TERMINAL_IN_FD, TERMINAL_OUT_FD = 198, 199
DEBUGPY_PORT = 5678
FOLDER = os.environ["DLAB_DEBUG_DIR"]
LIBRARY = os.path.dirname(os.__file__) + os.sep
LAUNCHER = __file__  # Python deletes that name when the main thread ends, and other threads may still stop
SDK_FILES = ("dlab.py", "dlab_validate.py")

terminal = open(TERMINAL_OUT_FD, "w", buffering=1, errors="backslashreplace", closefd=False)
keyboard = open(TERMINAL_IN_FD, closefd=False)
breakpoint_lines: Dict[str, List[int]] = {}
prompt_lock = threading.RLock()
this_thread = threading.local()


def note(letter: str) -> None:
    with open(os.path.join(FOLDER, "notes"), "w", encoding="ascii") as file:
        file.write(letter)


def current_event() -> str:
    with open(os.path.join(FOLDER, "event"), encoding="utf-8") as file:
        return file.read().strip()


def is_learners(frame: types.FrameType) -> bool:
    path = frame.f_code.co_filename
    return not (path.startswith(("<", LIBRARY)) or "-packages/" in path or path == LAUNCHER
                or os.path.basename(path) in SDK_FILES)


def callers(frame: Optional[types.FrameType]) -> Iterator[types.FrameType]:
    while frame:
        yield frame
        frame = frame.f_back


@contextlib.contextmanager
def on_terminal() -> Iterator[None]:
    """Line editing works only on descriptors 0 and 1."""
    descriptors, streams = (os.dup(0), os.dup(1)), (sys.stdin, sys.stdout)
    os.dup2(TERMINAL_IN_FD, 0)
    os.dup2(TERMINAL_OUT_FD, 1)
    # The node's own streams may hold buffered messages.
    sys.stdin = open(0, closefd=False) if keyboard.isatty() else keyboard
    sys.stdout = open(1, "w", buffering=1, errors="backslashreplace", closefd=False)
    handler = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        yield
    finally:
        signal.signal(signal.SIGINT, handler)
        sys.stdout.flush()
        sys.stdin, sys.stdout = streams
        for number, saved in enumerate(descriptors):
            os.dup2(saved, number)
            os.close(saved)


def debugger() -> "Debugger":
    if not hasattr(this_thread, "debugger"):
        this_thread.debugger = Debugger()
    found: Debugger = this_thread.debugger
    return found


def watch_for_breakpoints(frame: types.FrameType, event: str, argument: object) -> Any:
    """The trace function of a thread that no debugger follows yet."""
    lines = breakpoint_lines and breakpoint_lines.get(os.path.abspath(frame.f_code.co_filename))
    if not lines:
        return None
    if event != "line" or not (frame.f_lineno in lines or frame.f_code.co_firstlineno in lines):
        return watch_for_breakpoints
    debugger().set_trace(frame)
    debugger().set_continue()
    return debugger().trace_dispatch(frame, event, argument)


def watch_running_threads() -> None:
    for thread, top in sys._current_frames().items():
        for frame in callers(top) if thread != threading.get_ident() else ():
            if frame.f_trace is None and is_learners(frame):
                frame.f_trace = watch_for_breakpoints


class Debugger(pdb.Pdb):
    skips_breakpoints = os.environ.get("PYTHONBREAKPOINT") == "0"

    def __init__(self) -> None:
        super().__init__(stdout=terminal, skip=[__name__], nosigint=True)
        self.use_rawinput = True
        self.breaks = breakpoint_lines
        self.pyrepl_input = None  # the line editor of Python 3.15 would read descriptor 0 even while it has messages

    def lookupmodule(self, filename: str) -> Optional[str]:
        """Also accepts a path from the workspace, as gdb and delve do."""
        return super().lookupmodule(filename) or (os.path.abspath(filename) if os.path.isfile(filename) else None)

    def clear_all_breaks(self) -> Any:
        error = super().clear_all_breaks()
        self.breaks = breakpoint_lines
        breakpoint_lines.clear()
        return error

    def set_continue(self) -> None:
        super().set_continue()
        if not self.breaks and threading.active_count() > 1:  # another thread's prompt may set one
            sys.settrace(watch_for_breakpoints)

    def interaction(self, frame: Any, traceback: Any) -> None:
        with prompt_lock:
            self.prompt_user(frame, traceback)

    def prompt_user(self, frame: Any, traceback: Any) -> None:
        note("s")
        os.dup2(TERMINAL_OUT_FD, 2)  # the node's log, in order with pdb's output
        # Other threads keep running, and need descriptors 0 and 1 for messages.
        self.use_rawinput = threading.active_count() == 1
        self.stdin = keyboard
        with on_terminal() if self.use_rawinput else contextlib.nullcontext():
            super().interaction(frame, traceback)
        watch_running_threads()
        note("r")

    def get_stack(self, f: Any, t: Any) -> Any:
        stack, index = super().get_stack(f, t)
        kept = [entry for entry in stack if entry[0].f_code.co_filename != LAUNCHER]
        return kept, max(0, index - (len(stack) - len(kept)))

    def do_event(self, argument: str) -> None:
        """event
        Print the recorded event that the node is handling."""
        self.message(current_event())

    def do_skip(self, argument: str) -> Any:
        """skip
        Continue, and ignore breakpoint() until the chosen event."""
        Debugger.skips_breakpoints = True
        return self.do_continue("")

    def do_quit(self, arg: str) -> Optional[bool]:
        """q(uit)
        End the replay."""
        note("q")
        os._exit(0)

    do_q = do_exit = do_EOF = do_quit


class Launcher:
    def __init__(self) -> None:
        with on_terminal():  # importing readline may write to descriptor 1
            debugger()
        self.has_reached_event = False
        self.pending_stop = threading.Semaphore(0)  # only the first thread to run the learner's code stops

    def on_breakpoint(self, *_: object, **__: object) -> None:
        if Debugger.skips_breakpoints:
            return
        print(current_event(), file=terminal)
        if not self.has_reached_event:
            print("breakpoint() before the chosen event. Type `skip` to ignore it until then.", file=terminal)
        debugger().set_trace(sys._getframe(1))

    def on_trace(self, frame: types.FrameType, event: str, argument: object) -> Any:
        if not is_learners(frame):
            return None
        if event != "line":
            return self.on_trace
        if not self.pending_stop.acquire(blocking=False):
            sys.settrace(watch_for_breakpoints)
            frame.f_trace = None
            return watch_for_breakpoints(frame, event, argument)
        threading.settrace(watch_for_breakpoints)
        debugger().set_trace(frame)
        return debugger().trace_dispatch(frame, event, argument)

    def on_signal(self, number: int, frame: Optional[types.FrameType]) -> None:
        """Stops at the next line of the learner's code."""
        if number == signal.SIGUSR2:
            self.has_reached_event = True
            Debugger.skips_breakpoints = os.environ.get("PYTHONBREAKPOINT") == "0"
            os.dup2(TERMINAL_OUT_FD, 2)
            note("a")
        else:
            print("\n" + current_event(), file=terminal)
        for caller in callers(frame):
            caller.f_trace = self.on_trace if is_learners(caller) else None
        self.pending_stop = threading.Semaphore(1)
        threading.settrace(self.on_trace)
        sys.settrace(self.on_trace)

    def run(self) -> None:
        sys.breakpointhook = pdb.set_trace = self.on_breakpoint
        threading.settrace(watch_for_breakpoints)
        signal.signal(signal.SIGUSR2, self.on_signal)
        signal.signal(signal.SIGINT, self.on_signal)
        code = load_script()
        try:
            run_script(code)
        except Exception as error:
            sys.settrace(None)
            self.post_mortem(error)
            sys.exit(1)
        finally:
            sys.settrace(None)

    def post_mortem(self, error: Exception) -> None:
        trace = error.__traceback__
        while trace and trace.tb_frame.f_code.co_filename == LAUNCHER:
            trace = trace.tb_next
        traceback.print_exception(type(error), error, trace, file=terminal)
        print(current_event(), "The node has crashed. You can still inspect its variables.", sep="\n", file=terminal)
        debugger().reset()
        debugger().interaction(None, trace)


def listen_for_editor(number: int, frame: Optional[types.FrameType]) -> None:
    try:
        import debugpy  # type: ignore
        host, port = debugpy.listen(("127.0.0.1", DEBUGPY_PORT))
    except ImportError:
        print(f"--wait needs debugpy. Install it with: {sys.executable} -m pip install debugpy", file=terminal)
        os._exit(1)
    except RuntimeError as error:
        print(f"debugpy cannot listen on port {DEBUGPY_PORT}: {error}", file=terminal)
        os._exit(1)
    print(f"debugpy listens on {host}:{port}.", file=terminal)
    sys.breakpointhook = lambda *_, **__: debugpy.breakpoint()
    note("a")


def load_script() -> types.CodeType:
    del sys.argv[0]
    path = os.path.abspath(sys.argv[0])
    if not getattr(sys.flags, "safe_path", False):
        sys.path[0] = os.path.dirname(os.path.realpath(path))
    try:
        with io.open_code(path) as file:
            code: types.CodeType = compile(file.read(), path, "exec", dont_inherit=True)
    except (OSError, SyntaxError) as error:
        sys.exit("".join(traceback.format_exception_only(type(error), error)).rstrip())
    return code


def run_script(code: types.CodeType) -> None:
    module = types.ModuleType("__main__")
    module.__file__ = code.co_filename
    sys.modules[__name__], sys.modules["__main__"] = sys.modules["__main__"], module
    note("l")
    exec(code, vars(module))


__name__ = "dlab_pdb_launcher"  # the script is __main__, and pdb skips this module by name
if os.environ.get("DLAB_DEBUG_EXTERNAL"):
    os.environ["PYDEVD_DISABLE_FILE_VALIDATION"] = "1"
    sys.breakpointhook = lambda *_, **__: None
    signal.signal(signal.SIGUSR2, listen_for_editor)
    run_script(load_script())
else:
    Launcher().run()
