package raft_kv;

import dlab.Json;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import raft.Log;
import raft.StateMachine;

/** The map and the session table. A command's result is its reply, if a client still needs one. */
final class Store implements StateMachine<Optional<Json>> {
    private record Session(long seq, Json reply) {}

    /** A key can be any JSON, so the map has its text. */
    private record State(Map<String, Json> values, Map<String, Session> sessions) {}

    private State state = new State(new TreeMap<>(), new TreeMap<>());

    @Override
    public Optional<Json> apply(long index, Log.Entry entry) {
        Json request = entry.command();
        if (request.isNull()) {
            return Optional.empty();
        } else if (!request.has("session") || !request.has("seq")) {
            return Optional.of(execute(request));
        }
        long seq = request.get("seq").asLong();
        Session last = state.sessions().compute(request.get("session").asString(),
            (id, known) -> known == null || seq > known.seq() ? new Session(seq, execute(request)) : known);
        return seq == last.seq() ? Optional.of(last.reply()) : Optional.empty();
    }

    @Override
    public Json save() {
        return Json.of(state);
    }

    @Override
    public void restore(Log.Snapshot snapshot) {
        state = snapshot.state().as(State.class);
    }

    private Json execute(Json request) {
        String type = request.get("type").asString();
        String key = request.get("key").toString();
        Json value = state.values().get(key);
        if (type.equals("write")) {
            state.values().put(key, request.get("value"));
            return Json.object("type", "write_ok");
        } else if (value == null) {
            return error(20, "no such key");
        } else if (type.equals("read")) {
            return Json.object("type", "read_ok", "value", value);
        } else if (!value.equals(request.get("from"))) {
            return error(22, "the value differs");
        }
        state.values().put(key, request.get("to"));
        return Json.object("type", "cas_ok");
    }

    private static Json error(int code, String text) {
        return Json.object("type", "error", "code", code, "text", text);
    }
}
