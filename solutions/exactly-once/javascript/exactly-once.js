// exactly-once: a counter on n1 that applies each add once, although the network loses and duplicates messages.
//
// A front end retries until n1 replies (at least once), and n1 deduplicates requests by their idempotency keys (at
// most once).
//
// - A key is <front>-<incarnation>-<number>: the front end's name, its incarnation number and a sequence number. Every
//   retry uses the same key. The incarnation number increases at each start, so keys are not reused after a crash.
// - n1 saves the counter and the keys in one file before it replies, so a crash keeps both changes or neither.
// - Retries back off exponentially from 200 ms to 2 s. Half of each delay is random (jitter), so that front ends do
//   not retry together.
// - A front end gives up after 18 s, and a message is in flight for at most 3 s. So a key can expire after 25 s.
// - A copy can wait longer than that while n1 is paused, so n1 ignores a request after its expiry time.

import * as dlab from "../dlab.js";

const SERVER = "n1";
const FIRST_DELAY_MS = 200;
const LONGEST_DELAY_MS = 2000;
const TRY_MS = 18000;
const FLIGHT_MS = 3000;
const KEEP_MS = 25000;

const node = new dlab.Node();
let incarnation = 0;
let sequence = 0;
/** @type {{ value: number, seen: Record<string, number> }} on n1; `seen` has the time of each key, oldest first */
let counter = { value: 0, seen: {} };

node.on("init", () => {
  incarnation = (node.load("incarnation") ?? 0) + 1;
  node.save("incarnation", incarnation);
  counter = node.load("counter") ?? counter;
});

/** @type {(request: dlab.Body, text: string, settled: boolean) => void} */
function show(request, text, settled) {
  if (request.key) node.show("request", { at: request.key, text, settled });
}

// --- a front end ---

node.on("add", async (msg) => {
  if (node.rejectMalformed(msg, "delta:int")) return;
  const key = `${node.id}-${incarnation}-${++sequence}`;
  const request = { type: "apply", key, delta: msg.body.delta, expires: node.wall() + TRY_MS + FLIGHT_MS };
  if (node.id === SERVER) apply(request);
  else if (!(await forward(request, msg))) return;
  node.reply(msg, { type: "add_ok" });
});

node.on("read", async (msg) => {
  const result = node.id === SERVER ? counter : await forward({ type: "get" }, msg);
  if (result) node.reply(msg, { type: "read_ok", value: result.value });
});

/**
 * Retries until n1 replies. If it does not, this sends the client an indefinite error and returns null.
 * @param {dlab.Body} request
 * @param {dlab.Message} msg
 */
async function forward(request, msg) {
  const deadline = node.now() + TRY_MS;
  for (let retries = 0; node.now() < deadline; retries++) {
    const half = Math.min(FIRST_DELAY_MS * 2 ** retries, LONGEST_DELAY_MS) / 2;
    show(request, `try ${retries + 1}`, false);
    const { body } = await node.rpc(SERVER, request, half + node.random(half));
    if (body.type !== "error") {
      show(request, "done", true);
      return body;
    }
  }
  node.replyError(msg, 0, `no reply from ${SERVER}`);
  return null;
}

// --- n1 ---

node.on("apply", (msg) => {
  if (node.rejectMalformed(msg, "key:text delta:int expires:int") || node.wall() > msg.body.expires) return;
  if (!Object.hasOwn(counter.seen, msg.body.key)) apply(msg.body);
  node.reply(msg, { type: "apply_ok" });
});

node.on("get", (msg) => node.reply(msg, { type: "get_ok", value: counter.value }));

/** @param {dlab.Body} request */
function apply(request) {
  counter.value += request.delta;
  counter.seen[request.key] = node.now();
  const keys = Object.keys(counter.seen);
  let expired = 0;
  while (counter.seen[keys[expired]] < node.now() - KEEP_MS) delete counter.seen[keys[expired++]];
  node.save("counter", counter);
  show(request, `= ${counter.value}`, true);
  node.state({ value: counter.value, table: keys.length - expired });
}

node.run();
