// exactly-once: a counter on n1 that applies each add once, although the network loses and duplicates messages.
//
// A front end retries until n1 replies (at least once), and n1 deduplicates requests by their idempotency keys (at
// most once).
//
// - A key is <front>-<incarnation>-<number>: the front end's name, its incarnation number and a sequence number. Every
//   retry uses the same key. The incarnation number increases at each start, so keys are not reused after a crash.
// - n1 saves the counter and the keys in one file before it replies, so a crash keeps both changes or neither.
// - Retries back off exponentially from 200 ms to 2 s. Half of each delay is random (jitter), so that front ends do
//   not retry together.
// - A front end gives up after 18 s, and a message is in flight for at most 3 s. So a key can expire after 25 s.
// - A copy can wait longer than that while n1 is paused, so n1 ignores a request after its expiry time.

package exactly_once;

import dlab.Dlab;
import dlab.Json;
import java.util.LinkedHashMap;
import java.util.Map;

public final class Main {
    private static final String SERVER = "n1";
    private static final int FIRST_DELAY_MS = 200;
    private static final int LONGEST_DELAY_MS = 2000;
    private static final int TRY_MS = 18000;
    private static final int FLIGHT_MS = 3000;
    private static final int KEEP_MS = 25000;

    private final Dlab node = new Dlab();
    private long incarnation;
    private long sequence;
    private long value; // on n1
    private final Map<String, Long> seen = new LinkedHashMap<>(); // on n1: when each key was applied

    private void onInit(Dlab.Message msg) {
        Json last = node.load("incarnation");
        incarnation = last.isNull() ? 1 : last.asLong() + 1;
        node.save("incarnation", incarnation);
        Json counter = node.load("counter");
        if (!counter.isNull()) {
            value = counter.get("value").asLong();
            counter.get("seen").asMap().forEach((key, time) -> seen.put(key, time.asLong()));
        }
    }

    private void show(Json request, String text, boolean settled) {
        if (request.has("key")) {
            node.show("request", Json.object("at", request.get("key"), "text", text, "settled", settled));
        }
    }

    // --- a front end ---

    private void onAdd(Dlab.Message msg) {
        if (node.rejectMalformed(msg, "delta:int")) {
            return;
        }
        Json request = Json.object("type", "apply", "key", node.id() + "-" + incarnation + "-" + ++sequence,
            "delta", msg.get("delta"), "expires", node.wall() + TRY_MS + FLIGHT_MS);
        if (node.id().equals(SERVER)) {
            apply(request);
            node.reply(msg, Json.object("type", "add_ok"));
        } else {
            forward(request, msg, node.now() + TRY_MS, 0);
        }
    }

    private void onRead(Dlab.Message msg) {
        if (node.id().equals(SERVER)) {
            node.reply(msg, Json.object("type", "read_ok", "value", value));
        } else {
            forward(Json.object("type", "get"), msg, node.now() + TRY_MS, 0);
        }
    }

    /** Retries until n1 replies, and passes the result on to the client. */
    private void forward(Json request, Dlab.Message msg, long deadline, int retries) {
        int half = (int) Math.min(FIRST_DELAY_MS * Math.pow(2, retries), LONGEST_DELAY_MS) / 2;
        show(request, "try " + (retries + 1), false);
        node.rpc(SERVER, request, half + node.random(half), reply -> {
            if (!reply.type().equals("error")) {
                show(request, "done", true);
                node.reply(msg, reply.body().with("type", msg.type() + "_ok"));
            } else if (node.now() < deadline) {
                forward(request, msg, deadline, retries + 1);
            } else {
                node.replyError(msg, 0, "no reply from " + SERVER); // indefinite: n1 may have applied it
            }
        });
    }

    // --- n1 ---

    private void onApply(Dlab.Message msg) {
        if (node.rejectMalformed(msg, "key:text delta:int expires:int") || node.wall() > msg.get("expires").asLong()) {
            return;
        }
        if (!seen.containsKey(msg.get("key").asString())) {
            apply(msg.body());
        }
        node.reply(msg, Json.object("type", "apply_ok"));
    }

    private void apply(Json request) {
        seen.values().removeIf(time -> time < node.now() - KEEP_MS);
        value += request.get("delta").asLong();
        seen.put(request.get("key").asString(), node.now());
        node.save("counter", Json.object("value", value, "seen", seen));
        show(request, "= " + value, true);
        node.state(Json.object("value", value, "table", seen.size()));
    }

    private void run() {
        node.on("init", this::onInit);
        node.on("add", this::onAdd);
        node.on("read", this::onRead);
        node.on("apply", this::onApply);
        node.on("get", msg -> node.reply(msg, Json.object("type", "get_ok", "value", value)));
        node.run();
    }

    public static void main(String[] args) {
        new Main().run();
    }
}
