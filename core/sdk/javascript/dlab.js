// dlab.js - the SDK for nodes in JavaScript and TypeScript. It needs only Node.js 18 or newer.
//
// A node is a process that reads one JSON message per line and writes one per line:
//
//     const node = new dlab.Node();
//     node.on("echo", (msg) => node.reply(msg, { type: "echo_ok", echo: msg.body.echo }));
//     node.run();
//
// - Handlers run one at a time. An async handler may await rpc() or sleep(); other handlers run while it waits.
// - The simulator can reproduce a run exactly, because time and randomness come from dlab. That includes setTimeout,
//   setInterval, timers/promises, Date, performance.now and Math.random.
// - fs.promises and the callbacks of fs work: an operation finishes before the node takes its next message. Other
//   background work does not, so use createHmac and not crypto.subtle, and gzipSync and not gzip.
// - Messages are buffered and sent in one write when the handler returns.
// - An integer beyond 2^53 arrives as a BigInt. You can send a BigInt, a Set (as a list) and a Map (as an object).
// - console.log writes to the node's log, which `dlab replay` shows.
// - An uncaught exception crashes the node and leaves a stack trace in its log. So does a call that cannot be right.

import fs from "node:fs";
import modules from "node:module";
import path from "node:path";
import stream from "node:stream";
import timers from "node:timers";
import timerPromises from "node:timers/promises";

const SDK_VERSION = 3;

const DONE = '{"dest":"dlab","body":{"type":"done"}}\n';
const EPOCH_MS = 1767225600000; // the simulator's wall clock when a run begins
const CELLS_PER_MESSAGE = 300; // keeps a line below the size limit
const IMMEDIATE_ROUNDS = 100; // a longer chain of setImmediate calls continues 1 ms later, so that time can advance
const NEWLINE = 10;
const NO_BYTES = Buffer.alloc(0);
const DELAY_MAX_MS = 2 ** 31 - 1; // as in Node.js
const RANDOM_STEP = 0x9e3779b97f4a7c15n;
const TIMEOUTS_TIMER = "sleep or setTimeout"; // all of them share one of dlab's timers

const real = { setTimeout, clearTimeout, setImmediate }; // Node.js's own

/** @typedef {Record<string, any>} Body */
/** @typedef {{ type: "error", code: number, text?: string, [key: string]: any }} ErrorBody */
/**
 * A message with the body B. If it is a request, R is the body of its reply; `replyType` is never set.
 * @template [B=Body]
 * @template [R=Body]
 * @typedef {{ src: string, dest: string, body: B, replyType?: R }} Message
 */
/**
 * The message of type T in the contract C. A type that C does not declare can have any fields.
 * @template C, T
 * @typedef {T extends keyof C ? Extract<C[T], Message<any, any>> : Message} Declared
 */
/**
 * What the SDK can send in place of a T.
 * @template T
 * @typedef {unknown extends T ? T
 *   : T extends number ? T | bigint
 *   : T extends (infer Item)[] ? readonly Sendable<Item>[] | ReadonlySet<Sendable<Item>>
 *   : T extends object ? { [K in keyof T]: Sendable<T[K]> }
 *     | (string extends keyof T ? ReadonlyMap<unknown, Sendable<T[keyof T]>> : never)
 *   : T} Sendable
 */
/** @typedef {(msg: Message) => unknown} Handler */
/**
 * One cell of the dashboard's cluster table, which has one row per node.
 * @typedef {object} Cell
 * @property {number | bigint | string} at the column: a number or a name
 * @property {unknown} [text] the content; omit it to clear the cell
 * @property {number | string} [tone] selects the colour, such as a term or an owner
 * @property {boolean} [settled] marks the value as final
 */

/** @template [C={}] the contract: a Message for each type of request, such as Contracts.Raft */
class Node {
  /** This node's name. It is set when "init" arrives. */
  id = "";
  /** @type {string[]} The names of all nodes, including this one. */
  ids = [];
  /** @type {Body} Settings from the test. */
  config = decode(process.env.DLAB_CONFIG || "{}");
  /** @type {string | undefined} A folder that survives a crash. */
  dataDir = process.env.DLAB_DATA_DIR;

  /** @type {Map<string, (msg: any) => unknown>} */
  #handlers = new Map();
  /** @type {Map<string, { due: number, handler: () => unknown }>} */
  #timers = new Map();
  /** @type {Map<number, { due: number, dest: string, handler: Handler }>} pending RPCs, by msg_id */
  #pending = new Map();
  #rpcDeadline = Infinity; // when the timer that all pending RPCs share fires
  /** @type {Set<unknown>} the types that the log has named */
  #unhandled = new Set();
  #lastId = 0;
  #output = "";
  #underDlab = "DLAB_NODE" in process.env; // dlab keeps the timers
  #lockstep = "DLAB_LOCKSTEP" in process.env; // it also keeps the time, and waits for "done" after every line
  #wantsStacks = "DLAB_STACKS" in process.env; // dlab repeats a failed run to find its source lines
  #now = Number(process.env.DLAB_NOW_MS || 0);
  /** @type {number | undefined} from the last message; dlab sends it after a clock fault */
  #wall;
  #start = monotonicMs() - Math.max(0, Date.now() - Number(process.env.DLAB_BEGAN_MS || Infinity));
  #randomState = BigInt(process.env.DLAB_SEED || Math.floor(Math.random() * 2 ** 53));
  /** @type {Timeout[]} those that the current step still has to call */
  #dueTimeouts = [];
  /** @type {((value?: unknown) => void) | undefined} set while the node waits for input under another harness */
  #wake;

