"""A command with a limit on its time: what it printed, how it ended, and what it cost.

`cpu` is the processor time of the command and of all that it has waited for (the nodes of a `dlab test` among them). On a
busy machine it says what `wall` cannot.
"""
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import threading
import time


class Job:
    def __init__(self, words, minutes=10, end=subprocess.Popen.kill, **more):
        began = time.monotonic()
        self.cpu = 0
        with tempfile.TemporaryFile() as out:
            try:
                process = subprocess.Popen([str(word) for word in words], stdin=subprocess.DEVNULL, stdout=out,
                                           stderr=subprocess.STDOUT, **more)
                self.status = self.wait(process, minutes * 60, end)
            except OSError as error:
                self.status = 127  # as a shell says it
                out.write(f"{error}\n".encode())
            out.seek(0)
            self.text = out.read().decode(errors="replace")
        self.wall = time.monotonic() - began
        if self.wall >= minutes * 60:
            self.text += f"\nended after {minutes} minutes"

    def wait(self, process, limit_s, end):
        limit = threading.Timer(limit_s, end, [process])
        limit.start()
        _, status, used = os.wait4(process.pid, 0)
        limit.cancel()
        self.cpu = used.ru_utime + used.ru_stime
        process.returncode = os.waitstatus_to_exitcode(status)
        return process.returncode


def prefer_plain_python():
    """Nodes are started as "python3", some thousands of them. The distribution's own starts in a third of the time that a
    version manager's wrapper takes, or an environment with many packages. And one that may not keep what it has compiled does
    that again at each start. The C compiler and Node.js remain the user's, whose versions `make` has checked."""
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    os.environ.pop("PYTHONUNBUFFERED", None)  # it would hide buffering bugs that users meet
    plain = "/usr/bin" if os.path.exists("/usr/bin/python3") else pathlib.Path(sys.executable).resolve().parent
    kept = [os.path.dirname(program) for program in map(shutil.which, ("cc", "node")) if program]
    first = os.environ.get("TEST_RUNTIMES", ":".join([*kept, str(plain)]))  # sdk/newest_runtimes.py sets it
    os.environ["PATH"] = f"{first}:{os.environ['PATH']}"


def drop_user_settings():
    """Removes the variables that change what dlab does or prints, except the three that configure the tests."""
    settings = {name for name in os.environ if name.startswith("DLAB_")}
    settings -= {"DLAB_SOAK", "DLAB_HISTORIES", "DLAB_BASE_IMAGE"}
    for name in (*settings, *"CLASSROOM COLORFGBG COLUMNS LINES NO_COLOR PAGER EDITOR VISUAL PYTHONPATH".split()):
        os.environ.pop(name, None)
    os.environ["LC_ALL"] = "C.UTF-8"
