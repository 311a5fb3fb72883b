"""An echo node that is also its own host (core/process/runtime_pool.h). The last argument selects the host's flaw."""
import json
import os
import sys

IS_HOST = "dlab.host.Host" in sys.argv
FLAW = sys.argv[-1] if IS_HOST else None


def serve():
    print(os.environ["DLAB_NODE"], os.environ["DLAB_SEED"], file=sys.stderr, flush=True)
    for line in sys.stdin.buffer:
        if line == b"\0end\n":
            return
        if FLAW == "exits":
            sys.exit(1)
        msg = json.loads(line)
        body = {**msg["body"], "type": msg["body"]["type"] + "_ok", "in_reply_to": msg["body"]["msg_id"]}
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
