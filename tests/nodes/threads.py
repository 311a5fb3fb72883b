#!/usr/bin/env python3
"""A node of the test lab "tally" as people write them: a thread tells again what was not acknowledged, each request has a
thread, and nobody says done.

threads.py; threads.py once: it tells each number once; threads.py crunch: it computes for long, and for no reason.
threads.py race: numbers are counted without a lock, and two that come at once may be counted as one.
threads.py children: it starts other programs, and ends unless it learns how they have ended.
"""
import json
import random
import sys
import threading
import time

mode = sys.argv[1] if len(sys.argv) > 1 else ""
lock = threading.Lock()
me, peers, numbers, open_tells = None, [], [], {}


def send(dest, **body):
    with lock:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def tell_again():
    while True:
        time.sleep(0.1 + random.random() / 10)
        for peer, value in list(open_tells):
            send(peer, type="tell", value=value)


def keep(value):
    global numbers
    if value in numbers:
        return
    if mode == "race":
        seen = numbers
        print("keeps", value, file=sys.stderr, flush=True)
        numbers = seen + [value]
    else:
        numbers.append(value)


def handle(src, body):
    kind = body["type"]
    if kind == "add":
        keep(body["value"])
        for peer in peers:
            open_tells[(peer, body["value"])] = True
            send(peer, type="tell", value=body["value"])
        send(src, type="add_ok", in_reply_to=body["msg_id"])
    elif kind == "tell":
        keep(body["value"])
        send(src, type="told", value=body["value"])
    elif kind == "told":
        open_tells.pop((src, body["value"]), None)
    elif kind == "read":
        send(src, type="read_ok", in_reply_to=body["msg_id"], values=numbers)


for line in sys.stdin:
    message = json.loads(line)
    if message["body"]["type"] == "init":
        me = message["body"]["node_id"]
        peers = [n for n in message["body"]["node_ids"] if n != me]
        if mode != "once":
            threading.Thread(target=tell_again, daemon=True).start()
        if mode == "children":
            import subprocess
            sleeper = subprocess.Popen(["sleep", "100"])
            sleeper.terminate()
            assert (sleeper.wait(), subprocess.call("sleep 1; exit 3", shell=True)) == (-15, 3)
        if mode == "crunch":
            enough = threading.Event()
            threading.Timer(0.2, enough.set).start()
            laps = 0
            while not enough.is_set():  # on a fast computer as on a slow one, its turn must end before this does
                laps += 1
        send(message["src"], type="init_ok", in_reply_to=message["body"]["msg_id"])
    else:
        threading.Thread(target=handle, args=(message["src"], message["body"])).start()
