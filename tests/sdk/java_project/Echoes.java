// Echo nodes. What they log is part of the trace. All but the first two must not run in a reused JVM.

package unique_ids;

import dlab.Dlab;
import dlab.Json;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;

public final class Echoes {
    private enum Letter { A, B, C, D, E, F }

    private static void serve(Runnable onEcho) {
        Dlab node = new Dlab();
        node.on("echo", msg -> {
            onEcho.run();
            node.reply(msg, Json.object("type", "echo_ok", "echo", msg.get("echo")));
        });
        node.run();
    }

    static final class Stateless {
        public static void main(String[] args) {
            serve(() -> System.out.println(new HashSet<>(List.of(Letter.values())) + System.getenv("DLAB_SEED")));
        }
    }

    static final class Counter {
        private static final int[] COUNT = {0};

        public static void main(String[] args) {
            serve(() -> System.err.println(++COUNT[0]));
        }
    }

    static final class Property {
        public static void main(String[] args) {
            serve(() -> System.out.println(System.setProperty("left", "behind")));
        }
    }

    static final class Async {
        public static void main(String[] args) {
            serve(() -> CompletableFuture.runAsync(() -> {}).join());
        }
    }

    static final class StackTrace {
        public static void main(String[] args) {
            serve(() -> new Exception().printStackTrace());
        }
    }

    static final class Finally {
        public static void main(String[] args) {
            try {
                serve(() -> {});
            } finally {
                System.err.println("a killed node does not get here");
            }
        }
    }
}
