// lamport: a logical clock, a total order of events, and mutual exclusion without a lock server.
//
// It follows Leslie Lamport, Time, Clocks, and the Ordering of Events in a Distributed System (1978).
//
// - The clock increases between any two events (the paper's rule IR1), and a receive event is later than its send
//   event (IR2).
// - The clock is saved before any other node sees it, because the SDK sends a handler's messages only after it
//   returns.
// - A node that wants the lock sends a request to all others. It holds the lock once its request is the earliest in
//   its queue and it has a later timestamp from every other node. Links are FIFO, so no earlier request can still be
//   in flight.

package lamport;

import dlab.Dlab;
import dlab.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

public final class Main {
    record Event(long time, String node) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return time != other.time ? Long.compare(time, other.time) : node.compareTo(other.node);
        }
    }

    record Order(List<Event> events) {}

    private final Dlab node = new Dlab();
    private final List<String> peers = new ArrayList<>();
    private final Map<String, Event> queue = new HashMap<>(); // each node's request for the lock
    private final Map<String, Long> latest = new HashMap<>(); // the timestamp of each peer's last message
    private long clock;
    private Dlab.Message waiting; // the client's request for the lock, until it is granted

    // --- the clock and the total order ---

    private long tick(long received) {
        clock = Math.max(clock, received) + 1;
        node.save("time", clock);
        node.show("clock", cell(node.id(), clock));
        return clock;
    }

    private static Json cell(String name, long time) {
        return Json.object("at", name, "text", Long.toString(time));
    }

    private void onInit(Dlab.Message msg) {
        peers.addAll(node.ids());
        peers.remove(node.id());
        Json saved = node.load("time");
        clock = saved.isNull() ? 0 : saved.asLong();
    }

    private void onReceive(Dlab.Message msg) {
        if (!node.rejectMalformed(msg, "time:int")) {
            node.reply(msg, Json.object("type", "receive_ok", "time", tick(msg.get("time").asLong())));
        }
    }

    private void onSend(Dlab.Message msg) {
        if (!node.rejectMalformed(msg, "to:text")) {
            node.send(msg.get("to").asString(), Json.object("type", "note", "time", tick(0)));
            node.reply(msg, Json.object("type", "send_ok"));
        }
    }

    private void onOrder(Dlab.Message msg, Order body) {
        Collections.sort(body.events());
        node.reply(msg, Json.object("type", "order_ok", "events", body.events()));
    }

    // --- the lock ---

    private long broadcast(String type) {
        long time = tick(0);
        for (String peer : peers) {
            node.send(peer, Json.object("type", type, "time", time));
        }
        return time;
    }

    private void enqueue(String name, long time) {
        queue.put(name, new Event(time, name));
        node.show("request", cell(name, time));
    }

    private void dequeue(String name) {
        queue.remove(name);
        node.show("request", Json.object("at", name));
    }

    private void grantIfFirst() {
        Event own = queue.get(node.id());
        if (waiting == null || own == null || Collections.min(queue.values()).compareTo(own) < 0) {
            return;
        }
        for (String peer : peers) {
            if (latest.getOrDefault(peer, 0L) <= own.time()) {
                return;
            }
        }
        node.show("request", cell(node.id(), own.time()).put("settled", true));
        node.reply(waiting, Json.object("type", "lock_ok", "asked", own.time()));
        waiting = null;
    }

    private void onLock(Dlab.Message msg) {
        waiting = msg;
        enqueue(node.id(), broadcast("request"));
        grantIfFirst();
    }

    private void onUnlock(Dlab.Message msg) {
        dequeue(node.id());
        broadcast("release");
        node.reply(msg, Json.object("type", "unlock_ok"));
    }

    /** Every message from a peer is a receive event, and may let this node take the lock. */
    private void onPeerMessage(Dlab.Message msg) {
        if (node.rejectMalformed(msg, "time:int")) {
            return;
        }
        long time = msg.get("time").asLong();
        tick(time);
        latest.put(msg.src(), time);
        node.show("clock", cell(msg.src(), time));
        if (msg.type().equals("request")) {
            enqueue(msg.src(), time);
            node.send(msg.src(), Json.object("type", "ack", "time", tick(0)));
        } else if (msg.type().equals("release")) {
            dequeue(msg.src());
        }
        grantIfFirst();
    }

    private void run() {
        node.on("init", this::onInit);
        node.on("event", msg -> node.reply(msg, Json.object("type", "event_ok", "time", tick(0))));
        node.on("receive", this::onReceive);
        node.on("send", this::onSend);
        node.on(Order.class, this::onOrder);
        node.on("lock", this::onLock);
        node.on("unlock", this::onUnlock);
        for (String type : List.of("note", "request", "ack", "release")) {
            node.on(type, this::onPeerMessage);
        }
        node.run();
    }

    public static void main(String[] args) {
        new Main().run();
    }
}
