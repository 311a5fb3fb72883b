// raft: consensus on a replicated log.
//
// Clients send {"type": "propose", "command": "..."} to any node. The starter only reports that it is a follower.
// Start with onElectionTimeout.
//
// `dlab guide typescript` shows how to type your own messages.

import * as dlab from "../dlab.js";

interface Entry {
  term: number;
  command: string | null;
}

interface State {
  role: "follower" | "candidate" | "leader";
  term: number; // part 3: persist term, vote and log with node.save, node.load
  vote: string | null;
  log: Entry[]; // index 1 is log[0]
  commit: number;
}

const node = new dlab.Node<Contracts.Raft>();
const raft: State = { role: "follower", term: 0, vote: null, log: [], commit: 0 };

/** Call this whenever the role, term or vote changes. The grader sees only what you report. */
function report(): void {
  const { role, term, vote, commit, log } = raft;
  node.state({ role, term, vote, commit, last_index: log.length, last_term: log.at(-1)?.term ?? 0 });
}

/** The state machine: returns the digest after this command. The first digest is 0. */
function nextDigest(digest: number, command: string | null): number {
  for (const character of command ?? "") digest = (digest * 31 + character.charCodeAt(0)) % 1000000007;
  return digest;
}

function startElectionTimer(): void {
  node.timer("election", 150 + node.random(150), onElectionTimeout);
}

function onVote(reply: dlab.Message): void {
  // Part 1, step 3: count the votes here.
}

function onElectionTimeout(): void {
  // Your code goes here. Increment the term, become a candidate, vote for node.id and call report().
  // Then, for every other name in node.ids:
  //     node.rpc(name, { type: "request_vote", term: raft.term, candidate_id: node.id }, 100).then(onVote);
  // The last argument is the timeout in milliseconds.
  startElectionTimer();
}

node.on("init", () => {
  // Part 3: load the saved state here. Part 5: node.config.members may list the initial members.
  report();
  startElectionTimer();
});

node.on("request_vote", (msg) => {
  node.reply(msg, { type: "request_vote_ok", term: raft.term, vote_granted: false });
});

node.on("append_entries", (msg) => {
  node.reply(msg, { type: "append_entries_ok", term: raft.term, success: false });
});

node.on("propose", (msg) => {
  if (node.rejectMalformed(msg, "command:text")) return;
  if (raft.role !== "leader") {
    node.replyError(msg, 11, "not the leader");
    return;
  }
  // Part 2: append and replicate the command. Once it is applied, reply propose_ok with index and digest.
  // Call node.apply({ index, term, command }) for each entry, in order.
});

node.on("reconfigure", (msg) => {
  if (node.rejectMalformed(msg, "add?:text remove?:text")) return;
  node.replyError(msg, 11, "not the leader");
});

node.run();
