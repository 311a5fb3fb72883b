// Records and futures, on request.

package unique_ids;

import dlab.Dlab;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

public final class Idioms {
    private enum Role { LEADER, FOLLOWER }

    private record Entry(int term, String command) {}

    private record AppendEntries(long prevIndex, List<Entry> entries, Map<Long, Role> roles, Optional<double[]> rates) {
        AppendEntries {
            if (prevIndex < 0) {
                throw new IllegalArgumentException("prev_index is negative");
            }
        }
    }

    private record Ask(String then) {}

    private record Told(String what) {}

    public static void main(String[] args) {
        Dlab node = new Dlab();
        node.on(AppendEntries.class, (msg, body) -> node.reply(msg, body));
        node.on(Ask.class, (msg, ask) -> {
            CompletableFuture<Dlab.Message> reply = node.rpc("n2", ask, 100);
            switch (ask.then()) {
                case "join" -> reply.join();
                case "throw" -> reply.thenApply(got -> got.as(Told.class)).thenRun(() -> {});
                default -> reply.thenCompose(first -> node.rpc("n3", ask, 100).thenApply(got -> got.as(Told.class)))
                    .exceptionally(e -> new Told(e.getCause().getMessage()))
                    .thenAcceptAsync(told -> node.reply(msg, told));
            }
        });
        node.run();
    }
}
