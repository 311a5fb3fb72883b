package raft;

import dlab.Dlab;
import dlab.Json;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Raft for any state machine: elections with a pre-vote, replication, snapshots and single-server changes. */
public final class Raft<R> {
    private static final int ELECTION_MS = 150; // and up to as much again, at random
    private static final int HEARTBEAT_MS = 50;
    private static final int RPC_MS = 250;

    /** Called when a proposed entry is applied. If another entry takes its place, the client gets no reply. */
    public interface Client<R> {
        void applied(long index, R result);
    }

    private enum Role { FOLLOWER, CANDIDATE, LEADER }

    private interface HasTerm {
        long term();
    }

    /** The term is the sender's current one, and not the one that it would stand in. */
    private record PreVote(long term, long lastLogIndex, long lastLogTerm) implements HasTerm {}

    private record PreVoteOk(long term, boolean granted) implements HasTerm {}

    private record RequestVote(long term, String candidateId, long lastLogIndex, long lastLogTerm) implements HasTerm {}

    private record RequestVoteOk(long term, boolean voteGranted) implements HasTerm {}

    private record AppendEntries(long term, String leaderId, long prevLogIndex, long prevLogTerm,
        List<Log.Entry> entries, long leaderCommit) implements HasTerm {}

    private record AppendEntriesOk(long term, boolean success, long conflictIndex) implements HasTerm {}

    private record InstallSnapshot(long term, String leaderId, Log.Snapshot snapshot) implements HasTerm {}

    private record InstallSnapshotOk(long term) implements HasTerm {}

    private record Ballot(long term, Optional<String> vote) {}

    private record Status(String role, long term, String vote, long commit, long lastIndex, long lastTerm) {}

    private record Waiting<R>(long term, Client<R> client) {}

    private final Dlab node;
    private final StateMachine<R> machine;
    private final Map<String, Replicator> replicators = new TreeMap<>(); // empty unless this node leads
    private final NavigableMap<Long, Waiting<R>> waiting = new TreeMap<>();
    private Log log;
    private Ballot ballot = new Ballot(0, Optional.empty());
    private Role role = Role.FOLLOWER;
    private String leader;
    private long leaderSeenAt;
    private long commit;
    private Status reported;
    private Set<String> supporters; // in the current round of pre-votes or votes; null if there is none

    public Raft(Dlab node, StateMachine<R> machine) {
        this.node = node;
        this.machine = machine;
        node.on("init", this::recover);
        serve(PreVote.class, this::onPreVote);
        serve(RequestVote.class, this::onRequestVote);
        serve(AppendEntries.class, this::onAppendEntries);
        serve(InstallSnapshot.class, this::onInstallSnapshot);
    }

    public boolean isLeader() {
        return role == Role.LEADER;
    }

    public List<String> members() {
        return log.configuration().members();
    }

    /** Only after the last change, and an entry of this leader's own term, are committed. */
    public boolean canReconfigure() {
        return isLeader() && log.configuration().index() <= commit && log.termAt(commit) == term();
    }

    /** Replies to a client whose request is not appended. */
    public void refuse(Dlab.Message request) {
        Json error = Json.object("type", "error", "code", 11, "text", "not the leader, or not ready");
        node.reply(request, leader == null ? error : error.with("leader", leader));
    }

    /** Only for a leader. */
    public void propose(Json command, Client<R> client) {
        waiting.put(log.lastIndex() + 1, new Waiting<>(term(), client));
        append(new Log.Entry(term(), command, Optional.empty()));
    }

    public void reconfigure(List<String> members, Client<R> client) {
        waiting.put(log.lastIndex() + 1, new Waiting<>(term(), client));
        append(new Log.Entry(term(), Json.NULL, Optional.of(members)));
    }

    // --- terms and messages ---

    private void recover(Dlab.Message init) {
        Json saved = node.load("ballot");
        Json setting = node.config().get("members");
        List<String> initial = setting.isNull() ? node.ids() : List.of(setting.as(String[].class));
        ballot = saved.isNull() ? ballot : saved.as(Ballot.class);
        log = new Log(node, new Log.Snapshot(0, 0, initial, machine.save()));
        if (log.snapshot().index() > 0) {
            restore();
        }
        report();
        restartElectionTimer();
    }

    private long term() {
        return ballot.term();
    }

    private void save(Ballot changed) {
        ballot = changed;
        node.save("ballot", changed);
    }

    private void report() {
        Status status = new Status(role.name().toLowerCase(Locale.ROOT), term(), ballot.vote().orElse(null), commit,
            log.lastIndex(), log.lastTerm());
        if (!status.equals(reported)) {
            node.state(Json.of(status));
            reported = status;
        }
    }

