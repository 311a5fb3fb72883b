// Raft for any state machine: elections, replication, snapshots and single-server membership changes.

import type * as dlab from "../dlab.js";
import { Log, type Entry, type Snapshot } from "./log.ts";

const ELECTION_MS = 150; // and up to as much again, at random
const HEARTBEAT_MS = 50;
const RPC_MS = 250;

export interface StateMachine<Command, State, Result> {
  /** Called for every committed entry, in order, including those without a command. */
  apply(index: number, entry: Entry<Command>): Result;
  /** A copy of the state, which later commands must not change. */
  save(): State;
  restore(snapshot: Snapshot<State>): void;
}

export interface Applied<Result> {
  index: number;
  result: Result;
}

interface RequestVote {
  last_log_index: number;
  last_log_term: number;
}

interface AppendEntries<Command> {
  prev_log_index: number;
  prev_log_term: number;
  entries: Entry<Command>[];
  leader_commit: number;
}

interface InstallSnapshot<State> {
  snapshot: Snapshot<State>;
}

/** What a leader knows about a follower. Each term gets new ones, so a loop can tell that its term is over. */
interface Follower {
  readonly id: string;
  next: number;
  match: number;
  isBusy: boolean;
}

export class Raft<Command, State, Result> {
  readonly #node: dlab.Node;
  readonly #machine: StateMachine<Command, State, Result>;
  #log!: Log<Command, State>; // loaded by init
  #role: "follower" | "candidate" | "leader" = "follower";
  #term = 0;
  #vote: string | null = null;
  #leader: string | undefined;
  #commit = 0;
  #reported = "";
  readonly #followers = new Map<string, Follower>();
  readonly #waiting = new Map<number, { term: number; resolve: (applied: Applied<Result> | null) => void }>();

  constructor(node: dlab.Node<any>, machine: StateMachine<Command, State, Result>) {
    this.#node = node;
    this.#machine = machine;
    node.on("init", () => this.#recover());
    this.#serve("request_vote", "last_log_index:int last_log_term:int", { vote_granted: false },
      (request: RequestVote, src) => this.#onRequestVote(request, src));
    this.#serve("append_entries", "prev_log_index:int prev_log_term:int entries:[{any}] leader_commit:int",
      { success: false }, (request: AppendEntries<Command>, src) => this.#onAppendEntries(request, src));
    this.#serve("install_snapshot", "snapshot:{any}", {},
      (request: InstallSnapshot<State>, src) => this.#onInstallSnapshot(request, src));
  }

  get isLeader(): boolean {
    return this.#role === "leader";
  }

  get members(): string[] {
    return this.#log.membersAt(this.#log.configurationIndex);
  }

  /** Only after the last change, and an entry of this leader's own term, are committed. */
  get canReconfigure(): boolean {
    const log = this.#log;
    return this.isLeader && log.configurationIndex <= this.#commit && log.termAt(this.#commit) === this.#term;
  }

  /** The reply to a client whose request is not appended. */
  refusal(): dlab.ErrorBody {
    return { type: "error", code: 11, text: "not the leader, or not ready", leader: this.#leader };
  }

  /** For a leader. Resolves to null if another entry takes its place, and never if the outcome is unknown. */
  propose(command: Command): Promise<Applied<Result> | null> {
    return this.#submit({ term: this.#term, command });
  }

  reconfigure(members: string[]): Promise<Applied<Result> | null> {
    return this.#submit({ term: this.#term, command: null, members });
  }

  // --- terms and messages ---

  #recover(): void {
    const node = this.#node;
    [this.#term, this.#vote] = node.load("vote") ?? [0, null];
    const members = node.config.members ?? node.ids;
    this.#log = new Log(node, { index: 0, term: 0, members, state: this.#machine.save() });
    if (this.#log.snapshot.index > 0) this.#restore();
    this.#report();
    this.#restartElectionTimer();
  }

  #report(): void {
    const { lastIndex, lastTerm } = this.#log;
    const state = {
      role: this.#role, term: this.#term, vote: this.#vote, commit: this.#commit,
      last_index: lastIndex, last_term: lastTerm,
    };
    const text = Object.values(state).join();
    if (text !== this.#reported) this.#node.state(state);
    this.#reported = text;
  }

  #saveVote(term: number, vote: string | null): void {
    this.#term = term;
    this.#vote = vote;
    this.#node.save("vote", [term, vote]);
  }

  #observe(term: number): void {
    if (term <= this.#term) return;
    this.#saveVote(term, null);
    this.#follow(undefined);
  }

  /** Only the leader's messages restart a running election timer. */
  #follow(leader: string | undefined): void {
    if (leader || this.isLeader) this.#restartElectionTimer();
    this.#node.cancelTimer("heartbeat");
    this.#followers.clear();
    this.#role = "follower";
    this.#leader = leader;
    this.#report();
  }

  /** `handle` sees only well-formed requests that a node sent in the current term. */
  #serve<Request>(type: string, fields: string, rejection: object, handle: (request: Request, src: string) => object) {
    const node = this.#node;
    node.on(type, (msg) => {
      if (!node.ids.includes(msg.src) || node.rejectMalformed(msg, `term:int ${fields}`)) return;
      this.#observe(msg.body.term);
      const reply = msg.body.term === this.#term ? handle(msg.body as Request, msg.src) : rejection;
      node.reply(msg, { type: `${type}_ok`, term: this.#term, ...reply });
    });
  }

  /** The reply's body, or null if there is none or the term has changed. */
  async #call(peer: string, type: string, fields: object): Promise<dlab.Body | null> {
    const term = this.#term;
    const { src, body } = await this.#node.rpc(peer, { type, term, ...fields }, RPC_MS);
    if (src !== peer || body.type !== `${type}_ok`) return null;
    this.#observe(body.term);
    return this.#term === term ? body : null;
  }

  #isMajority(includes: (id: string) => boolean): boolean {
    const members = this.members;
    return 2 * members.filter(includes).length > members.length;
  }

