#!/usr/bin/env python3
"""A primary (n1) with two backups, for the tests of `slow`. It saves each `put`, and replies once both have it.

usage: slow_node.py [threads] [spaced] [replace|append|subfolder|sqlite]
"""
import json
import os
import sqlite3
import sys
import threading
import time
from pathlib import Path

DATA = Path(os.environ["DLAB_DATA_DIR"])
HAS_THREADS = "threads" in sys.argv
COMPACT = {"separators": (",", ":"), "ensure_ascii": False}
STYLE = {"separators": ("  ,  ", "  :  ")} if "spaced" in sys.argv else COMPACT
me = None
lock = threading.RLock()
waiting = {}


def send(dest, **body):
    with lock:
        print(json.dumps({"src": me, "dest": dest, "body": body}, **STYLE), flush=True)


def reply(request, **body):
    send(request["src"], type=request["body"]["type"] + "_ok", in_reply_to=request["body"]["msg_id"], **body)


def save(value):
    if "append" in sys.argv:
        for name in "log", "index":
            with open(DATA / name, "a") as file:
                file.write(f"{value}\n")
                file.flush()
                os.fsync(file.fileno())
    elif "subfolder" in sys.argv:
        (DATA / "a/b").mkdir(parents=True, exist_ok=True)
        (DATA / "a/b/value").write_text(str(value))
    elif "sqlite" in sys.argv:
        with sqlite3.connect(DATA / "values.db") as db:
            db.execute("CREATE TABLE IF NOT EXISTS t (value)")
            db.execute("INSERT INTO t VALUES (?)", (value,))
    else:
        (DATA / "value.new").write_text(str(value))
        os.replace(DATA / "value.new", DATA / "value")


def on_put(message, body):
    save(body["value"])
    number = len(waiting)
    waiting[number] = [message, 2]
    for backup in "n2", "n3":
        send(backup, type="copy", id=number, value=body["value"])


def on_copy(message, body):
    save(body["value"])
    send(message["src"], type="ack", id=body["id"])


def on_ack(_message, body):
    waiting[body["id"]][1] -= 1
    if waiting[body["id"]][1] == 0:
        reply(waiting[body["id"]][0])


def on_free(message, _body):
    """Does everything that costs nothing, before its reply."""
    print("a log line", file=sys.stderr, flush=True)
    list(DATA.glob("*"))
    send("dlab", type="state", role="busy")
    send(me, type="nothing")
    reply(message)


def on_set(_message, body):
    """Sets a timer. One whose name begins with "tick" repeats, and sends a message each time."""
    send("dlab", type="timer", name=body["name"], after_ms=body["ms"])


def on_timer(_message, body):
    if body["name"].startswith("tick"):
        send("n2", type="nothing")
        send("dlab", type="timer", name=body["name"], after_ms=1)


def on_beat(_message, body):
    def beat():
        while True:
            time.sleep(body["ms"] / 1000)
            send("n2", type="nothing")
    threading.Thread(target=beat, daemon=True).start()


def on_store(_message, _body):
    send("lin-kv", type="write", key=1, value=1, msg_id=1)


def on_die(message, _body):
    reply(message)
    os._exit(3)


def on_echo(message, body):
    reply(message, echo=body["echo"])


def handle(message):
    with lock:
        globals().get("on_" + message["body"]["type"], lambda *_: None)(message, message["body"])


for line in sys.stdin:
    received = json.loads(line)
    if received["body"]["type"] == "init":
        me = received["body"]["node_id"]
        save(0)
        reply(received)
    elif HAS_THREADS:
        threading.Thread(target=handle, args=(received,)).start()
    else:
        handle(received)
    if not HAS_THREADS:
        print('{"dest":"dlab","body":{"type":"done"}}', flush=True)
