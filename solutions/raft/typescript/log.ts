// The log: a snapshot and the entries after it. Both are in one file, so that a crash cannot separate them.

import type * as dlab from "../dlab.js";

const BATCH_BYTES = 40_000;
const ENTRY_BYTES = 100; // at least what an entry takes besides its command

export interface Entry<Command> {
  term: number;
  command: Command | null; // null in a no-op and in a configuration
  members?: string[];
}

export interface Snapshot<State> {
  index: number;
  term: number;
  members: string[];
  state: State;
}

export class Log<Command, State> {
  readonly #node: dlab.Node;
  #snapshot: Snapshot<State>;
  #entries: Entry<Command>[];
  #configurationIndex = 0;

  /** Loads the saved log, or else begins with `initial`. */
  constructor(node: dlab.Node, initial: Snapshot<State>) {
    const saved = node.load("log") ?? { snapshot: initial, entries: [] };
    this.#node = node;
    this.#snapshot = saved.snapshot;
    this.#entries = saved.entries;
    this.#configurationIndex = this.#configurationIndexAt(this.lastIndex);
  }

  get snapshot(): Snapshot<State> {
    return this.#snapshot;
  }

  get lastIndex(): number {
    return this.#snapshot.index + this.#entries.length;
  }

  get lastTerm(): number {
    return (this.#entries.at(-1) ?? this.#snapshot).term;
  }

  /** The index of the latest configuration, which may be that of the snapshot. */
  get configurationIndex(): number {
    return this.#configurationIndex;
  }

  entry(index: number): Entry<Command> {
    return this.#entries[index - this.#snapshot.index - 1];
  }

  /** undefined before the snapshot's last entry, and after the end. */
  termAt(index: number): number | undefined {
    return index === this.#snapshot.index ? this.#snapshot.term : this.entry(index)?.term;
  }

  membersAt(index: number): string[] {
    return this.entry(this.#configurationIndexAt(index))?.members ?? this.#snapshot.members;
  }

  /** Where a leader should continue after the consistency check failed at this index. */
  conflictIndex(index: number): number {
    if (index > this.lastIndex) return this.lastIndex + 1;
    const term = this.termAt(index);
    while (this.entry(index - 1)?.term === term) index--;
    return index;
  }

  /** The entries from this index on that fit in one message, and at least one. */
  batch(from: number): Entry<Command>[] {
    const batch: Entry<Command>[] = [];
    for (let index = from, bytes = 0; index <= this.lastIndex; index++) {
      bytes += ENTRY_BYTES + sizeOf(this.entry(index).command);
      if (batch.length > 0 && bytes > BATCH_BYTES) break;
      batch.push(this.entry(index));
    }
    return batch;
  }

  /** Stores entries that follow `previous`. It truncates only at a conflict, because the message may be an old one. */
  merge(previous: number, entries: Entry<Command>[]): void {
    const known = entries.findIndex(({ term }, i) =>
      previous + 1 + i > this.#snapshot.index && this.termAt(previous + 1 + i) !== term);
    if (known < 0) return;
    this.#entries.splice(previous + known - this.#snapshot.index, Infinity, ...entries.slice(known));
    this.#save();
  }

  /** Discards what the snapshot covers. Later entries stay only if they belong to the same history. */
  install(snapshot: Snapshot<State>): void {
    const matches = this.termAt(snapshot.index) === snapshot.term;
    this.#entries = matches ? this.#entries.slice(snapshot.index - this.#snapshot.index) : [];
    this.#snapshot = snapshot;
    this.#save();
  }

  #configurationIndexAt(index: number): number {
    while (index > this.#snapshot.index && !this.entry(index).members) index--;
    return index;
  }

  #save(): void {
    this.#configurationIndex = this.#configurationIndexAt(this.lastIndex);
    this.#node.save("log", { snapshot: this.#snapshot, entries: this.#entries });
  }
}

function sizeOf(command: unknown): number {
  return JSON.stringify(command, (_, value) => (typeof value === "bigint" ? String(value) : value)).length;
}
