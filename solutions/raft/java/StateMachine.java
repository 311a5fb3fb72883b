package raft;

import dlab.Json;

/** What Raft replicates. R is the result of a command. */
public interface StateMachine<R> {
    /** Called for every committed entry, in order, including those whose command is null. */
    R apply(long index, Log.Entry entry);

    /** A copy of the state, which later commands must not change. */
    Json save();

    void restore(Log.Snapshot snapshot);
}
