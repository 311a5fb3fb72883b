"""Nodes for run.py. The first three are one wrong unique-ids node: it saves every fourth number only."""

PYTHON = '''import os
import sys

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import dlab

node = dlab.Node()
restored = count = 0


@node.on("init")
def on_init(msg):
    global restored, count
    restored = count = node.load("count") or 0


@node.on("generate")
def on_generate(msg):
    global count
    count += 1
    if count % 4 == 0:
        node.save("count", count)
    node.reply(msg, {"type": "generate_ok", "id": f"{node.node_id}-{count}"})


node.run()
'''

C = r'''#define DLAB_IMPLEMENTATION
#include "dlab.h"

static long long restored, count;

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
    (void)m, (void)arg;
    restored = count = dlab_int(dlab_load(d, "count"), 0);
}

static void on_generate(struct dlab *d, const struct dlab_msg *m, void *arg)
{
    count += 1;
    char text[64];
    if (count % 4 == 0)
        dlab_save(d, "count", (struct dlab_json){ text, (size_t)sprintf(text, "%lld", count) });
    snprintf(text, sizeof text, "%s-%lld", dlab_node_id(d), count);
    struct dlab_text *body = dlab_body(d, "generate_ok");
    dlab_put_string(body, "id", text);
    dlab_reply(d, m, body);
    (void)arg;
}

int main(void)
{
    struct dlab *d = dlab_new();
    dlab_on(d, "init", on_init, NULL);
    dlab_on(d, "generate", on_generate, NULL);
    return dlab_run(d);
}
'''

GO = '''package main

import (
    "dlab"
    "fmt"
)

func main() {
    n := dlab.New()
    restored, count := 0, 0
    n.On("init", func(m dlab.Message) {
        n.Load("count", &restored)
        count = restored
    })
    n.On("generate", func(m dlab.Message) {
        count += 1
        if count%4 == 0 && count > restored {
            n.Save("count", count)
        }
        n.Reply(m, dlab.Body{"type": "generate_ok", "id": fmt.Sprintf("%s-%d", n.ID, count)})
    })
    n.Run()
}
'''

# In place of PYTHON's last line.
PYTHON_TIMERS = '''def tick():
    node.state({"now": node.now(), "wall": node.wall(), "hash": hash("text")})
    node.timer("tick", 10 + node.random(20), tick)


node.on("init", lambda msg: tick())
node.run()
'''

PYTHON_WITHOUT_SDK = '''import json
import sys

count = 0
for line in sys.stdin:
    msg = json.loads(line)
    count += msg["body"]["type"] == "generate"
    body = {"type": msg["body"]["type"] + "_ok", "id": count, "in_reply_to": msg["body"]["msg_id"]}
    print(json.dumps({"src": msg["dest"], "dest": msg["src"], "body": body}))
    print(json.dumps({"dest": "dlab", "body": {"type": "done"}}), flush=True)
'''

# As nodes for Maelstrom are written: no SDK, a thread for each request, and a timer that changes the state.
THREADS_AND_TIMER = r"""
import json, sys, threading, time

init = json.loads(sys.stdin.readline())
me, rounds = init["dest"], 0


def send(dest, **body):
    sys.stdout.write(json.dumps({"src": me, "dest": dest, "body": body}) + "\n")
    sys.stdout.flush()


def count_rounds():
    global rounds
    while True:
        time.sleep(0.7)
        rounds += 1
        send("lin-kv", type="write", key=me, value=rounds)


def generate(line):
    request = json.loads(line)
    send(request["src"], type="generate_ok", in_reply_to=request["body"]["msg_id"], id=rounds)


send(init["src"], type="init_ok", in_reply_to=1)
threading.Thread(target=count_rounds, daemon=True).start()
# A library's read loop, which the debugger skips.
exec(compile("for line in sys.stdin: threading.Thread(target=generate, args=(line,)).start()", "<library>", "exec"))
"""

JAVASCRIPT = """import * as dlab from "../dlab.js";

const node = new dlab.Node();
let count = 0, restored = 0;

node.on("init", () => (count = restored = node.load("count") ?? 0));
node.on("generate", async function onGenerate(msg) {
  count += 1;
  const id = `${node.id}-${count}`;
  if (count % 4 === 0) node.save("count", count);
  node.reply(msg, { type: "generate_ok", id });
});
node.run();
"""
