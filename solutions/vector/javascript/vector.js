// vector: a vector clock, and replicas that detect conflicting writes with version vectors.
//
// It follows Friedemann Mattern, Virtual Time and Global States of Distributed Systems (1989). Colin Fidge (1988)
// developed the same clocks independently.
//
// - Each entry counts one node's events in the causal history. Every event increments the node's own entry. A
//   receive event first merges the sender's vector.
// - The vector is saved before any other node sees it, because the SDK sends a handler's messages only after it
//   returns.
// - A replica keeps every write that no later write has replaced, as siblings. Its version vectors count only
//   writes.

import * as dlab from "../dlab.js";

/** @typedef {Record<string, number>} Vector a missing entry is 0 */
/** @typedef {{ value: number, time: Vector }} Version */

const GOSSIP_MS = 100;

const node = new dlab.Node();
/** @type {Vector} */
let clock = {};
/** @type {Version[]} concurrent writes */
let versions = [];

// --- vectors ---

/** @type {(time: Vector) => Vector} */
function increment(time) {
  return { ...time, [node.id]: (time[node.id] ?? 0) + 1 };
}

/** @type {(a: Vector, b: Vector) => Vector} */
function merge(a, b) {
  const merged = { ...a };
  for (const name in b) if (b[name] > (a[name] ?? 0)) merged[name] = b[name];
  return merged;
}

/** @type {(a: Vector, b: Vector) => boolean} whether a includes all events of b */
function covers(a, b) {
  return Object.keys(b).every((name) => (a[name] ?? 0) >= b[name]);
}

/** @type {(a: Vector, b: Vector) => string} */
function compare(a, b) {
  if (covers(a, b)) return covers(b, a) ? "equal" : "after";
  return covers(b, a) ? "before" : "concurrent";
}

// --- the clock ---

/** @param {Vector} received */
function tick(received = {}) {
  const old = clock;
  clock = increment(merge(clock, received));
  node.save("time", clock);
  node.showAll("vector", Object.keys(clock).map((at) =>
    ({ at, text: String(clock[at]), tone: clock[at] === old[at] ? undefined : "changed" })));
  return clock;
}

node.on("init", () => {
  clock = node.load("time") ?? {};
});

node.on("event", (msg) => node.reply(msg, { type: "event_ok", time: tick() }));

node.on("receive", (msg) => {
  if (node.rejectMalformed(msg, "time:{int}")) return;
  node.reply(msg, { type: "receive_ok", time: tick(msg.body.time) });
});

node.on("send", (msg) => {
  if (node.rejectMalformed(msg, "to:text")) return;
  node.send(msg.body.to, { type: "note", time: tick() });
  node.reply(msg, { type: "send_ok" });
});

node.on("note", (msg) => {
  if (!node.rejectMalformed(msg, "time:{int}")) tick(msg.body.time);
});

node.on("compare", (msg) => {
  if (node.rejectMalformed(msg, "a:{int} b:{int}")) return;
  node.reply(msg, { type: "compare_ok", order: compare(msg.body.a, msg.body.b) });
});

// --- the replica ---

function values() {
  return versions.map(({ value }) => value).sort((a, b) => (a < b ? -1 : 1));
}

/** @param {Version} version */
function accept(version) {
  if (versions.some(({ time }) => covers(time, version.time))) return;
  if (versions.length === 0) node.timer("gossip", GOSSIP_MS, gossip);
  versions = [...versions.filter(({ time }) => !covers(version.time, time)), version];
  node.show("value", { at: "value", text: values().join(", "), tone: versions.length > 1 ? "conflict" : undefined });
}

function sendVersions() {
  for (const peer of node.ids) if (peer !== node.id) node.send(peer, { type: "versions", versions });
}

function gossip() {
  sendVersions();
  node.timer("gossip", GOSSIP_MS, gossip);
}

node.on("write", (msg) => {
  if (node.rejectMalformed(msg, "value:int")) return;
  accept({ value: msg.body.value, time: increment(versions.map(({ time }) => time).reduce(merge, {})) });
  sendVersions();
  node.reply(msg, { type: "write_ok" });
});

node.on("versions", (msg) => {
  if (!node.rejectMalformed(msg, "versions:[{any}]")) msg.body.versions.forEach(accept);
});

node.on("read", (msg) => node.reply(msg, { type: "read_ok", values: values() }));

node.run();
