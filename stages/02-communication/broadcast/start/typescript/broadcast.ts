// broadcast: a value submitted to one node must eventually reach every node.
//
// A client sends {"type": "broadcast", "message": 7} to one node and {"type": "read"} to any.
//
// `dlab guide typescript` shows how to type your own messages.

import * as dlab from "../dlab.js";

const node = new dlab.Node<Contracts.Broadcast>();
const values: number[] = [];

node.on("topology", (msg) => {
  if (node.rejectMalformed(msg, "topology:{[text]}")) return;
  // msg.body.topology[node.id] suggests neighbours. You may ignore it.
  node.reply(msg, { type: "topology_ok" });
});

node.on("broadcast", (msg) => {
  if (node.rejectMalformed(msg, "message:int")) return;
  values.push(msg.body.message);
  // Your code goes here. Forward the value to the other nodes (node.ids) with node.send(name, body).
  // Choose a message type for this, and add a handler for it.
  node.reply(msg, { type: "broadcast_ok" });
});

node.on("read", (msg) => node.reply(msg, { type: "read_ok", messages: values }));

node.run();
