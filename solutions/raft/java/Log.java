package raft;

import dlab.Dlab;
import dlab.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A snapshot and the entries after it. Both are in one file, so that a crash cannot separate them. */
public final class Log {
    private static final String FILE = "log";
    private static final int BATCH_BYTES = 40_000;
    private static final int ENTRY_BYTES = 100; // at least what an entry takes besides its command

    /** The command is null in a no-op and in a configuration. */
    public record Entry(long term, Json command, Optional<List<String>> members) {}

    public record Snapshot(long index, long term, List<String> members, Json state) {}

    /** The members, and the index of the entry or snapshot that names them. */
    record Configuration(long index, List<String> members) {}

    private record Saved(Snapshot snapshot, List<Entry> entries) {}

    private final Dlab node;
    private final List<Entry> entries;
    private Snapshot snapshot;
    private Configuration configuration;

    /** Loads the saved log, or else begins with the initial snapshot. */
    Log(Dlab node, Snapshot initial) {
        Json file = node.load(FILE);
        Saved saved = file.isNull() ? new Saved(initial, List.of()) : file.as(Saved.class);
        this.node = node;
        snapshot = saved.snapshot();
        entries = new ArrayList<>(saved.entries());
        configuration = configurationAt(lastIndex());
    }

    Snapshot snapshot() {
        return snapshot;
    }

    /** The latest one, whether or not it is committed. */
    Configuration configuration() {
        return configuration;
    }

    long lastIndex() {
        return snapshot.index() + entries.size();
    }

    long lastTerm() {
        return termAt(lastIndex());
    }

    Entry get(long index) {
        return entries.get(position(index));
    }

    long termAt(long index) {
        return index == snapshot.index() ? snapshot.term() : get(index).term();
    }

    /** Whatever the snapshot covers is committed, and so matches any leader's log. */
    boolean contains(long index, long term) {
        return index <= snapshot.index() || (index <= lastIndex() && termAt(index) == term);
    }

    Configuration configurationAt(long index) {
        for (long at = index; at > snapshot.index(); at--) {
            if (get(at).members().isPresent()) {
                return new Configuration(at, get(at).members().get());
            }
        }
        return new Configuration(snapshot.index(), snapshot.members());
    }

    /** Where a leader should continue after the consistency check failed at this index. */
    long conflictIndex(long index) {
        if (index > lastIndex()) {
            return lastIndex() + 1;
        }
        long first = index;
        while (first - 1 > snapshot.index() && termAt(first - 1) == termAt(index)) {
            first--;
        }
        return first;
    }

    /** The entries from this index on that fit in one message, and at least one. */
    List<Entry> batch(long from) {
        List<Entry> batch = new ArrayList<>();
        int bytes = 0;
        for (Entry entry : entries.subList(position(from), entries.size())) {
            bytes += ENTRY_BYTES + entry.command().toString().length();
            if (bytes > BATCH_BYTES && !batch.isEmpty()) {
                break;
            }
            batch.add(entry);
        }
        return batch;
    }

    /** Stores entries that follow an index. It truncates only at a conflict, because the message may be an old one. */
    void merge(long previous, List<Entry> incoming) {
        for (int i = 0; i < incoming.size(); i++) {
            long index = previous + 1 + i;
            if (!contains(index, incoming.get(i).term())) {
                entries.subList(position(index), entries.size()).clear();
                entries.addAll(incoming.subList(i, incoming.size()));
                save();
                return;
            }
        }
    }

    /** Discards what a newer snapshot covers. Later entries stay only if they belong to the same history. */
    void install(Snapshot newer) {
        int covered = contains(newer.index(), newer.term()) ? position(newer.index()) + 1 : entries.size();
        entries.subList(0, covered).clear();
        snapshot = newer;
        save();
    }

    private int position(long index) {
        return Math.toIntExact(index - snapshot.index() - 1);
    }

    private void save() {
        configuration = configurationAt(lastIndex());
        node.save(FILE, new Saved(snapshot, entries));
    }
}
