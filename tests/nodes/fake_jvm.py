"""A node for echo and unique-ids that is also its own host (runtime_pool.h).
The last argument selects the host's flaw."""
import json
import os
import sys
import time

IS_HOST = "dlab.host.Host" in sys.argv
FLAW = sys.argv[-1] if IS_HOST else None
is_reused = False


def check_clock():
    """Each incarnation's coarse clock starts from the beginning, even if the last one saw it advance."""
    begin = int(os.environ["DLAB_CLOCK"])
    # The clock is paused for 0.5 s after its first read. In a new process, Python's own startup makes that read.
    with open("/proc/self/stat") as stat:
        born = int(stat.read().split()[21]) / os.sysconf("SC_CLK_TCK")
    first_read = time.clock_gettime(time.CLOCK_BOOTTIME) if is_reused else born
    advanced = (time.time_ns() - begin) / 1e9
    assert -0.016 < advanced <= max(0, time.clock_gettime(time.CLOCK_BOOTTIME) - first_read - 0.5)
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
    is_reused = True
    os.write(1, b"no\n" if FLAW == "cannot-reset" else b"\0ready\n")
serve()
