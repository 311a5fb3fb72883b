// raft: the digest service, on top of a Raft that knows nothing about digests.
//
// consensus.ts is the protocol, and log.ts its log. The solution of raft-kv imports both, with another state machine.
// Everything that waits is a promise: a client's handler awaits its entry, and each follower has an async loop that
// keeps one batch in flight.

import * as dlab from "../dlab.js";
import { Raft, type StateMachine } from "./consensus.ts";
import type { Entry, Snapshot } from "./log.ts";

const MODULUS = 1_000_000_007;

const node = new dlab.Node<Contracts.Raft>();

class Digest implements StateMachine<string, number, number> {
  #digest = 0;

  apply(index: number, entry: Entry<string>): number {
    for (const byte of new TextEncoder().encode(entry.command ?? "")) {
      this.#digest = (this.#digest * 31 + byte) % MODULUS;
    }
    node.apply({ index, ...entry });
    return this.#digest;
  }

  save(): number {
    return this.#digest;
  }

  restore({ index, term, members, state }: Snapshot<number>): void {
    this.#digest = state;
    node.apply({ index, term, members, snapshot: true, digest: state });
  }
}

const raft = new Raft(node, new Digest());

node.on("propose", async (msg) => {
  if (node.rejectMalformed(msg, "command:text")) return;
  if (!raft.isLeader) return node.reply(msg, raft.refusal());
  const applied = await raft.propose(msg.body.command);
  if (applied) node.reply(msg, { type: "propose_ok", index: applied.index, digest: applied.result });
  else node.replyError(msg, 14, "another entry was committed at that index");
});

node.on("reconfigure", async (msg) => {
  if (node.rejectMalformed(msg, "add?:text remove?:text")) return;
  const { add, remove } = msg.body;
  if ((add === undefined) === (remove === undefined) || !node.ids.includes(add ?? remove ?? "")) {
    return node.replyError(msg, 12, "name one node, in add or in remove");
  }
  if (!raft.canReconfigure) return node.reply(msg, raft.refusal());
  const members = node.ids.filter((id) => id === add || (id !== remove && raft.members.includes(id)));
  if (members.length === 0) return node.replyError(msg, 12, "the last member cannot be removed");
  if (await raft.reconfigure(members)) node.reply(msg, { type: "reconfigure_ok", members });
});

node.run();
