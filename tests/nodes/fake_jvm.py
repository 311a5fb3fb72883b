"""A node for echo and unique-ids that is also its own host (runtime_pool.h).
The last argument selects the host's flaw."""
import json
import os
import sys
import time

IS_HOST = "dlab.host.Host" in sys.argv
FLAW = sys.argv[-1] if IS_HOST else None


def check_clock():
    """Each incarnation's coarse clock starts from the beginning, even if the last one saw it advance."""
    begin = int(os.environ["DLAB_CLOCK"])
    assert 0 <= begin - time.time_ns() < 16_000_000
    if IS_HOST and not os.path.exists("waited"):
        os.mkdir("waited")
        while time.time_ns() <= begin:
            time.sleep(0.05)


def serve():
    if "DLAB_CLOCK" in os.environ:
        check_clock()
    print(os.environ["DLAB_NODE"], os.environ["DLAB_SEED"], file=sys.stderr, flush=True)
    for line in sys.stdin.buffer:
        if line == b"\0end\n":
            return
        if FLAW == "exits":
            sys.exit(1)
        msg = json.loads(line)
        body = {**msg["body"], "type": msg["body"]["type"] + "_ok", "in_reply_to": msg["body"]["msg_id"]}
        body["id"] = f"{os.environ['DLAB_SEED']} {msg['src']} {body['msg_id']}"
        if FLAW == "answers-wrongly":
            body["echo"] = "something else"
        print(json.dumps({"src": msg["dest"], "dest": msg["src"], "body": body}))
        print(json.dumps({"dest": "dlab", "body": {"type": "done"}}), flush=True)


with open("starts", "a") as starts:
    print("host" if IS_HOST else "cold", file=starts)
while IS_HOST:
    variables = sys.stdin.buffer.read(int(sys.stdin.buffer.readline())).decode()
    os.environ.update(entry.split("=", 1) for entry in variables.split("\0")[:-1])
    serve()
    os.write(1, b"no\n" if FLAW == "cannot-reset" else b"\0ready\n")
serve()