    private void observe(HasTerm message) {
        if (message.term() > term()) {
            save(new Ballot(message.term(), Optional.empty()));
            follow(null);
        }
    }

    /** Only the leader's messages restart a running election timer. */
    private void follow(String newLeader) {
        if (newLeader != null || isLeader()) {
            restartElectionTimer();
        }
        node.cancelTimer("heartbeat");
        replicators.clear();
        supporters = null;
        role = Role.FOLLOWER;
        leader = newLeader;
        leaderSeenAt = node.now();
        report();
    }

    private <T extends Record & HasTerm> void serve(Class<T> type, BiFunction<String, T, Record> handler) {
        node.on(type, (msg, request) -> {
            if (node.ids().contains(msg.src())) {
                observe(request);
                node.reply(msg, handler.apply(msg.src(), request));
            }
        });
    }

    /** The callback gets nothing after a timeout, and is not called at all once the term has changed. */
    private <T extends Record & HasTerm> void call(String peer, Record request, Class<T> type,
        Consumer<Optional<T>> callback) {
        long sentIn = term();
        node.rpc(peer, request, RPC_MS, msg -> {
            Optional<T> reply = msg.src().equals(peer) && msg.is(type) ? Optional.of(msg.as(type)) : Optional.empty();
            reply.ifPresent(this::observe);
            if (term() == sentIn) {
                callback.accept(reply);
            }
        });
    }

    private List<String> peers() {
        return members().stream().filter(id -> !id.equals(node.id())).toList();
    }

    // --- elections ---

    private void restartElectionTimer() {
        node.timer("election", ELECTION_MS + node.random(ELECTION_MS), this::onElectionTimeout);
    }

    /** A node whose removal is not committed may be the only one that can win. */
    private boolean mayStand() {
        long change = log.configuration().index();
        return members().contains(node.id())
            || (change > commit && log.configurationAt(change - 1).members().contains(node.id()));
    }

    private void onElectionTimeout() {
        follow(null);
        restartElectionTimer();
        if (!mayStand()) {
            return;
        }
        Consumer<String> count = beginRound(this::campaign);
        PreVote request = new PreVote(term(), log.lastIndex(), log.lastTerm());
        for (String peer : peers()) {
            call(peer, request, PreVoteOk.class,
                reply -> reply.filter(PreVoteOk::granted).ifPresent(granted -> count.accept(peer)));
        }
        count.accept(node.id());
    }

    private void campaign() {
        save(new Ballot(term() + 1, Optional.of(node.id())));
        role = Role.CANDIDATE;
        report();
        restartElectionTimer();
        Consumer<String> count = beginRound(this::lead);
        RequestVote request = new RequestVote(term(), node.id(), log.lastIndex(), log.lastTerm());
        for (String peer : peers()) {
            call(peer, request, RequestVoteOk.class,
                reply -> reply.filter(RequestVoteOk::voteGranted).ifPresent(granted -> count.accept(peer)));
        }
        count.accept(node.id());
    }

    /** Returns what counts a supporter. It does nothing once this round is decided or abandoned. */
    private Consumer<String> beginRound(Runnable onMajority) {
        Set<String> round = new HashSet<>();
        supporters = round;
        return id -> {
            round.add(id);
            if (supporters == round && 2 * members().stream().filter(round::contains).count() > members().size()) {
                supporters = null;
                onMajority.run();
            }
        };
    }

    private boolean isUpToDate(long lastIndex, long lastTerm) {
        return lastTerm != log.lastTerm() ? lastTerm > log.lastTerm() : lastIndex >= log.lastIndex();
    }

    private PreVoteOk onPreVote(String candidate, PreVote request) {
        boolean hasLeader = isLeader() || (leader != null && node.now() - leaderSeenAt < ELECTION_MS);
        return new PreVoteOk(term(),
            request.term() == term() && !hasLeader && isUpToDate(request.lastLogIndex(), request.lastLogTerm()));
    }

    private RequestVoteOk onRequestVote(String candidate, RequestVote request) {
        boolean grants = request.term() == term() && ballot.vote().orElse(candidate).equals(candidate)
            && isUpToDate(request.lastLogIndex(), request.lastLogTerm());
        if (grants) {
            save(new Ballot(term(), Optional.of(candidate)));
            report();
            restartElectionTimer();
        }
        return new RequestVoteOk(term(), grants);
    }

    // --- the leader ---

