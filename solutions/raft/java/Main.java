// raft: the digest service, on top of a Raft that knows nothing about digests.
//
// Raft.java is the protocol, and Log.java its log. The solution of raft-kv imports this package, with another state
// machine. Messages are records, so the SDK validates them. A node holds a pre-vote before each election, so one that
// was isolated or removed does not depose a working leader.

package raft;

import dlab.Dlab;
import dlab.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

public final class Main implements StateMachine<Long> {
    private static final long MODULUS = 1_000_000_007;

    record Propose(String command) {}

    record ProposeOk(long index, long digest) {}

    record Reconfigure(Optional<String> add, Optional<String> remove) {}

    record ReconfigureOk(List<String> members) {}

    private final Dlab node = new Dlab();
    private final Raft<Long> raft = new Raft<>(node, this);
    private long digest;

    @Override
    public Long apply(long index, Log.Entry entry) {
        if (!entry.command().isNull()) {
            for (byte b : entry.command().asString().getBytes(StandardCharsets.UTF_8)) {
                digest = (digest * 31 + Byte.toUnsignedInt(b)) % MODULUS;
            }
        }
        node.apply(Json.of(entry).with("index", index));
        return digest;
    }

    @Override
    public Json save() {
        return Json.of(digest);
    }

    @Override
    public void restore(Log.Snapshot snapshot) {
        digest = snapshot.state().asLong();
        node.apply(Json.object("index", snapshot.index(), "term", snapshot.term(), "members", snapshot.members(),
            "snapshot", true, "digest", digest));
    }

    private void onPropose(Dlab.Message msg, Propose request) {
        if (!raft.isLeader()) {
            raft.refuse(msg);
            return;
        }
        raft.propose(Json.of(request.command()), (index, result) -> node.reply(msg, new ProposeOk(index, result)));
    }

    private void onReconfigure(Dlab.Message msg, Reconfigure request) {
        List<String> named = Stream.concat(request.add().stream(), request.remove().stream()).toList();
        List<String> members = node.ids().stream()
            .filter(id -> named.contains(id) ? request.add().isPresent() : raft.members().contains(id))
            .toList();
        if (named.size() != 1 || !node.ids().containsAll(named)) {
            node.replyError(msg, 12, "name one node, in add or in remove");
        } else if (!raft.canReconfigure()) {
            raft.refuse(msg);
        } else if (members.isEmpty()) {
            node.replyError(msg, 12, "the last member cannot be removed");
        } else {
            raft.reconfigure(members, (index, result) -> node.reply(msg, new ReconfigureOk(members)));
        }
    }

    private void run() {
        node.on(Propose.class, this::onPropose);
        node.on(Reconfigure.class, this::onReconfigure);
        node.run();
    }

    public static void main(String[] args) {
        new Main().run();
    }
}
