// raft-kv: a map with client sessions, as the state machine of the Raft that `dlab solution raft` shows.
//
// Reads go through the log like writes. Results are computed, and retries recognized, only when an entry is applied.

package raft_kv;

import dlab.Dlab;
import dlab.Json;
import java.util.Optional;
import raft.Raft;

public final class Main {
    private final Dlab node = new Dlab();
    private final Raft<Optional<Json>> raft = new Raft<>(node, new Store());

    private void serve(String type, String fields) {
        node.on(type, msg -> {
            if (node.rejectMalformed(msg, fields + " session?:text seq?:int")) {
                return;
            }
            if (raft.isLeader()) {
                raft.propose(msg.body(), (index, reply) -> reply.ifPresent(body -> node.reply(msg, body)));
            } else {
                raft.refuse(msg);
            }
        });
    }

    private void run() {
        serve("read", "key:any");
        serve("write", "key:any value:any");
        serve("cas", "key:any from:any to:any");
        node.run();
    }

    public static void main(String[] args) {
        new Main().run();
    }
}
