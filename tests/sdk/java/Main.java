// probe: calls every function of the SDK on demand, like the probes in the other languages.

package probe;

import dlab.Dlab;
import dlab.Json;
import java.util.ArrayList;
import java.util.List;

public final class Main {
    private static long lives;

    public static void main(String[] args) {
        Dlab node = new Dlab();
        if (System.getenv("DLAB_EARLY") != null) {
            System.out.println("before the node");
        }
        node.on("init", msg -> {
            lives = node.load("lives").isNull() ? 1 : node.load("lives").asLong() + 1;
            node.save("lives", lives);
            node.log("life " + lives + " of " + node.id());
        });
        node.on("print", msg -> System.out.print(msg.get("name").asString()));
        node.on("echo", msg -> node.reply(msg, Json.object("type", "echo_ok", "echo", msg.get("echo"))));
        node.on("who", msg -> node.reply(msg, Json.object("type", "who_ok", "id", node.id(), "ids", node.ids(),
            "config", node.config(), "now", node.now(), "lives", lives)));
        node.on("refuse", msg -> node.replyError(msg, 22, "no \"way\"\n"));
        node.on("two", msg -> {
            node.send("n2", Json.object("type", "one"));
            node.send("n3", Json.object("type", "two"));
            node.reply(msg, Json.object("type", "two_ok"));
        });
        node.on("arm", msg -> node.timer(msg.get("name").asString(), msg.get("after").asLong(),
            () -> node.send("c9", Json.object("type", "fired", "name", msg.get("name"), "now", node.now()))));
        node.on("stop", msg -> node.cancelTimer(msg.get("name").asString()));
        node.on("ask", msg -> node.rpc(msg.get("of").asString(), Json.object("type", "question"),
            msg.get("timeout").asLong(), got -> node.send("c9", Json.object("type", "got", "from", got.src(),
                "answer", got.type(), "code", got.body().has("code") ? got.get("code") : -1, "now", node.now()))));
        node.on("chance", msg -> node.reply(msg, Json.object("type", "chance_ok",
            "ints", List.of(node.random(1000), node.random(1000), node.random(1000)), "unit", node.randomUnit())));
        node.on("report", msg -> {
            node.state(Json.object("role", "leader", "term", 3));
            node.apply(Json.object("index", 7));
        });
        node.on("hold", msg -> {
            node.show("log", Json.object("at", 3, "text", "apple", "tone", 1, "settled", true));
            node.show("owner", Json.object("at", "k1", "text", "no \"way\"", "tone", "n2"));
            node.show("log", Json.object("at", 4));
            node.showAll("log", List.of(Json.object("at", 5, "text", "pear", "tone", 2), Json.object("at", "last")));
            node.showAll("log", List.of());
        });
        node.on("hold_many", msg -> {
            List<Json> cells = new ArrayList<>();
            while (cells.size() < msg.get("cells").asInt()) {
                cells.add(Json.object("at", cells.size(), "text", "entry"));
            }
            node.showAll("log", cells);
        });
        node.on("put", msg -> {
            node.reply(msg, Json.object("type", "put_ok", "kept", node.save("value", msg.get("value"))));
        });
        node.on("fetch", msg -> node.reply(msg, Json.object("type", "fetch_ok", "value", node.load("value"))));
        node.on("check", msg -> {
            if (!node.rejectMalformed(msg, msg.get("name").asString())) {
                node.reply(msg, Json.object("type", "check_ok"));
            }
        });
        node.run();
    }
}
