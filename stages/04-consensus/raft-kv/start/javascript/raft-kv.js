// raft-kv: a replicated map. Any node may receive `read {key}`, `write {key, value}` and `cas {key, from, to}`.
//
// `dlab guide javascript` shows how to use async handlers and timers.

import * as dlab from "../dlab.js";

/** @type {dlab.Node<Contracts.RaftKv>} */
const node = new dlab.Node();
const store = new Map(); // not replicated yet: each node has its own map
const FIELDS = { read: "key:int", write: "key:int value:int", cas: "key:int from:int to:int" };

/**
 * The state machine: runs one operation and returns the reply.
 * @param {dlab.Body} op
 */
function execute(op) {
  if (op.type === "write") {
    store.set(op.key, op.value);
    return { type: "write_ok" };
  }
  if (!store.has(op.key)) return { type: "error", code: 20, text: "no such key" };
  if (op.type === "read") return { type: "read_ok", value: store.get(op.key) };
  if (store.get(op.key) !== op.from) return { type: "error", code: 22, text: "the value does not match" };
  store.set(op.key, op.to);
  return { type: "cas_ok" };
}

for (const [type, fields] of Object.entries(FIELDS)) {
  node.on(type, (msg) => {
    if (node.rejectMalformed(msg, `${fields} session?:text seq?:int`)) return;
    // Your code goes here. Make followers return error 11. The leader appends msg.body to its log.
    // When the entry commits, call execute() and reply. Execute each (session, seq) only once.
    node.reply(msg, execute(msg.body));
  });
}

node.run();
