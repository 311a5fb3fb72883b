// vector: a vector clock, and replicas that detect conflicting writes with version vectors.
//
// It follows Friedemann Mattern, Virtual Time and Global States of Distributed Systems (1989). Colin Fidge (1988)
// developed the same clocks independently.
//
// - Each entry counts one node's events in the causal history. Every event increments the node's own entry. A
//   receive event first merges the sender's vector.
// - The vector is saved before any other node sees it, because the SDK sends a handler's messages only after it
//   returns.
// - A replica keeps every write that no later write has replaced, as siblings. Its version vectors count only
//   writes.

package vector;

import dlab.Dlab;
import dlab.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

public final class Main {
    private static final int GOSSIP_MS = 100;

    record Receive(Map<String, Long> time) {}
    record Send(String to) {}
    record Note(Map<String, Long> time) {}
    record Compare(Map<String, Long> a, Map<String, Long> b) {}
    record Write(long value) {}
    record Version(long value, Map<String, Long> time) {}
    record Versions(List<Version> versions) {}

    private final Dlab node = new Dlab();
    private final Map<String, Long> clock = new TreeMap<>();
    private final List<Version> versions = new ArrayList<>(); // concurrent writes

    // --- vectors, in which a missing entry is 0 ---

    private void increment(Map<String, Long> time) {
        time.put(node.id(), time.getOrDefault(node.id(), 0L) + 1);
    }

    private static void merge(Map<String, Long> into, Map<String, Long> other) {
        for (String name : other.keySet()) {
            into.merge(name, other.get(name), Math::max);
        }
    }

    /** Whether a includes all events of b. */
    private static boolean covers(Map<String, Long> a, Map<String, Long> b) {
        for (String name : b.keySet()) {
            if (a.getOrDefault(name, 0L) < b.get(name)) {
                return false;
            }
        }
        return true;
    }

    private static String compare(Map<String, Long> a, Map<String, Long> b) {
        if (covers(a, b)) {
            return covers(b, a) ? "equal" : "after";
        }
        return covers(b, a) ? "before" : "concurrent";
    }

    // --- the clock ---

    private Map<String, Long> tick(Map<String, Long> received) {
        Map<String, Long> old = new TreeMap<>(clock);
        merge(clock, received);
        increment(clock);
        node.save("time", clock);
        List<Json> cells = new ArrayList<>();
        for (String name : clock.keySet()) {
            Json cell = Json.object("at", name, "text", clock.get(name).toString());
            cells.add(clock.get(name).equals(old.get(name)) ? cell : cell.put("tone", "changed"));
        }
        node.showAll("vector", cells);
        return clock;
    }

    private void onInit(Dlab.Message msg) {
        Json saved = node.load("time");
        if (!saved.isNull()) {
            saved.asMap().forEach((name, count) -> clock.put(name, count.asLong()));
        }
    }

    private void onReceive(Dlab.Message msg, Receive body) {
        node.reply(msg, Json.object("type", "receive_ok", "time", tick(body.time())));
    }

    private void onSend(Dlab.Message msg, Send body) {
        node.send(body.to(), new Note(tick(Map.of())));
        node.reply(msg, Json.object("type", "send_ok"));
    }

    private void onCompare(Dlab.Message msg, Compare body) {
        node.reply(msg, Json.object("type", "compare_ok", "order", compare(body.a(), body.b())));
    }

    // --- the replica ---

    private List<Long> values() {
        List<Long> values = new ArrayList<>();
        for (Version version : versions) {
            values.add(version.value());
        }
        Collections.sort(values);
        return values;
    }

    private void accept(Version version) {
        for (Version known : versions) {
            if (covers(known.time(), version.time())) {
                return;
            }
        }
        if (versions.isEmpty()) {
            node.timer("gossip", GOSSIP_MS, this::gossip);
        }
        versions.removeIf(known -> covers(version.time(), known.time()));
        versions.add(version);
        Json cell = Json.object("at", "value", "text", values().toString());
        node.show("value", versions.size() > 1 ? cell.put("tone", "conflict") : cell);
    }

    private void sendVersions() {
        for (String peer : node.ids()) {
            if (!peer.equals(node.id())) {
                node.send(peer, new Versions(versions));
            }
        }
    }

    private void gossip() {
        sendVersions();
        node.timer("gossip", GOSSIP_MS, this::gossip);
    }

    private void onWrite(Dlab.Message msg, Write body) {
        Map<String, Long> time = new TreeMap<>();
        for (Version version : versions) {
            merge(time, version.time());
        }
        increment(time);
        accept(new Version(body.value(), time));
        sendVersions();
        node.reply(msg, Json.object("type", "write_ok"));
    }

    private void run() {
        node.on("init", this::onInit);
        node.on("event", msg -> node.reply(msg, Json.object("type", "event_ok", "time", tick(Map.of()))));
        node.on(Receive.class, this::onReceive);
        node.on(Send.class, this::onSend);
        node.on(Note.class, (msg, body) -> tick(body.time()));
        node.on(Compare.class, this::onCompare);
        node.on(Write.class, this::onWrite);
        node.on(Versions.class, (msg, body) -> body.versions().forEach(this::accept));
        node.on("read", msg -> node.reply(msg, Json.object("type", "read_ok", "values", values())));
        node.run();
    }

    public static void main(String[] args) {
        new Main().run();
    }
}