  // --- elections ---

  #restartElectionTimer(): void {
    this.#node.timer("election", ELECTION_MS + this.#node.random(ELECTION_MS), () => this.#campaign());
  }

  /** A node whose removal is not committed may be the only one that can win. */
  #mayStand(): boolean {
    const { id } = this.#node, change = this.#log.configurationIndex;
    return this.members.includes(id) || (change > this.#commit && this.#log.membersAt(change - 1).includes(id));
  }

  #campaign(): void {
    this.#restartElectionTimer();
    if (!this.#mayStand()) return;
    const { id } = this.#node, votes = new Set<string>();
    this.#saveVote(this.#term + 1, id);
    this.#role = "candidate";
    this.#leader = undefined;
    this.#report();
    const count = (voter: string) => {
      votes.add(voter);
      if (this.#role === "candidate" && this.#isMajority((member) => votes.has(member))) this.#lead();
    };
    const request = { candidate_id: id, last_log_index: this.#log.lastIndex, last_log_term: this.#log.lastTerm };
    for (const peer of this.members.filter((member) => member !== id)) {
      this.#call(peer, "request_vote", request).then((reply) => reply?.vote_granted && count(peer));
    }
    count(id);
  }

  #onRequestVote(request: RequestVote, candidate: string): object {
    const lead = request.last_log_term - this.#log.lastTerm || request.last_log_index - this.#log.lastIndex;
    if (lead < 0 || (this.#vote ?? candidate) !== candidate) return { vote_granted: false };
    this.#saveVote(this.#term, candidate);
    this.#report();
    this.#restartElectionTimer();
    return { vote_granted: true };
  }

  // --- the leader ---

  #lead(): void {
    this.#role = "leader";
    this.#leader = this.#node.id;
    this.#node.cancelTimer("election");
    this.#node.timer("heartbeat", HEARTBEAT_MS, () => this.#heartbeat());
    this.#append({ term: this.#term, command: null }); // commits what earlier leaders left
  }

  #submit(entry: Entry<Command>): Promise<Applied<Result> | null> {
    return new Promise((resolve) => {
      this.#waiting.set(this.#log.lastIndex + 1, { term: entry.term, resolve });
      this.#append(entry);
    });
  }

  #append(entry: Entry<Command>): void {
    this.#log.merge(this.#log.lastIndex, [entry]);
    this.#report();
    const members = this.members;
    for (const id of this.#node.ids) {
      if (id === this.#node.id || !members.includes(id)) {
        this.#followers.delete(id);
      } else {
        const follower = this.#followers.get(id) ?? { id, next: this.#log.lastIndex, match: 0, isBusy: false };
        this.#followers.set(id, follower);
        this.#replicate(follower);
      }
    }
    this.#advanceCommit();
  }

  #heartbeat(): void {
    this.#node.timer("heartbeat", HEARTBEAT_MS, () => this.#heartbeat());
    for (const follower of this.#followers.values()) {
      this.#sendEntries(follower, []).then(() => this.#replicate(follower));
    }
  }

  /** Sends one batch after another until the follower has them all. */
  async #replicate(follower: Follower): Promise<void> {
    if (follower.isBusy) return;
    follower.isBusy = true;
    while (this.#followers.get(follower.id) === follower && follower.next <= this.#log.lastIndex) {
      if (follower.next <= this.#log.snapshot.index) await this.#sendSnapshot(follower);
      else await this.#sendEntries(follower, this.#log.batch(follower.next));
    }
    follower.isBusy = false;
  }

  async #sendEntries(follower: Follower, entries: Entry<Command>[]): Promise<void> {
    const previous = Math.max(follower.next - 1, this.#log.snapshot.index);
    const reply = await this.#call(follower.id, "append_entries", {
      leader_id: this.#node.id, prev_log_index: previous, prev_log_term: this.#log.termAt(previous), entries,
      leader_commit: this.#commit,
    });
    if (reply?.success) this.#acknowledge(follower, previous + entries.length);
    else if (reply) follower.next = Math.max(follower.match + 1, Math.min(follower.next, reply.conflict_index));
  }

  async #sendSnapshot(follower: Follower): Promise<void> {
    const { snapshot } = this.#log;
    const reply = await this.#call(follower.id, "install_snapshot", { leader_id: this.#node.id, snapshot });
    if (reply) this.#acknowledge(follower, snapshot.index);
  }

  #acknowledge(follower: Follower, index: number): void {
    follower.match = Math.max(follower.match, index);
    follower.next = follower.match + 1;
    if (this.isLeader) this.#advanceCommit();
  }

  /** Copies count only for an entry of this term (section 5.4.2). */
  #advanceCommit(): void {
    const { id: self } = this.#node, log = this.#log;
    const matches = this.members.map((id) => (id === self ? log.lastIndex : this.#followers.get(id)?.match ?? 0));
    const index = matches.sort((a, b) => b - a)[matches.length >> 1];
    if (log.termAt(index) === this.#term) this.#commitUpTo(index);
    if (log.configurationIndex <= this.#commit && !this.members.includes(self)) this.#follow(undefined);
  }

  // --- followers ---

  #onAppendEntries(request: AppendEntries<Command>, leader: string): object {
    const { prev_log_index: previous, entries } = request, log = this.#log;
    this.#follow(leader);
    if (previous > log.snapshot.index && log.termAt(previous) !== request.prev_log_term) {
      return { success: false, conflict_index: log.conflictIndex(previous) };
    }
    log.merge(previous, entries);
    this.#commitUpTo(Math.min(request.leader_commit, previous + entries.length));
    this.#report();
    return { success: true };
  }

  #onInstallSnapshot({ snapshot }: InstallSnapshot<State>, leader: string): object {
    this.#follow(leader);
    if (snapshot.index > this.#commit) {
      this.#log.install(snapshot);
      this.#restore();
    }
    return {};
  }

  // --- the state machine ---

  #restore(): void {
    this.#commit = this.#log.snapshot.index;
    for (const index of this.#waiting.keys()) if (index <= this.#commit) this.#waiting.delete(index);
    this.#report();
    this.#machine.restore(this.#log.snapshot);
  }

  #commitUpTo(commit: number): void {
    const log = this.#log, first = this.#commit + 1;
    if (commit < first) return;
    this.#commit = commit;
    this.#report();
    for (let index = first; index <= commit; index++) {
      const entry = log.entry(index), result = this.#machine.apply(index, entry), client = this.#waiting.get(index);
      this.#waiting.delete(index);
      client?.resolve(client.term === entry.term ? { index, result } : null);
    }
    if (commit - log.snapshot.index > (this.#node.config.snapshot_entries ?? Infinity)) {
      const { term } = log.entry(commit);
      log.install({ index: commit, term, members: log.membersAt(commit), state: this.#machine.save() });
    }
  }
}
