// exactly-once: `add {delta}` on any node updates the counter on n1 exactly once. `read {}` returns it.
//
// `dlab guide typescript` shows how to type your own messages.

import * as dlab from "../dlab.js";

const node = new dlab.Node<Contracts.ExactlyOnce>();
let value = 0; // for now, each node has its own counter

node.on("add", async (msg) => {
  if (node.rejectMalformed(msg, "delta:int")) return;
  value += msg.body.delta;
  // Your code goes here. Only n1 holds the counter, so other nodes (see node.id) must forward the add and wait for
  // its reply. `await node.rpc("n1", { type: ... }, timeoutMs)` sends a request. It returns the reply, or a message
  // of type "error" after a timeout.
  node.reply(msg, { type: "add_ok" });
});

node.on("read", (msg) => node.reply(msg, { type: "read_ok", value }));

node.run();
