// raft-kv: a map with client sessions, as the state machine of the Raft that `dlab solution raft` shows.
//
// Reads go through the log like writes. Results are computed, and retries recognized, only when an entry is applied.

import { inspect } from "node:util";
import * as dlab from "../dlab.js";
import { Raft, type StateMachine } from "../raft/consensus.ts";
import type { Entry, Snapshot } from "../raft/log.ts";

type Request = Contracts.RaftKv[keyof Contracts.RaftKv];
type Operation = Request["body"];
type Result = NonNullable<Request["replyType"]> | dlab.ErrorBody;

interface Session {
  readonly seq: number;
  readonly result: Result;
}

interface Saved {
  values: [string, unknown][];
  sessions: [string, Session][];
}

/** Keys and values can be any JSON, so they are compared as text. */
function canonical(value: unknown): string {
  return typeof value === "number" ? String(value) : inspect(value, { depth: null, sorted: true, ...UNABRIDGED });
}

const UNABRIDGED = { maxArrayLength: null, maxStringLength: null };
const FIELDS = { read: "key:any", write: "key:any value:any", cas: "key:any from:any to:any" };

class Store implements StateMachine<Operation, Saved, Result | null> {
  #values = new Map<string, unknown>();
  #sessions = new Map<string, Session>();

  /** null if no client needs a reply. */
  apply(_: number, { command }: Entry<Operation>): Result | null {
    if (!command) return null;
    const { session, seq } = command;
    if (session === undefined || seq === undefined) return this.#execute(command);
    let last = this.#sessions.get(session);
    if (!last || seq > last.seq) {
      last = { seq, result: this.#execute(command) };
      this.#sessions.set(session, last);
    }
    return seq === last.seq ? last.result : null;
  }

  save(): Saved {
    return { values: [...this.#values], sessions: [...this.#sessions] };
  }

  restore({ state }: Snapshot<Saved>): void {
    this.#values = new Map(state.values);
    this.#sessions = new Map(state.sessions);
  }

  #execute(op: Operation): Result {
    const key = canonical(op.key), value = this.#values.get(key);
    if (op.type === "write") {
      this.#values.set(key, op.value);
      return { type: "write_ok" };
    }
    if (value === undefined) return { type: "error", code: 20, text: "no such key" };
    if (op.type === "read") return { type: "read_ok", value };
    if (canonical(value) !== canonical(op.from)) return { type: "error", code: 22, text: "the value differs" };
    this.#values.set(key, op.to);
    return { type: "cas_ok" };
  }
}

const node = new dlab.Node<Contracts.RaftKv>();
const raft = new Raft(node, new Store());

for (const type of ["read", "write", "cas"] as const) {
  node.on(type, async (msg) => {
    if (node.rejectMalformed(msg, `${FIELDS[type]} session?:text seq?:int`)) return;
    if (!raft.isLeader) return node.reply(msg, raft.refusal());
    const { msg_id: _, ...operation } = msg.body;
    const applied = await raft.propose(operation);
    if (applied?.result) node.reply(msg, applied.result);
  });
}

node.run();