    private void lead() {
        role = Role.LEADER;
        leader = node.id();
        node.cancelTimer("election");
        node.timer("heartbeat", HEARTBEAT_MS, this::heartbeat);
        append(new Log.Entry(term(), Json.NULL, Optional.empty())); // commits what earlier leaders left
    }

    private void append(Log.Entry entry) {
        log.merge(log.lastIndex(), List.of(entry));
        report();
        replicators.keySet().retainAll(members());
        peers().forEach(peer -> replicators.computeIfAbsent(peer, Replicator::new).sendMore());
        advanceCommit();
    }

    private void heartbeat() {
        node.timer("heartbeat", HEARTBEAT_MS, this::heartbeat);
        replicators.values().forEach(replicator -> replicator.sendEntries(List.of()));
    }

    /** Copies count only for an entry of this term (section 5.4.2). */
    private void advanceCommit() {
        long index = members().stream()
            .map(id -> id.equals(node.id()) ? log.lastIndex() : replicators.get(id).match)
            .sorted(Comparator.reverseOrder())
            .toList()
            .get(members().size() / 2);
        if (index > commit && log.termAt(index) == term()) {
            commitUpTo(index);
        }
        if (log.configuration().index() <= commit && !members().contains(node.id())) {
            follow(null);
        }
    }

    /** Brings one follower up to date, with at most one batch or snapshot in flight. */
    private final class Replicator {
        private final String peer;
        private long next = log.lastIndex();
        private long match;
        private boolean isBusy;

        Replicator(String peer) {
            this.peer = peer;
        }

        void sendMore() {
            if (isBusy || next > log.lastIndex() || replicators.get(peer) != this) {
                return;
            }
            isBusy = true;
            if (next > log.snapshot().index()) {
                sendEntries(log.batch(next));
                return;
            }
            Log.Snapshot snapshot = log.snapshot();
            call(peer, new InstallSnapshot(term(), node.id(), snapshot), InstallSnapshotOk.class, reply -> {
                isBusy = false;
                reply.ifPresent(installed -> acknowledge(snapshot.index()));
                sendMore();
            });
        }

        void sendEntries(List<Log.Entry> entries) {
            long previous = Math.max(next - 1, log.snapshot().index());
            var request = new AppendEntries(term(), node.id(), previous, log.termAt(previous), entries, commit);
            call(peer, request, AppendEntriesOk.class, reply -> {
                isBusy &= entries.isEmpty();
                reply.ifPresent(answer -> {
                    if (answer.success()) {
                        acknowledge(previous + entries.size());
                    } else {
                        next = Math.max(match + 1, Math.min(next, answer.conflictIndex()));
                    }
                });
                sendMore();
            });
        }

        private void acknowledge(long index) {
            match = Math.max(match, index);
            next = match + 1;
            if (isLeader()) {
                advanceCommit();
            }
        }
    }

    // --- followers ---

    private AppendEntriesOk onAppendEntries(String sender, AppendEntries request) {
        if (request.term() < term()) {
            return new AppendEntriesOk(term(), false, 0);
        }
        follow(sender);
        if (!log.contains(request.prevLogIndex(), request.prevLogTerm())) {
            return new AppendEntriesOk(term(), false, log.conflictIndex(request.prevLogIndex()));
        }
        log.merge(request.prevLogIndex(), request.entries());
        commitUpTo(Math.min(request.leaderCommit(), request.prevLogIndex() + request.entries().size()));
        return new AppendEntriesOk(term(), true, 0);
    }

    private InstallSnapshotOk onInstallSnapshot(String sender, InstallSnapshot request) {
        if (request.term() == term()) {
            follow(sender);
            if (request.snapshot().index() > commit) {
                log.install(request.snapshot());
                restore();
            }
        }
        return new InstallSnapshotOk(term());
    }

    // --- the state machine ---

    private void restore() {
        commit = log.snapshot().index();
        waiting.headMap(commit, true).clear();
        report();
        machine.restore(log.snapshot());
    }

    private void commitUpTo(long last) {
        long first = commit + 1;
        commit = Math.max(commit, last);
        report();
        for (long index = first; index <= commit; index++) {
            Log.Entry entry = log.get(index);
            R result = machine.apply(index, entry);
            Waiting<R> proposal = waiting.remove(index);
            if (proposal != null && proposal.term() == entry.term()) {
                proposal.client().applied(index, result);
            }
        }
        Json limit = node.config().get("snapshot_entries");
        if (!limit.isNull() && commit - log.snapshot().index() > limit.asLong()) {
            List<String> members = log.configurationAt(commit).members();
            log.install(new Log.Snapshot(commit, log.termAt(commit), members, machine.save()));
        }
    }
}
