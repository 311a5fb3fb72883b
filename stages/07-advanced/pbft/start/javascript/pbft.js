// pbft: Byzantine fault tolerance.
//
// Every replica runs this program. A client sends each request to all replicas with the same
// msg_id, and waits for matching replies from two of the four. n1 is the first primary, so it
// assigns the sequence numbers.
//
// `dlab guide pbft` has the lesson, and `dlab guide sdk` the SDK's functions.
// `dlab guide javascript` shows how to use async handlers and timers.

import * as dlab from "../dlab.js";
import { createHmac } from "node:crypto";

const node = new dlab.Node();

/**
 * Builds a message with this replica's signature. Step 2 of part 1 needs it.
 * @param {string} type
 * @param {number} view
 * @param {number} number
 * @param {string} digest
 */
function signed(type, view, number, digest) {
  const key = node.config.keys?.[node.id] ?? node.id;
  const text = `${type} ${view} ${number} ${digest}`;
  const sig = createHmac("sha256", key).update(text).digest("hex");
  return { type, view, number, digest, sig: sig.slice(0, 32) };
}

// Adds to the sum, and returns the request's sequence number and the new sum.
node.on("add", (msg) => {
  if (node.rejectMalformed(msg, "amount:int")) return;
  const amount = msg.body.amount;
  // Your code goes here. Keep the message, and reply only after the replicas have agreed on its
  // sequence number.
  node.reply(msg, { type: "add_ok", number: 0, sum: 0 });
});

// Returns the request's sequence number and the current sum.
node.on("read", (msg) => {
  // Your code goes here. Reads need a sequence number too.
  node.reply(msg, { type: "read_ok", number: 0, sum: 0 });
});

node.run();
