// lamport: a logical clock, a total order of events, and mutual exclusion without a lock server.
//
// It follows Leslie Lamport, Time, Clocks, and the Ordering of Events in a Distributed System (1978).
//
// - The clock increases between any two events (the paper's rule IR1), and a receive event is later than its send
//   event (IR2).
// - The clock is saved before any other node sees it, because the SDK sends a handler's messages only after it
//   returns.
// - A node that wants the lock sends a request to all others. It holds the lock once its request is the earliest in
//   its queue and it has a later timestamp from every other node. Links are FIFO, so no earlier request can still be
//   in flight.

import * as dlab from "../dlab.js";

/** @typedef {{ time: number, node: string }} Event */

const node = new dlab.Node();
let clock = 0;
/** @type {string[]} */
let peers = [];
/** @type {Map<string, Event>} each node's request for the lock */
const queue = new Map();
/** @type {Map<string, number>} the timestamp of each peer's last message */
const latest = new Map();
/** @type {dlab.Message | null} the client's request for the lock, until it is granted */
let waiting = null;

// --- the clock ---

function tick(received = 0) {
  if (received > clock) clock = received;
  node.save("time", ++clock);
  node.show("clock", { at: node.id, text: String(clock) });
  return clock;
}

/**
 * Every message from a peer is a receive event, and may let this node take the lock.
 * @param {string} type
 * @param {(peer: string, time: number) => void} handler
 */
function onPeerMessage(type, handler = () => {}) {
  node.on(type, (msg) => {
    if (node.rejectMalformed(msg, "time:int")) return;
    tick(msg.body.time);
    latest.set(msg.src, msg.body.time);
    node.show("clock", { at: msg.src, text: String(msg.body.time) });
    handler(msg.src, msg.body.time);
    grantIfFirst();
  });
}

node.on("init", () => {
  peers = node.ids.filter((id) => id !== node.id);
  clock = node.load("time") ?? 0;
});

node.on("event", (msg) => node.reply(msg, { type: "event_ok", time: tick() }));

node.on("receive", (msg) => {
  if (node.rejectMalformed(msg, "time:int")) return;
  node.reply(msg, { type: "receive_ok", time: tick(msg.body.time) });
});

node.on("send", (msg) => {
  if (node.rejectMalformed(msg, "to:text")) return;
  node.send(msg.body.to, { type: "note", time: tick() });
  node.reply(msg, { type: "send_ok" });
});

onPeerMessage("note");

// --- the total order ---

/** @type {(a: Event, b: Event) => number} */
function compare(a, b) {
  if (a.time !== b.time) return a.time < b.time ? -1 : 1;
  return Number(a.node > b.node) - Number(a.node < b.node);
}

node.on("order", (msg) => {
  if (node.rejectMalformed(msg, "events:[{any}]")) return;
  /** @type {Event[]} */
  const events = msg.body.events;
  if (events.every((event) => dlab.hasType(event.time, "int") && dlab.hasType(event.node, "text"))) {
    node.reply(msg, { type: "order_ok", events: events.sort(compare) });
  } else {
    node.replyError(msg, 12, "each event needs a time and a node");
  }
});

// --- the lock ---

/** @param {string} type */
function broadcast(type) {
  const time = tick();
  for (const peer of peers) node.send(peer, { type, time });
  return time;
}

/** @type {(name: string, time: number) => void} */
function enqueue(name, time) {
  queue.set(name, { time, node: name });
  node.show("request", { at: name, text: String(time) });
}

/** @param {string} name */
function dequeue(name) {
  queue.delete(name);
  node.show("request", { at: name });
}

function grantIfFirst() {
  const own = queue.get(node.id);
  if (!waiting || !own || [...queue.values()].some((other) => compare(other, own) < 0)) return;
  if (peers.some((peer) => (latest.get(peer) ?? 0) <= own.time)) return;
  node.show("request", { at: node.id, text: String(own.time), settled: true });
  node.reply(waiting, { type: "lock_ok", asked: own.time });
  waiting = null;
}

node.on("lock", (msg) => {
  waiting = msg;
  enqueue(node.id, broadcast("request"));
  grantIfFirst();
});

node.on("unlock", (msg) => {
  dequeue(node.id);
  broadcast("release");
  node.reply(msg, { type: "unlock_ok" });
});

onPeerMessage("request", (peer, time) => {
  enqueue(peer, time);
  node.send(peer, { type: "ack", time: tick() });
});
onPeerMessage("ack");
onPeerMessage("release", dequeue);

node.run();
