// broadcast: delivers every value to every node, with few messages.
//
// The suggested topology is ignored, because its cycles would deliver each value many times. Values travel over a
// star instead: the first node is the hub, and the others talk only to it. Nothing spreads while the hub is down.
// If a test sets a low latency target (within_ms), there is no hub, and each node sends its clients' values directly
// to all others.
//
// - A leaf sends a new value to the hub immediately. The hub sends each leaf one batch per round.
// - Unacknowledged values are retransmitted every round, which overcomes message loss and partitions.
// - A node saves a value before it acknowledges it to a client. After a crash, it sends those values again and asks
//   its peers for all of theirs.

import * as dlab from "../dlab.js";

const MS_PER_LEAF = 30; // the hub sends at most 33 messages a second, whatever the number of leaves
const ROUND_MIN_MS = 250;
const HUB_LATENCY_MS = 500; // what a value needs to reach the hub, wait for a round and travel on
const VALUES_PER_MESSAGE = 2500; // keeps a line below the size limit

const node = new dlab.Node();
const direct = (node.config.within_ms ?? HUB_LATENCY_MS) < HUB_LATENCY_MS;
/** @type {Set<number>} */
const values = new Set();
/** @type {number[]} the values that clients gave to this node */
let own = [];
/** @type {Map<string, Set<number>>} for each peer, the values that it may lack */
const unacknowledged = new Map();
let roundMs = 0;
let roundPending = false;

node.on("init", () => {
  const hub = node.ids[0];
  for (const peer of node.ids) {
    if (peer !== node.id && (direct || peer === hub || node.id === hub)) unacknowledged.set(peer, new Set());
  }
  roundMs = Math.max(ROUND_MIN_MS, MS_PER_LEAF * (node.ids.length - 1));
  const saved = node.load("values");
  if (!saved) {
    node.save("values", own); // the file tells the next incarnation that it has restarted
    return;
  }
  own = saved;
  learn(own, null);
  for (const peer of unacknowledged.keys()) requestAll(peer);
});

node.on("topology", (msg) => {
  if (node.rejectMalformed(msg, "topology:{[text]}")) return;
  node.reply(msg, { type: "topology_ok" });
});

node.on("broadcast", (msg) => {
  if (node.rejectMalformed(msg, "message:int")) return;
  const value = msg.body.message;
  if (!values.has(value)) {
    own.push(value);
    node.save("values", own);
    learn([value], null);
  }
  node.reply(msg, { type: "broadcast_ok" });
});

node.on("read", (msg) => node.reply(msg, { type: "read_ok", messages: values }));

node.on("gossip", (msg) => {
  if (node.rejectMalformed(msg, "values:[int]")) return;
  learn(msg.body.values, msg.src);
  node.reply(msg, { type: "gossip_ok" });
});

node.on("restarted", (msg) => {
  for (const value of values) unacknowledged.get(msg.src)?.add(value);
  scheduleRound();
  node.reply(msg, { type: "restarted_ok" });
});

/** @param {string} peer */
async function requestAll(peer) {
  let reply;
  do {
    reply = await node.rpc(peer, { type: "restarted" }, roundMs);
  } while (reply.body.type !== "restarted_ok");
}

/**
 * @param {number[]} received
 * @param {string | null} source a peer, or null for a client
 */
function learn(received, source) {
  const fresh = received.filter((value) => !values.has(value));
  for (const value of fresh) values.add(value);
  node.showAll("value", fresh.map((at) => ({ at, text: "known", settled: true })));
  if (fresh.length === 0 || (direct && source)) return;
  for (const [peer, lacking] of unacknowledged) {
    if (peer !== source) fresh.forEach((value) => lacking.add(value));
  }
  if (!source && (direct || unacknowledged.size === 1)) sendRound();
  else scheduleRound();
}

function scheduleRound() {
  if (roundPending || ![...unacknowledged.values()].some((lacking) => lacking.size > 0)) return;
  roundPending = true;
  node.timer("round", roundMs, () => {
    roundPending = false;
    sendRound();
  });
}

function sendRound() {
  for (const [peer, lacking] of unacknowledged) {
    if (lacking.size > 0) sendBatch(peer, lacking);
  }
  scheduleRound();
}

/**
 * @param {string} peer
 * @param {Set<number>} lacking
 */
async function sendBatch(peer, lacking) {
  const batch = [...lacking].slice(0, VALUES_PER_MESSAGE);
  const reply = await node.rpc(peer, { type: "gossip", values: batch }, roundMs);
  if (reply.body.type === "gossip_ok") batch.forEach((value) => lacking.delete(value));
}

node.run();
