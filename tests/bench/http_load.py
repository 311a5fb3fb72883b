"""What the parts on `dlab run --serve` share: a served cluster whose output goes to a file, and wrk as the client."""
import contextlib
import http.client
import json
import re
import subprocess
import time
from typing import NamedTuple

from timing import DLAB, TINY

SECONDS = 1 if TINY else 4
SCRIPT = """local count = 0
function request()
  count = count + 1
  return wrk.format("POST", nil, nil, string.format([[%s]], count %% 1000, %d + count))
end
"""


class Load(NamedTuple):
    rate: float  # of successful requests
    median: str
    failed: int


def wait_for(condition):
    deadline = time.monotonic() + 120
    while not (result := condition()):
        assert time.monotonic() < deadline, "the server did not start"
        time.sleep(0.05)
    return result


@contextlib.contextmanager
def running(command, **options):
    with subprocess.Popen(command, stdin=subprocess.PIPE, text=True, **options) as process:
        try:
            yield process
        finally:
            process.terminate()


@contextlib.contextmanager
def served(folder, *words, **options):
    """Yields the process and its port. The output is in serve.log."""
    log = folder / "serve.log"
    command = [DLAB, "run", "--serve", "--port", "0", *words]
    with log.open("w") as out, running(command, cwd=folder, stdout=out, **options) as dlab:
        banner = wait_for(lambda: dlab.poll() is not None or re.search(r"localhost:(\d+) ", log.read_text()))
        assert dlab.returncode is None, (dlab.returncode, dlab.stderr and dlab.stderr.read())
        yield dlab, int(banner[1])


def post(port, path, **fields):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        connection.request("POST", path, json.dumps(fields))
        return json.load(connection.getresponse())


def measure(folder, port, path, body, connections):
    """`body` is constant, or has formats for two numbers: one of 1,000 keys, and a new value."""
    script = folder / "load.lua"
    constant = f'wrk.method = "POST"\nwrk.body = [[{body}]]\n'
    script.write_text(SCRIPT % (body, connections * 10 ** 6) if "%" in body else constant)
    said = subprocess.check_output(["wrk", "-t1", f"-c{connections}", f"-d{SECONDS}", "--latency", "-s", script,
                                    f"http://127.0.0.1:{port}{path}"], text=True)
    requests, seconds = re.search(r"(\d+) requests in ([\d.]+)s", said).groups()
    failed = sum(map(int, re.findall(r"Non-2xx or 3xx responses: (\d+)", said)))
    return Load((int(requests) - failed) / float(seconds), re.search(r"\s50%\s+(\S+)", said)[1], failed)