  constructor() {
    if (this.#wantsStacks) watchNames(this);
  }

  // --- messages ---

  /**
   * Sets the handler for messages of a type. A handler of "init" runs after the SDK's own setup. Use it to load()
   * state after a restart.
   * @template {(keyof C & string) | (string & {})} T
   * @param {T} type
   * @param {(msg: Declared<C, T>) => unknown} handler
   */
  on(type, handler) {
    if (handler !== null) checkCallback("on(type, handler)", handler);
    if (this.#wantsStacks && handler) handler = this.#located(watchThis(handler), handler.name);
    this.#handlers.set(type, handler);
  }

  /**
   * Sends a body to a node, a client or a service.
   * @param {string} dest
   * @param {Body} body
   */
  send(dest, body) {
    this.#resume();
    if (typeof dest !== "string" || body?.type === undefined) checkMessage(dest, body);
    const line = encode({ src: this.id, dest, body });
    if (dest !== "dlab" && (line.includes("null") || line.includes("{}"))) checkValue(body, "the body", true);
    if (this.#wantsStacks && dest !== "dlab") this.#tellStack();
    this.#output += line + "\n";
  }

  /**
   * Like send, but sets in_reply_to to the request's msg_id.
   * @template {Message<any, any>} M
   * @param {M} msg
   * @param {Sendable<NonNullable<M["replyType"]>> | ErrorBody} body
   */
  reply(msg, body) {
    if (!isObject(msg?.body)) throw new TypeError("reply needs the whole request first, with its src and body");
    const reply = /** @type {Body} */ (body);
    if (reply && reply.type === undefined) checkMessage(msg.src, reply);
    this.send(msg.src, hasType(msg.body.msg_id, "int") ? { ...reply, in_reply_to: msg.body.msg_id } : reply);
  }

  /**
   * @param {Message} msg
   * @param {number} code `dlab guide protocol` lists the codes
   * @param {string} text
   */
  replyError(msg, code, text) {
    this.reply(msg, { type: "error", code, text });
  }

  /**
   * Returns true if a field is missing or has the wrong type. If msg is a request, it also replies with error 12.
   * @param {Message} msg
   * @param {string} fields as in "key:text value:int token?:any". A field with ? may be missing. The types are
   *   int (64 bits), text, bool, any, [T] (a list of T) and {T} (an object whose values are T).
   */
  rejectMalformed(msg, fields) {
    const problem = findProblem(msg.body, fields);
    if (problem && isRequest(msg)) this.replyError(msg, 12, problem);
    return problem !== "";
  }

  /**
   * Sends a request. The promise resolves to the reply, or after the timeout to a message with the body
   * { type: "error", code: 0, text: "timeout" }. A request that timed out may still have been executed.
   * @template {string} T
   * @param {string} dest
   * @param {{ type?: T } & Declared<C, T>["body"]} body
   * @returns {Promise<T extends keyof C ? Message<NonNullable<Declared<C, T>["replyType"]> | ErrorBody> : Message>}
   */
  rpc(dest, body, timeoutMs = 1000) {
    if (typeof timeoutMs === "function") {
      throw new TypeError("rpc takes no callback. Use await node.rpc(dest, body, ms), or .then(callback)");
    }
    checkDelay("rpc(dest, body, ms)", timeoutMs);
    if (body && body.type === undefined) checkMessage(dest, body);
    const id = ++this.#lastId;
    const due = this.now() + Math.max(1, Math.trunc(timeoutMs));
    this.send(dest, { ...body, msg_id: id });
    this.#watchDeadline(due);
    return new Promise((handler) => this.#pending.set(id, { due, dest, handler: this.#located(handler) }));
  }

  // --- time and randomness ---

  /** The monotonic clock, in milliseconds. It does not advance during a handler. */
  now() {
    this.#resume();
    return this.#now;
  }

  /** The wall clock, in milliseconds since 1970. Unlike now(), it can jump forwards and backwards. */
  wall() {
    return this.#wall ?? (this.#lockstep ? EPOCH_MS + this.#now : Date.now());
  }

  /**
   * Calls the handler once, afterMs from now. Reusing a name replaces the timer.
   * @param {string} name
   * @param {number} afterMs
   * @param {() => unknown} handler
   */
  timer(name, afterMs, handler) {
    checkCallback("timer(name, ms, callback)", handler);
    checkDelay("timer(name, ms, callback)", afterMs);
    const delay = Math.max(0, Math.trunc(afterMs));
    this.#timers.delete(name);
    if (this.#wantsStacks) handler = this.#located(watchThis(handler), handler.name);
    this.#timers.set(name, { due: this.now() + delay, handler });
    this.#tell({ type: "timer", name, after_ms: delay });
  }

  /** @param {string} name */
  cancelTimer(name) {
    if (this.#timers.delete(name)) this.#tell({ type: "timer", name, after_ms: null });
  }

  /**
   * Waits at least 1 ms, as in `await node.sleep(100)`. Other handlers run in the meantime.
   * @param {number} ms
   * @returns {Promise<void>}
   */
  sleep(ms) {
    if (typeof ms !== "number" || !(ms <= DELAY_MAX_MS)) {
      throw new RangeError(`sleep needs a number of milliseconds below 2^31, not ${typeof ms} ${String(ms)}`);
    }
    return new Promise((resolve) => setTimeout(resolve, Math.max(1, ms)));
  }

  /**
   * A random integer, 0 <= result < n. The generator is splitmix64.
   * @param {number} n
   */
  random(n) {
    this.#randomState = BigInt.asUintN(64, this.#randomState + RANDOM_STEP);
    return Number(mix(this.#randomState) % BigInt(n));
  }

  /** A random number, 0 <= result < 1. */
  randomUnit() {
    return this.random(2 ** 53) / 2 ** 53;
  }

  // --- reports and durable state ---

  /**
   * Sends a report to the dashboard and the checker. Each lesson lists the keys.
   * @param {Body} report
   */
  state(report) {
    this.#report({ ...report, type: "state" });
  }

  /**
   * Reports that an entry was applied to the state machine. Only some labs need this.
   * @param {Body} report
   */
  apply(report) {
    this.#report({ ...report, type: "apply" });
  }

  /**
   * Sets a cell: show("log", { at: 3, text: "apple", tone: term }) writes "apple" into column 3 of the group "log".
   * Cells are never graded.
   * A group named "graph:TITLE", "levels:TITLE" or "axis:TITLE" is a picture: see `dlab guide pictures`.
   * @param {string} what
   * @param {Cell} cell
   */
  show(what, cell) {
    this.#tell({ type: "show", what, ...cell });
  }

  /**
   * Sets several cells at once.
   * @param {string} what
   * @param {Cell[]} cells
   */
  showAll(what, cells) {
    for (let i = 0; i < cells.length; i += CELLS_PER_MESSAGE) {
      this.#tell({ type: "show", what, cells: cells.slice(i, i + CELLS_PER_MESSAGE) });
    }
  }

  /**
   * Writes a line to the node's log.
   * @param {string} text
   */
  log(text) {
    writeAll(2, text + "\n");
  }

  /**
   * Atomically writes a JSON value to the file `name`: a crash or power loss leaves either the old value or the new
   * one. The new one is durable when this returns. Returns false when there is no dataDir.
   * @param {string} name
   * @param {unknown} value
   */
  save(name, value) {
    if (!this.dataDir) return false;
    if (this.#wantsStacks) this.#tellStack(name);
    const file = path.join(this.dataDir, name);
    const text = encode(value);
    if (text.includes("null")) checkValue(value, "the value", false);
    fs.writeFileSync(file + ".tmp", text);
    this.#sync(file + ".tmp");
    fs.renameSync(file + ".tmp", file);
    this.#sync(path.dirname(file));
    return true;
  }

  /**
   * Returns the value saved under that name, or null.
   * @param {string} name
   * @returns {any}
   */
  load(name) {
    const file = this.dataDir && path.join(this.dataDir, name);
    if (!file || !fs.statSync(file, { throwIfNoEntry: false })) return null;
    this.#sync(path.dirname(file)); // a crash may have interrupted save() after its rename
    return decode(fs.readFileSync(file, "utf8"));
  }

  // --- the event loop ---

  /** Reads messages until the input ends, then exits. */
  async run() {
    redirectPrinting();
    if (this.#wantsStacks) watchCollections();
    Timeout.node = this;
    for (const timeout of [...Timeout.pending.values()]) timeout.refresh();
    let rest = NO_BYTES;
    for await (const chunk of this.#underDlab ? blockingInput() : this.#inputWithTimers()) {
      const input = rest.length ? Buffer.concat([rest, chunk]) : chunk;
      let start = 0;
      for (let end; start < input.length && (end = input.indexOf(NEWLINE, start)) >= 0; start = end + 1) {
        await this.#handle(input.subarray(start, end));
      }
      rest = start < input.length ? Buffer.from(input.subarray(start)) : NO_BYTES; // the chunk will be overwritten
    }
    if (rest.length) await this.#handle(rest);
    process.exit(0);
  }

  /** @param {Uint8Array} line */
  #handle(line) {
    const msg = parseMessage(line);
    if (msg) {
      if (this.#wantsStacks) watchMessage(msg);
      this.#dispatch(msg);
    } else if (String(line).trim()) {
      this.log(`dlab: skipped a line that is not a message: ${encode(String(line).slice(0, 200))}`);
    }
    return this.#flush();
  }

  /** @param {Message & { at_ms?: any, wall_ms?: any }} msg */
  #dispatch(msg) {
    const { type, name, in_reply_to: id } = msg.body;
    if (Number.isInteger(msg.at_ms)) {
      this.#now = msg.at_ms;
      this.#wall = Number.isInteger(msg.wall_ms) ? msg.wall_ms : undefined;
    } else if (!this.#lockstep) {
      this.#now = this.#clock();
    }
    if (type === "init") {
      this.#init(msg);
    } else if (msg.src === "dlab") {
      if (type === "timer") this.#fire(name);
    } else {
      const handler = this.#pending.get(id)?.handler ?? this.#handlers.get(type);
      this.#pending.delete(id);
      if (handler) handler(msg);
      else if ((id ?? null) === null) this.#reportUnhandled(msg);
    }
  }

  /** @param {Message} msg */
  #reportUnhandled(msg) {
    const type = encode(msg.body.type);
    if (this.ids.includes(msg.src) && !this.#unhandled.has(type)) {
      this.#unhandled.add(type);
      this.log(`dlab: no handler for ${type} from ${msg.src}`);
    }
    if (isRequest(msg)) this.replyError(msg, 10, `this node has no handler for the type ${type}`);
  }

  /** @param {Message} msg */
  #init(msg) {
    if (this.id) {
      this.replyError(msg, 22, "this node is already initialized");
      return;
    }
    this.id = printed.nodeId = msg.body.node_id;
    this.ids = msg.body.node_ids;
    if (!this.#underDlab) {
      this.#start = monotonicMs();
      this.#now = 0;
    }
    this.#lastId = this.#now * 1000; // replies to an earlier incarnation may still arrive, so do not reuse its IDs
    for (const timeout of [...Timeout.pending.values()]) timeout.refresh(); // they count from here
    this.reply(msg, { type: "init_ok" });
    this.#handlers.get("init")?.(msg);
  }

  /** @param {string} name */
  #fire(name) {
    const timer = this.#timers.get(name);
    if (!timer || timer.due > this.#now) return; // it was cancelled or restarted while this message was in flight
    this.#timers.delete(name);
    timer.handler();
  }

  /** @param {number} due */
  #watchDeadline(due) {
    if (due >= this.#rpcDeadline) return;
    this.#rpcDeadline = due;
    this.timer("rpc time-out", due - this.#now, () => this.#expireRpcs());
  }

  async #expireRpcs() {
    this.#rpcDeadline = Infinity;
    const calls = [...this.#pending].sort((a, b) => a[1].due - b[1].due);
    for (const [id, { dest, handler }] of calls.filter(([, call]) => call.due <= this.#now)) {
      this.#pending.delete(id);
      handler({ src: dest, dest: this.id, body: { type: "error", in_reply_to: id, code: 0, text: "timeout" } });
    }
    await null; // the code that awaits these RPCs goes first
    this.#watchDeadline(calls.find(([id]) => this.#pending.has(id))?.[1].due ?? Infinity);
  }

  /** @param {Body} body */
  #tell(body) {
    if (this.#underDlab) this.send("dlab", body);
  }

  /** @param {Body} body */
  #report(body) {
    if (this.#wantsStacks && this.#lockstep) this.#tellStack();
    this.#tell(body);
  }

  /** @param {string} [saved] */
  #tellStack(saved) {
    const settings = /** @type {any} */ (Error), limit = settings.stackTraceLimit;
    settings.stackTraceLimit = 32;
    this.#tell({ type: "stack", text: new Error().stack, saved });
    settings.stackTraceLimit = limit;
  }

  /** @type {(handler: any, name?: string) => any} While dlab collects stacks, it first reports its name and place. */
  #located(handler, name = "") {
    if (!this.#wantsStacks || !this.#lockstep) return handler;
    const node = this, place = new Error();
    /** @this {unknown} */
    return function (/** @type {unknown[]} */ ...args) {
      node.#tell({ type: "stack", text: place.stack, handler: true, function: name });
      return handler.apply(this, args);
    };
  }

  /** Lets every async handler run until it ends, or waits for a message or a timer. */
  async #settle() {
    for (let rounds = 1; ; rounds++) {
      await new Promise(real.setImmediate);
      const active = this.#underDlab ? process.getActiveResourcesInfo() : [];
      if (active.includes("Timeout")) throw new Error(REAL_TIMER);
      if (active.some(isFileRequest)) { // of import(), for example
        await new Promise((resolve) => real.setTimeout(resolve, 1));
        rounds--;
      } else if (active.includes("Immediate") && rounds < IMMEDIATE_ROUNDS) {
        continue;
      } else if (this.#dueTimeouts.length) {
        this.#dueTimeouts.shift()?.callIfDue(this.#now);
      } else {
        if (active.includes("Immediate")) setTimeout(() => {}, 1);
        return;
      }
    }
  }

  /** Sets dlab's timer for the earliest timeout. */
  #watchTimeouts() {
    Timeout.changed = false;
    let due = Infinity;
    for (const timeout of Timeout.pending.values()) due = Math.min(due, timeout.due);
    if (due === Infinity) {
      this.cancelTimer(TIMEOUTS_TIMER);
    } else if (due !== this.#timers.get(TIMEOUTS_TIMER)?.due) {
      this.timer(TIMEOUTS_TIMER, due - this.#now, () => (this.#dueTimeouts = Timeout.dueAt(this.#now)));
    }
  }

  async #flush() {
    await this.#settle();
    if (Timeout.changed && this.id) this.#watchTimeouts();
    if (printed.held.length || printed.isLogged) print(Buffer.from("\n"));
    const text = this.#output + (this.#lockstep ? DONE : "");
    this.#output = "";
    writeAll(1, text);
  }

  /** @param {string} file */
  #sync(file) {
    if (this.#lockstep) return; // tests with power loss do not use lockstep mode
    const fd = fs.openSync(file, "r");
    fs.fsyncSync(fd);
    fs.closeSync(fd);
  }

  #clock() {
    return Math.floor(monotonicMs() - this.#start);
  }

  /** Under another harness, Node.js runs callbacks while the node waits for input. They may use the node. */
  #resume() {
    if (!this.#wake) return;
    this.#now = this.#clock();
    this.#wake();
    this.#wake = undefined;
  }

  /** Under another harness, such as Maelstrom, the node runs its own timers while it waits for input. */
  async *#inputWithTimers() {
    const wake = () => this.#resume();
    process.stdin.on("readable", wake).on("end", wake);
    for (;;) {
      this.#now = this.#clock();
      for (const [name, timer] of [...this.#timers].sort((a, b) => a[1].due - b[1].due)) {
        if (timer.due > this.#now) break;
        this.#fire(name);
        await this.#flush();
      }
      const chunk = process.stdin.read();
      if (chunk) {
        yield chunk;
      } else if (process.stdin.readableEnded) {
        return;
      } else {
        const due = Math.min(this.#now + 60000, ...[...this.#timers.values()].map((timer) => timer.due));
        const timeout = real.setTimeout(wake, Math.max(0, due - this.#clock()));
        await new Promise((resolve) => (this.#wake = resolve));
        real.clearTimeout(timeout);
        await this.#flush();
      }
    }
  }
}

// --- Node.js's timers, clocks and randomness under dlab ---

const REAL_TIMER = "this setTimeout or setInterval uses the real clock, because the program started it, or kept a " +
  "copy of the function, before it loaded dlab.js. Load dlab.js first";

/** What setTimeout and setInterval return. */
class Timeout {
  /** @type {Map<number, Timeout>} by ID, in the order in which they were started */
  static pending = new Map();
  static changed = false;
  /** @type {Node | undefined} Until it runs, a timeout also waits on the real clock. */
  static node;
  static #lastId = 0;

  due = 0;
  #id = ++Timeout.#lastId;
  #closed = false;
  #referenced = true;
  /** @type {any} */
  #realTimer;
  #callback;
  #delay;
  #args;
  #repeats;

  /**
   * @param {Function} callback
   * @param {unknown} delay
   * @param {unknown[]} args
   * @param {boolean} repeats
   */
  constructor(callback, delay, args, repeats) {
    if (typeof callback !== "function") throw new TypeError("the callback of a timer must be a function");
    this.#callback = callback;
    this.#delay = Number(delay) >= 1 && Number(delay) <= DELAY_MAX_MS ? Math.trunc(Number(delay)) : 1;
    this.#args = args;
    this.#repeats = repeats;
    this.refresh();
  }

  /** @param {number} now */
  static dueAt(now) {
    Timeout.changed = true;
    return [...Timeout.pending.values()].filter((timeout) => timeout.due <= now).sort((a, b) => a.due - b.due);
  }

  /** @param {any} timeout a Timeout, its ID, or a timer of Node.js */
  static clear(timeout) {
    if (typeof timeout === "number" || typeof timeout === "string") Timeout.pending.get(Number(timeout))?.close();
    else if (timeout instanceof Timeout) timeout.close();
    else real.clearTimeout(timeout);
  }

  /** @param {number} now */
  callIfDue(now) {
    if (this.#closed || this.due > now) return;
    if (this.#repeats) this.refresh();
    else this.#stop();
    this.#callback(...this.#args);
  }

  refresh() {
    if (this.#closed) return this;
    this.#stop();
    Timeout.pending.set(this.#id, this);
    if (Timeout.node) this.due = Timeout.node.now() + this.#delay;
    else this.#realTimer = real.setTimeout(() => this.callIfDue(Infinity), this.#delay);
    return this.#referenced ? this : this.unref();
  }

  close() {
    this.#closed = true;
    this.#stop();
    return this;
  }

  ref() {
    this.#referenced = true;
    this.#realTimer?.ref();
    return this;
  }

  unref() {
    this.#referenced = false;
    this.#realTimer?.unref();
    return this;
  }

  hasRef() {
    return this.#referenced;
  }

  [Symbol.toPrimitive]() {
    return this.#id;
  }

  #stop() {
    real.clearTimeout(this.#realTimer);
    this.#realTimer = undefined;
    Timeout.pending.delete(this.#id);
    Timeout.changed = true;
  }
}

/**
 * The setTimeout of timers/promises.
 * @param {number} [ms]
 * @param {unknown} [value]
 * @param {{ signal?: any }} [options]
 */
function delayed(ms, value, options) {
  const signal = options?.signal;
  return new Promise((resolve, reject) => {
    const timeout = new Timeout(() => {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    }, ms, [], false);
    const abort = () => {
      timeout.close();
      const details = { name: "AbortError", code: "ABORT_ERR", cause: signal.reason };
      reject(Object.assign(new Error("The operation was aborted"), details));
    };
    if (signal?.aborted) abort();
    else signal?.addEventListener("abort", abort, { once: true });
  });
}

/**
 * The setInterval of timers/promises. A slow consumer gets the ticks that it has missed.
 * @param {number} [ms]
 * @param {unknown} [value]
 * @param {{ signal?: any }} [options]
 */
async function* ticks(ms, value, options) {
  const now = () => Timeout.node?.now() ?? 0;
  const period = Math.max(1, ms || 1);
  for (let due = now() + period; ; due += period) {
    if (!Timeout.node) due = period;
    if (due > now() || options?.signal?.aborted) await delayed(due - now(), value, options);
    yield value;
  }
}

function replaceTimers() {
  /** @type {(repeats: boolean) => (callback: Function, ms?: number, ...args: unknown[]) => Timeout} */
  const starter = (repeats) => (callback, ms, ...args) => new Timeout(callback, ms, args, repeats);
  const functions = {
    setTimeout: Object.assign(starter(false), { [Symbol.for("nodejs.util.promisify.custom")]: delayed }),
    setInterval: starter(true),
    clearTimeout: Timeout.clear,
    clearInterval: Timeout.clear,
  };
  Object.assign(globalThis, functions);
  Object.assign(timers, functions);
  Object.assign(timerPromises, { setTimeout: delayed, setInterval: ticks });
  timerPromises.scheduler.wait = (/** @type {number} */ ms, options = {}) => delayed(ms, undefined, options);
  AbortSignal.timeout = (/** @type {number} */ ms) => {
    const controller = new AbortController();
    const reason = () => new DOMException("The operation was aborted due to timeout", "TimeoutError");
    new Timeout(() => controller.abort(reason()), ms, [], false).unref();
    return controller.signal;
  };
}

/** @param {bigint} z a state of splitmix64 */
function mix(z) {
  z = BigInt.asUintN(64, (z ^ (z >> 30n)) * 0xbf58476d1ce4e5b9n);
  z = BigInt.asUintN(64, (z ^ (z >> 27n)) * 0x94d049bb133111ebn);
  return z ^ (z >> 31n);
}

function replaceClocksAndRandomness() {
  const started = Number(process.env.DLAB_NOW_MS || 0);
  // An assignment would throw on Node.js 18, where the inherited method is read-only.
  const elapsed = () => (Timeout.node?.now() ?? started) - started;
  Object.defineProperty(performance, "now", { value: elapsed, writable: true, configurable: true });
  Date.now = () => Timeout.node?.wall() ?? EPOCH_MS + started;
  globalThis.Date = new Proxy(Date, {
    construct: (target, args, type) => Reflect.construct(target, args.length ? args : [Date.now()], type),
    apply: () => String(new Date()),
  });
  if (!/^function random\(\) \{ \[native/.test(String(Math.random))) return; // the program has its own generator
  let state = mix(BigInt(process.env.DLAB_SEED || 0)); // a sequence apart from that of Node.random
  Math.random = () => Number(mix((state = BigInt.asUintN(64, state + RANDOM_STEP))) >> 11n) / 2 ** 53;
}

// --- Node.js's asynchronous file operations under dlab ---
//
// Node.js runs them on several threads, so they would finish in any order. These call the synchronous functions.

const FILE_OPERATIONS = ("access appendFile chmod chown close copyFile cp fchmod fdatasync fstat fsync ftruncate " +
  "link lstat mkdir mkdtemp open readdir readFile readlink realpath rename rm rmdir stat symlink truncate unlink " +
  "utimes writeFile").split(" ");

/** @param {string} resource */
function isFileRequest(resource) {
  return resource.startsWith("FSReq") || resource === "CloseReq";
}

/** @type {(fd: number, ...args: any[]) => [number, unknown]} The buffer may be missing, or among the options. */
function readInto(fd, ...args) {
  if (!ArrayBuffer.isView(args[0])) args = [args[0]?.buffer ?? Buffer.alloc(16384), args[0] ?? {}];
  const [buffer, offset, length = buffer.byteLength - offset, position = null] = args;
  if (typeof offset !== "number") return [fs.readSync(fd, buffer, offset ?? {}), buffer];
  return [fs.readSync(fd, buffer, offset, length, position), buffer];
}

/** @type {(name: string, file: any, data: any, options: any) => Promise<void>} The data may be an iterable. */
async function writeWhole(name, file, data, options) {
  if (typeof data !== "string" && !ArrayBuffer.isView(data)) {
    const chunks = [];
    const encoding = typeof options === "string" ? options : options?.encoding;
    for await (const chunk of data) chunks.push(Buffer.from(chunk, encoding));
    data = Buffer.concat(chunks);
  }
  fs[name](file instanceof FileHandle ? file.fd : file, data, options);
}

/** What fs.promises.open returns. */
class FileHandle {
  constructor(/** @type {number} */ fd) { this.fd = fd; }
  async stat(/** @type {unknown} */ options) { return fs.fstatSync(this.fd, options); }
  async chmod(/** @type {unknown} */ mode) { fs.fchmodSync(this.fd, mode); }
  async truncate(length = 0) { fs.ftruncateSync(this.fd, length); }
  async sync() { fs.fsyncSync(this.fd); }
  async datasync() { fs.fdatasyncSync(this.fd); }
  async readFile(/** @type {unknown} */ options) { return fs.readFileSync(this.fd, options); }
  writeFile(/** @type {unknown} */ data, options = {}) { return writeWhole("writeFileSync", this, data, options); }
  appendFile(/** @type {unknown} */ data, options = {}) { return this.writeFile(data, options); }
  createReadStream(options = {}) { return fs.createReadStream("", this.#streamOptions(options)); }
  createWriteStream(options = {}) { return fs.createWriteStream("", this.#streamOptions(options)); }

  /** @param {unknown[]} args */
  async read(...args) {
    const [bytesRead, buffer] = readInto(this.fd, ...args);
    return { bytesRead, buffer };
  }

  /** @param {unknown[]} args */
  async write(...args) {
    return { bytesWritten: fs.writeSync(this.fd, ...args), buffer: args[0] };
  }

  /** @param {unknown[]} args */
  async readv(...args) {
    return { bytesRead: fs.readvSync(this.fd, ...args), buffers: args[0] };
  }

  /** @param {unknown[]} args */
  async writev(...args) {
    return { bytesWritten: fs.writevSync(this.fd, ...args), buffers: args[0] };
  }

  async *readLines() {
    const lines = fs.readFileSync(this.fd, "utf8").split(/\r\n?|\n/);
    await this.close();
    yield* lines.at(-1) ? lines : lines.slice(0, -1);
  }

  async close() {
    if (this.fd >= 0) fs.closeSync(this.fd);
    this.fd = -1;
  }

  [/** @type {any} */ (Symbol).asyncDispose]() {
    return this.close();
  }

  /** @param {{}} options */
  #streamOptions(options) {
    const close = (/** @type {number} */ _, /** @type {() => void} */ done) => this.close().then(done, done);
    return { ...options, fd: this.fd, fs: { read: fs.read, write: fs.write, close } };
  }
}

function replaceFileOperations() {
  /** @type {(name: string, run: (...args: any[]) => unknown[]) => void} */
  const withCallback = (name, run) => {
    const original = fs[name];
    const replacement = (/** @type {any[]} */ ...args) => {
      if (typeof args.at(-1) !== "function") return original(...args);
      const callback = args.pop();
      try {
        real.setImmediate(callback, null, ...run(...args));
      } catch (error) {
        real.setImmediate(callback, error);
      }
    };
    fs[name] = Object.setPrototypeOf(replacement, original); // util.promisify reads properties of the original
  };
  const promises = fs.promises;
  for (const name of FILE_OPERATIONS) {
    const run = fs[name + "Sync"];
    withCallback(name, (...args) => [run(...args)]);
    if (promises[name]) {
      promises[name] = async (/** @type {any} */ file, /** @type {unknown[]} */ ...args) =>
        run(file instanceof FileHandle ? file.fd : file, ...args);
    }
  }
  withCallback("read", readInto);
  for (const name of ["readv", "write", "writev"]) {
    withCallback(name, (...args) => [fs[name + "Sync"](...args), args[1]]);
  }
  promises.open = async (/** @type {unknown[]} */ ...args) => new FileHandle(fs.openSync(...args));
  promises.writeFile = writeWhole.bind(null, "writeFileSync");
  promises.appendFile = writeWhole.bind(null, "appendFileSync");
}

// --- mistakes that cannot be meant ---

/** @type {(call: string, callback: unknown) => void} */
function checkCallback(call, callback) {
  if (typeof callback === "function") return;
  const got = callback instanceof Promise ? "a promise" : String(callback).slice(0, 40);
  throw new TypeError(`${call} needs a function, not ${got}. Pass f or () => f(...), not f(...)`);
}

/** @type {(call: string, ms: any) => void} */
function checkDelay(call, ms) {
  if (Number.isNaN(Math.trunc(ms))) throw new TypeError(`${call} needs a number of milliseconds, not ${String(ms)}`);
}

/** @type {(dest: any, body: any) => void} */
function checkMessage(dest, body) {
  if (isObject(dest) && "src" in dest && "body" in dest) {
    throw new TypeError("the destination is a whole message. Use reply(msg, body), or send to msg.src");
  }
  if (body instanceof Promise) throw new TypeError("the body is a promise. Is an await missing?");
  if (!isObject(body)) throw new TypeError(`a body must be an object, such as { type: "ping" }, not ${encode(body)}`);
  if (body.type === undefined && "src" in body && "dest" in body && "body" in body) {
    throw new TypeError("the body is a whole message. Pass msg.body");
  }
}

/**
 * JSON has null in place of NaN, and {} in place of a promise or an iterator.
 * Saved state may hold such objects, if the node does not need them after a restart.
 * @type {(value: any, name: string, isSent: boolean) => void}
 */
function checkValue(value, name, isSent) {
  if (Number.isNaN(value)) throw new TypeError(`${name} is NaN, which JSON cannot hold. Was an operand undefined?`);
  if (typeof value !== "object" || value === null || typeof value.toJSON === "function") return;
  if (isSent && value instanceof Promise) throw new TypeError(`${name} is a promise. Is an await missing?`);
  if (isSent && typeof value.next === "function") throw new TypeError(`${name} is an iterator. Send [...x] instead`);
  if (Array.isArray(value) || value instanceof Set) {
    for (const item of value) checkValue(item, name, isSent);
  } else {
    for (const [key, item] of value instanceof Map ? value : Object.entries(value)) {
      checkValue(item, `"${String(key)}"`, isSent);
    }
  }
}

// --- checks that run only while dlab repeats a failed run ---
//
// They cost time, and what they find may be intended. So they only log a warning, which the verdict shows.

let hasWarned = false;

/**
 * @param {string} text ignored if the line that it is about is not the program's
 * @param {string} [frame] that line; by default, the one that has called the caller
 */
function warn(text, frame = new Error().stack?.split("\n")[3]) {
  const place = /([^/(]+:\d+):\d+\)?$/.exec(frame ?? "");
  if (hasWarned || !place || /\/dlab\.js:|[ (]node:|node_modules/.test(place.input)) return;
  hasWarned = true;
  writeAll(2, `dlab: warning: ${place[1]}: ${text}\n`);
}

/** @type {(object: object, key: string, advice: string) => void} Reading that missing property gives a warning. */
function watchMissing(object, key, advice) {
  if (key in object || key === "then" || key === "toJSON") return;
  Object.defineProperty(object, key, {
    configurable: true,
    get: () => void warn(advice),
    set(value) {
      Object.defineProperty(this, key, { value, writable: true, enumerable: true, configurable: true });
    },
  });
}

/** @param {any} node whose names are empty until init sets them */
function watchNames(node) {
  for (const key of ["id", "ids"]) {
    const empty = node[key];
    Object.defineProperty(node, key, {
      get() {
        warn(`node.${key} is still empty here, because init has not arrived. Read it in a handler`);
        return empty;
      },
      set: (value) => void Object.defineProperty(node, key, { value, writable: true }),
    });
  }
}

/** @type {(callback: any) => any} A method that is passed without its object gives a warning when it runs. */
function watchThis(callback) {
  const code = String(callback);
  if (!/^(?!async\s*\()[#\w$\s]+\(/.test(code) || !/\bthis\./.test(code)) return callback;
  const frame = new Error().stack?.split("\n")[3];
  /** @this {unknown} */
  return function (/** @type {unknown[]} */ ...args) {
    warn(`${callback.name || "the function"} is passed without its object, so \`this\` is lost in it. Pass an arrow ` +
      "function that calls it, or use bind", frame ?? "");
    return callback.apply(this, args);
  };
}

/** @param {string} key */
function watchPromises(key) {
  watchMissing(Promise.prototype, key, `this reads "${key}" of a promise, which is undefined. Is an await missing?`);
}

/** @param {Message} msg */
function watchMessage(msg) {
  for (const key of Object.keys(msg.body)) {
    watchPromises(key);
    const camelCase = key.replace(/_([a-z])/g, (_, letter) => letter.toUpperCase());
    if (!["at_ms", "wall_ms"].includes(key)) {
      watchMissing(msg, key, `a message has no "${key}", so this is undefined. Its body has: use msg.body.${key}`);
    }
    watchMissing(msg.body, camelCase, `the body has no "${camelCase}", so this is undefined. It has "${key}"`);
  }
}

/** @type {(keys: Iterator<unknown>, key: unknown) => string} Why a lookup that failed should have succeeded; or "". */
function explainMiss(keys, key) {
  let advice = "";
  for (let i = 0, other; i < 32 && !(other = keys.next()).done; i++) {
    if (other.value === key) return "";
    if (Array.isArray(key) && Array.isArray(other.value)) {
      if (key.length && key.every((item) => !isObject(item)) && String(key) === String(other.value)) {
        return `this lookup of [${key}] fails, because two arrays are never the same key. Use a string as the key`;
      }
    } else if (typeof other.value === typeof key) {
      return "";
    } else if (/^(number|string){2}$/.test(typeof key + typeof other.value) && String(key) === String(other.value)) {
      advice = `this looks up ${encode(key)}, but the key is ${encode(other.value)}. The keys of an object, as in a ` +
        "message or a saved value, are always strings";
    }
  }
  return advice;
}

function watchCollections() {
  for (const key of ["body", "src", "value"]) watchPromises(key);
  /** @type {[any, string][]} */
  const lookups = [[Map.prototype, "get"], [Map.prototype, "has"], [Set.prototype, "has"]];
  for (const [prototype, name] of lookups) {
    const original = prototype[name];
    prototype[name] = function (/** @type {unknown} */ key) {
      const result = original.call(this, key), advice = result || hasWarned ? "" : explainMiss(this.keys(), key);
      if (advice) warn(advice);
      return result;
    };
  }
  const sort = Array.prototype.sort;
  Array.prototype.sort = function (/** @type {any} */ compare) {
    sort.call(this, compare);
    const at = compare || !Array.isArray(this) || !this.every(Number.isFinite) ? -1 :
      this.findIndex((item, i) => item < this[i - 1]);
    if (at > 0) {
      warn(`sort() compares numbers as strings, and has put ${this[at - 1]} before ${this[at]}. Pass (a, b) => a - b`);
    }
    return this;
  };
}

// --- validation ---

/**
 * Whether a value is present and has a type such as "int" or "[text]".
 * @param {any} value
 * @param {string} type
 * @returns {boolean}
 */
function hasType(value, type) {
  if (type[0] === "[") return Array.isArray(value) && allHaveType(value, type.slice(1, -1));
  if (type[0] === "{") return isObject(value) && allHaveType(Object.values(value), type.slice(1, -1));
  switch (type) {
    case "int": return typeof value === "bigint" ? BigInt.asIntN(64, value) === value : Number.isSafeInteger(value);
    case "text": return typeof value === "string";
    case "bool": return typeof value === "boolean";
    case "any": return value !== undefined;
    default: throw new TypeError(`unknown field type: ${type}`);
  }
}

/** @type {(items: unknown[], type: string) => boolean} */
function allHaveType(items, type) {
  return items.every((item) => hasType(item, type));
}

/** @type {Map<string, { key: string, type: string, optional: boolean }[]>} */
const parsedFields = new Map();

/** @param {string} fields */
function parseFields(fields) {
  const parsed = (fields.match(/\S+/g) ?? []).map((field) => field.split(":"))
    .map(([name, type]) => ({ key: name.replace(/\?$/, ""), type, optional: name.endsWith("?") }));
  parsedFields.set(fields, parsed);
  return parsed;
}

/** @type {(body: Body, fields: string) => string} */
function findProblem(body, fields) {
  for (const { key, type, optional } of parsedFields.get(fields) ?? parseFields(fields)) {
    if (!Object.hasOwn(body, key)) {
      if (!optional) return `${key} is missing`;
    } else if (!hasType(body[key], type)) {
      return `${key} must have the type ${type}`;
    }
  }
  return "";
}

/** @param {unknown} value */
function isObject(value) {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** @param {Message} msg */
function isRequest({ body }) {
  return hasType(body.msg_id, "int") && (body.in_reply_to ?? null) === null;
}

// --- JSON ---

const STRING_OR_NUMBER = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|-?\d[\d.eE+-]*/g;
const utf8 = new TextDecoder("utf-8", { fatal: true });

/**
 * Like JSON.parse, but an integer that a number cannot hold exactly becomes a BigInt.
 * @param {string} text
 * @returns {any}
 */
function decode(text) {
  const parsed = JSON.parse(text);
  if (!/\d{16}/.test(text)) return parsed;
  // Large integers pass through JSON.parse as strings. A first letter tells them from real strings.
  const tagged = text.replace(STRING_OR_NUMBER, (token, string, colon) => {
    if (string) return colon ? token : `"s${string.slice(1)}`;
    return /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"n${token}"` : token;
  });
  return JSON.parse(tagged, (_, value) => {
    if (typeof value !== "string") return value;
    return value[0] === "n" ? BigInt(value.slice(1)) : value.slice(1);
  });
}

/**
 * Whether JSON.stringify, which is much faster, gives the same text as encode.
 * @param {any} value
 * @returns {boolean}
 */
function isPlain(value) {
  if (typeof value !== "object") return typeof value !== "bigint" && typeof value !== "function";
  if (value === null) return true;
  if (Array.isArray(value)) return value.every(isPlain);
  return Object.getPrototypeOf(value) === Object.prototype && Object.values(value).every(isPlain);
}

/**
 * Like JSON.stringify, but it also accepts a BigInt, a Set and a Map.
 * @param {any} value
 * @returns {string}
 */
function encode(value) {
  if (isPlain(value)) return JSON.stringify(value) ?? "null";
  if (typeof value === "bigint") return String(value);
  if (typeof value === "function") return "null";
  if (typeof value.toJSON === "function") return encode(value.toJSON());
  if (value instanceof Set) return encode([...value]);
  if (Array.isArray(value)) return `[${Array.from(value, encode).join(",")}]`;
  const members = (value instanceof Map ? [...value] : Object.entries(value)).filter(([, item]) => item !== undefined);
  return `{${members.map(([key, item]) => `${JSON.stringify(String(key))}:${encode(item)}`).join(",")}}`;
}

/**
 * @param {Uint8Array} line
 * @returns {any} null if the line is not JSON
 */
function tryDecode(line) {
  try {
    return decode(utf8.decode(line));
  } catch {
    return null;
  }
}

/**
 * @param {Uint8Array} line
 * @returns {Message | null}
 */
function parseMessage(line) {
  const msg = tryDecode(line);
  if (typeof msg?.src !== "string" || !isObject(msg.body)) return null;
  return msg.body.type === "init" && findProblem(msg.body, "node_id:text node_ids:[text]") ? null : msg;
}

// --- input and output ---

function monotonicMs() {
  return Number(process.hrtime.bigint() / 1000n) / 1000;
}

/**
 * Runs a read or write, and repeats it if the descriptor is non-blocking and not ready.
 * @param {() => number} transfer
 */
function retry(transfer) {
  for (;;) {
    try {
      return transfer();
    } catch (/** @type {any} */ error) {
      if (error.code === "EPIPE") process.exit(0); // the harness has gone
      if (error.code !== "EAGAIN" && error.code !== "EINTR") throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    }
  }
}

function* blockingInput() {
  const buffer = Buffer.alloc(1 << 16);
  for (let count; (count = retry(() => fs.readSync(0, buffer))) > 0; ) yield buffer.subarray(0, count);
}

/** @type {(fd: number, data: string | Uint8Array) => void} */
function writeAll(fd, data) {
  const bytes = typeof data === "string" ? Buffer.from(data) : data;
  for (let done = 0; done < bytes.length; ) done += retry(() => fs.writeSync(fd, bytes, done));
}

/** The unfinished line is either held, as it may become a message, or its start is already logged. */
const printed = { nodeId: process.env.DLAB_NODE, held: /** @type {Buffer[]} */ ([]), isLogged: false, isBlank: true };

/** @param {Uint8Array} line */
function isOutgoing(line) {
  const msg = tryDecode(line);
  if (typeof msg?.dest !== "string" || !isObject(msg.body)) return false;
  return !("id" in msg && msg.dest === printed.nodeId) && (msg.src ?? printed.nodeId) === printed.nodeId;
}

/**
 * Printed lines go to the log (stderr), except complete messages from this node.
 * @param {Uint8Array} chunk
 */
function print(chunk) {
  for (let start = 0, end; start < chunk.length; start = end) {
    end = chunk.indexOf(NEWLINE, start) + 1 || chunk.length;
    const part = Buffer.from(chunk.subarray(start, end)), isEnd = part[part.length - 1] === NEWLINE;
    const first = printed.isBlank ? /\S/.exec(part.toString("latin1"))?.[0] : undefined;
    printed.held.push(part);
    printed.isBlank &&= !first;
    printed.isLogged ||= first !== undefined && first !== "{"; // no message, and the node may crash or hang next
    if (isEnd || printed.isLogged) {
      const text = Buffer.concat(printed.held.splice(0));
      writeAll(!printed.isLogged && isOutgoing(text) ? 1 : 2, text);
    }
    if (isEnd) Object.assign(printed, { isLogged: false, isBlank: true });
  }
}

/** Node.js's own streams may write asynchronously, which would lose text in a crash. */
function redirectPrinting() {
  const sinks = { stdout: print, stderr: (/** @type {Uint8Array} */ chunk) => writeAll(2, chunk) };
  for (const [name, sink] of Object.entries(sinks)) {
    /** @type {(chunk: Uint8Array, encoding: string, done: () => void) => void} */
    const write = (chunk, _, done) => {
      sink(chunk);
      done();
    };
    Object.defineProperty(process, name, { value: new stream.Writable({ write }), configurable: true });
  }
}

if ("DLAB_NODE" in process.env) {
  redirectPrinting();
  replaceTimers();
  replaceFileOperations();
  if ("DLAB_LOCKSTEP" in process.env) replaceClocksAndRandomness();
  modules.syncBuiltinESMExports(); // for named imports
}

export { Node, hasType, SDK_VERSION };
