"""One lecture: scripted visitors use a shared run on proc, with its dashboard in tmux. Prints the results as JSON.

    lecture.py LAB VISITORS SECONDS

Like the page, each visitor refreshes once a second. It also sends a request every five seconds, half of them writes
with few distinct values. n3 is isolated during the middle third. Keys are timed in turn with those of an idle cluster.
"""
import asyncio
import collections
import contextlib
import json
import random
import re
import resource
import statistics
import sys
import tempfile
import time
import urllib.parse
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
sys.path[1:1] = [str(TESTS), str(TESTS / "cli")]
from harness import DLAB  # noqa: E402
from tmux_terminal import Terminal  # noqa: E402

REQUEST_S, REFRESH_S, RETRY_S = 5, 1, 3
REQUESTS = {
    "cap": lambda n: [("ap_write", {"value": n}), ("cp_write", {"value": n}), ("ap_read", {}), ("cp_read", {})],
    "chat": lambda n: [("say", {"text": f"hello from row {n}"}), ("read", {})],
    "raft-kv": lambda n: [("write", {"key": "x", "value": n}), ("read", {"key": "x"})],
}


class ScriptedVisitor:
    def __init__(self, number, url, end, counts):
        self.number, self.url, self.end, self.counts = number, urllib.parse.urlsplit(url), end, counts
        self.random, self.idle_connections = random.Random(number), []

    async def call(self, method, path, body=""):
        """Returns the status, the headers and the body."""
        idle = self.idle_connections
        reader, writer = idle.pop(0) if idle else await asyncio.open_connection("127.0.0.1", self.url.port)
        writer.write(f"{method} {self.url.path}page/{path} HTTP/1.1\r\nHost: localhost\r\n"
                     f"Dlab-Visitor: {self.number}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        head = (await reader.readuntil(b"\r\n\r\n")).decode()
        reply = await reader.readexactly(int(re.search(r"Content-Length: (\d+)", head)[1]))
        idle.append((reader, writer))
        return int(head.split()[1]), head, reply

    async def keep_refreshing(self, every_s, expected):
        while time.monotonic() < self.end:
            await asyncio.sleep(every_s)
            status, _, _ = await self.call("GET", "state")
            self.counts["refused by dlab"] += status != expected

    async def keep_requesting(self, lab, node):
        while (began := time.monotonic()) < self.end:
            kind, fields = self.random.choice(REQUESTS[lab](self.random.randrange(100)))
            status, head, reply = await self.call("POST", f"{node}/{kind}", json.dumps(fields))
            if "Dlab-Events" not in head or b"not sent" in reply:
                self.counts["refused by dlab"] += 1
            else:
                self.counts[{200: "succeeded", 504: "timed out"}.get(status, "refused")] += 1
            await asyncio.sleep(began + REQUEST_S - time.monotonic())

    async def attend(self, lab):
        await asyncio.sleep(self.random.uniform(0, REQUEST_S))
        status, _, reply = await self.call("GET", "state")
        if status == 200:
            self.counts["seated"] += 1
            await asyncio.gather(self.keep_refreshing(REFRESH_S, 200),
                                 self.keep_requesting(lab, json.loads(reply)["node"]))
        else:
            self.counts["told that the room is full"] += b"the room is full" in reply
            await self.keep_refreshing(RETRY_S, 503)


@contextlib.contextmanager
def dashboard(lab):
    with tempfile.TemporaryDirectory() as folder, contextlib.closing(Terminal(f"{folder}/tmux")) as terminal:
        terminal.start(folder, [DLAB, "run", lab, "--share", "--watch", "--port", "0"], width=100, height=30)
        url = re.search(r"http://\S+", terminal.wait(r"http://\S+/\w{12}/").text)[0]
        terminal.press("Enter")
        yield terminal, url
        terminal.press(":quit!\r")
        terminal.wait("status=0")


def time_keys(terminal):
    """Seconds for a key, as the mean of opening Flow and returning to Cluster."""
    began = time.monotonic()
    for key, view in ("2", "Flow"), ("1", "Cluster"):
        terminal.press(key)
        terminal.wait(lambda screen, view=view: screen.view == view)
    return (time.monotonic() - began) / 2


def present(busy, idle, seconds):
    """Returns the median times of a key on both dashboards, in the third of the lecture with the worst ratio."""
    medians = []
    for command in ":heal\r", ":isolate n3\r", ":heal\r":
        busy.press(command)
        end, times = time.monotonic() + seconds / 3, []
        while time.monotonic() < end:
            times.append((time_keys(busy), time_keys(idle)))
            time.sleep(1)
        medians.append([statistics.median(column) for column in zip(*times)])
    return max(medians, key=lambda pair: pair[0] / pair[1])


async def lecture(lab, visitors, seconds):
    counts = collections.Counter()
    with dashboard(lab) as (busy, url), dashboard(lab) as (idle, _):
        end = time.monotonic() + seconds
        keys, *_ = await asyncio.gather(asyncio.to_thread(present, busy, idle, seconds),
                                        *(ScriptedVisitor(i, url, end, counts).attend(lab) for i in range(visitors)))
        screen = busy.settle().text
        busy.press("6")
        return {"counts": counts, "keys": keys, "screen": screen, "rules": " ".join(busy.settle().body.split())}


if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    print(json.dumps(asyncio.run(lecture(sys.argv[1], int(sys.argv[2]), float(sys.argv[3])))))
