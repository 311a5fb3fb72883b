import com.google.gson.Gson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Part 1 of the raft lab without the SDK. Gson reads into maps, so numbers are doubles, and it leaves out nulls. */
public class RaftElection {
    private final Gson gson = new Gson();
    private final Random random = new Random(Long.parseLong(System.getenv().getOrDefault("DLAB_SEED", "1")));
    private final List<String> peers = new ArrayList<>();
    private final Set<String> voters = new HashSet<>();
    private String me;
    private String role = "follower";
    private String vote;
    private double term;

    private void send(String dest, Map<String, Object> body) {
        System.out.println(gson.toJson(Map.of("src", me, "dest", dest, "body", body)));
    }

    private void reply(String dest, Map<?, ?> request, Map<String, Object> fields) {
        Map<String, Object> body = new HashMap<>(fields);
        body.putIfAbsent("type", request.get("type") + "_ok");
        body.put("in_reply_to", request.get("msg_id"));
        body.put("msg_id", random.nextInt());
        send(dest, body);
    }

    private void askPeers(String type, String keyOfName) {
        for (String peer : peers) {
            send(peer, Map.of("type", type, "msg_id", random.nextInt(), "term", term, keyOfName, me));
        }
    }

    private void become(String newRole) {
        role = newRole;
        Map<String, Object> state = new HashMap<>(Map.of("type", "state", "role", role, "term", term));
        state.put("vote", vote);
        send("dlab", state);
    }

    private void restartTimer() {
        int delay = role.equals("leader") ? 50 : 150 + random.nextInt(150);
        send("dlab", Map.of("type", "timer", "name", "tick", "after_ms", delay));
    }

    private void onTimer() {
        if (role.equals("leader")) {
            askPeers("append_entries", "leader_id");
        } else {
            term++;
            vote = me;
            voters.clear();
            voters.add(me);
            become("candidate");
            askPeers("request_vote", "candidate_id");
        }
        restartTimer();
    }

    private void stepDown(double newTerm) {
        boolean wasLeader = role.equals("leader");
        term = newTerm;
        vote = null;
        become("follower");
        if (wasLeader) {
            restartTimer();
        }
    }

    private void onRequestVote(String src, Map<?, ?> body, boolean isCurrent) {
        boolean granted = isCurrent && (vote == null || vote.equals(src));
        if (granted) {
            vote = src;
            become(role);
            restartTimer();
        }
        reply(src, body, Map.of("term", term, "vote_granted", granted));
    }

    private void onAppendEntries(String src, Map<?, ?> body, boolean isCurrent) {
        if (isCurrent) {
            if (!role.equals("follower")) {
                become("follower");
            }
            restartTimer();
        }
        reply(src, body, Map.of("term", term, "success", isCurrent));
    }

    private void onVote(String src) {
        voters.add(src);
        if (role.equals("candidate") && 2 * voters.size() > peers.size() + 1) {
            become("leader");
            onTimer();
        }
    }

    private void onPeerMessage(String src, Map<?, ?> body, double theirTerm) {
        if (theirTerm > term) {
            stepDown(theirTerm);
        }
        boolean isCurrent = theirTerm == term;
        if ("request_vote".equals(body.get("type"))) {
            onRequestVote(src, body, isCurrent);
        } else if ("append_entries".equals(body.get("type"))) {
            onAppendEntries(src, body, isCurrent);
        } else if (isCurrent && Boolean.TRUE.equals(body.get("vote_granted"))) {
            onVote(src);
        }
    }

    private void handle(String src, Map<?, ?> body) {
        if (me == null) {
            me = (String) body.get("node_id");
            ((List<?>) body.get("node_ids")).forEach(id -> peers.add((String) id));
            peers.remove(me);
            become("follower");
            reply(src, body, Map.of());
            restartTimer();
        } else if (src.equals("dlab")) {
            onTimer();
        } else if (peers.contains(src)) {
            onPeerMessage(src, body, (Double) body.get("term"));
        } else if (body.containsKey("msg_id")) {
            reply(src, body, Map.of("type", "error", "code", 10, "text", "type=" + body.get("type")));
        }
    }

    public static void main(String[] args) throws IOException {
        RaftElection node = new RaftElection();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Map<?, ?> message = node.gson.fromJson(line, Map.class);
            node.handle((String) message.get("src"), (Map<?, ?>) message.get("body"));
            if (System.getenv("DLAB_LOCKSTEP") != null) {
                node.send("dlab", Map.of("type", "done"));
            }
        }
    }
}
