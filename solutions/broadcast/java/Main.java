// broadcast: delivers every value to every node, with few messages.
//
// The suggested topology is ignored, because its cycles would deliver each value many times. Values travel over a
// star instead: the first node is the hub, and the others talk only to it. Nothing spreads while the hub is down.
// If a test sets a low latency target (within_ms), there is no hub, and each node sends its clients' values directly
// to all others.
//
// - A leaf sends a new value to the hub immediately. The hub sends each leaf one batch per round.
// - Unacknowledged values are retransmitted every round, which overcomes message loss and partitions.
// - A node saves a value before it acknowledges it to a client. After a crash, it sends those values again and asks
//   its peers for all of theirs.

package broadcast;

import dlab.Dlab;
import dlab.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

public final class Main {
    private static final int MS_PER_LEAF = 30; // the hub sends at most 33 messages a second
    private static final int ROUND_MIN_MS = 250;
    private static final int HUB_LATENCY_MS = 500; // what a value needs to reach the hub, wait there and travel on
    private static final int VALUES_PER_MESSAGE = 2500; // keeps a line below the size limit

    private final Dlab node = new Dlab();
    private final Set<Long> values = new TreeSet<>();
    private final Map<String, Set<Long>> unacknowledged = new TreeMap<>(); // for each peer, the values it may lack
    private Json own = Json.list(); // the values that clients gave to this node
    private boolean direct;
    private long roundMs;
    private boolean roundPending;

    private void onInit(Dlab.Message msg) {
        direct = node.config().has("within_ms") && node.config().get("within_ms").asLong() < HUB_LATENCY_MS;
        String hub = node.ids().get(0);
        for (String peer : node.ids()) {
            if (!peer.equals(node.id()) && (direct || peer.equals(hub) || node.id().equals(hub))) {
                unacknowledged.put(peer, new TreeSet<>());
            }
        }
        roundMs = Math.max(ROUND_MIN_MS, MS_PER_LEAF * (node.ids().size() - 1));
        Json saved = node.load("values");
        if (saved.isNull()) {
            node.save("values", own); // the file tells the next incarnation that it has restarted
            return;
        }
        own = saved;
        learn(own, null);
        for (String peer : unacknowledged.keySet()) {
            requestAll(peer);
        }
    }

    private void onTopology(Dlab.Message msg) {
        if (!node.rejectMalformed(msg, "topology:{[text]}")) {
            node.reply(msg, Json.object("type", "topology_ok"));
        }
    }

    private void onBroadcast(Dlab.Message msg) {
        if (node.rejectMalformed(msg, "message:int")) {
            return;
        }
        long value = msg.get("message").asLong();
        if (!values.contains(value)) {
            node.save("values", own.add(value));
            learn(Json.list(value), null);
        }
        node.reply(msg, Json.object("type", "broadcast_ok"));
    }

    private void onRead(Dlab.Message msg) {
        node.reply(msg, Json.object("type", "read_ok", "messages", values));
    }

    private void onGossip(Dlab.Message msg) {
        if (!node.rejectMalformed(msg, "values:[int]")) {
            learn(msg.get("values"), msg.src());
            node.reply(msg, Json.object("type", "gossip_ok"));
        }
    }

    private void onRestarted(Dlab.Message msg) {
        if (unacknowledged.containsKey(msg.src())) {
            unacknowledged.get(msg.src()).addAll(values);
            scheduleRound();
        }
        node.reply(msg, Json.object("type", "restarted_ok"));
    }

    private void requestAll(String peer) {
        node.rpc(peer, Json.object("type", "restarted"), roundMs, reply -> {
            if (!reply.type().equals("restarted_ok")) {
                requestAll(peer);
            }
        });
    }

    /** The source is a peer, or null for a client. */
    private void learn(Json received, String source) {
        List<Long> fresh = new ArrayList<>();
        List<Json> cells = new ArrayList<>();
        for (Json value : received.asList()) {
            if (values.add(value.asLong())) {
                fresh.add(value.asLong());
                cells.add(Json.object("at", value, "text", "known", "settled", true));
            }
        }
        node.showAll("value", cells);
        if (fresh.isEmpty() || (direct && source != null)) {
            return;
        }
        for (String peer : unacknowledged.keySet()) {
            if (!peer.equals(source)) {
                unacknowledged.get(peer).addAll(fresh);
            }
        }
        if (source == null && (direct || unacknowledged.size() == 1)) {
            sendRound();
        } else {
            scheduleRound();
        }
    }

    private void scheduleRound() {
        for (Set<Long> lacking : unacknowledged.values()) {
            if (!roundPending && !lacking.isEmpty()) {
                roundPending = true;
                node.timer("round", roundMs, () -> {
                    roundPending = false;
                    sendRound();
                });
            }
        }
    }

    private void sendRound() {
        for (String peer : unacknowledged.keySet()) {
            if (!unacknowledged.get(peer).isEmpty()) {
                sendBatch(peer, unacknowledged.get(peer));
            }
        }
        scheduleRound();
    }

    private void sendBatch(String peer, Set<Long> lacking) {
        List<Long> batch = new ArrayList<>(lacking).subList(0, Math.min(lacking.size(), VALUES_PER_MESSAGE));
        node.rpc(peer, Json.object("type", "gossip", "values", batch), roundMs, reply -> {
            if (reply.type().equals("gossip_ok")) {
                lacking.removeAll(new TreeSet<>(batch));
            }
        });
    }

    private void run() {
        node.on("init", this::onInit);
        node.on("topology", this::onTopology);
        node.on("broadcast", this::onBroadcast);
        node.on("read", this::onRead);
        node.on("gossip", this::onGossip);
        node.on("restarted", this::onRestarted);
        node.run();
    }

    public static void main(String[] args) {
        new Main().run();
    }
}
