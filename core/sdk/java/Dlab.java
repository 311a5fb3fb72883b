// Dlab.java - the SDK for nodes in Java. It needs only the standard library of Java 17 or newer.

package dlab;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A node is a process that reads one JSON message per line and writes one per line:
 *
 * <pre>{@code
 * Dlab node = new Dlab();
 * node.on("echo", msg -> node.reply(msg, Json.object("type", "echo_ok", "echo", msg.get("echo"))));
 * node.run();
 * }</pre>
 *
 * <p>A body can also be a record. Its name and components are written in snake_case, so {@code new ReadOk(7)} of
 * {@code record ReadOk(long lastValue) {}} is sent as {"type":"read_ok","last_value":7}.
 *
 * <ul>
 * <li>Handlers run one at a time, to completion. You need no threads or locks.
 * <li>Use now() and timer() for time, and random() and randomUnit() for randomness, so that the simulator can
 *     reproduce a run exactly. Avoid System.nanoTime, threads, java.util.Random, and iterating over Map.of or Set.of,
 *     whose order changes with every start.
 * <li>Messages are buffered and sent in one write when the handler returns.
 * <li>After {@code new Dlab()}, System.out writes to the node's log, which `dlab replay` shows.
 * <li>An uncaught exception crashes the node and leaves a stack trace in its log.
 * </ul>
 */
public final class Dlab {
    public static final int SDK_VERSION = 3;

    private static final String DONE = "{\"dest\":\"dlab\",\"body\":{\"type\":\"done\"}}\n";
    private static final long EPOCH_MS = 1767225600000L; // the simulator's wall clock when a run begins
    private static final long NEVER = Long.MAX_VALUE;
    private static final int CELLS_PER_MESSAGE = 300; // keeps a line below the size limit
    private static final OutputStream STDOUT = new FileOutputStream(FileDescriptor.out);
    private static final OutputStream STDERR = new FileOutputStream(FileDescriptor.err);

    /** An incoming message. */
    public record Message(String src, String dest, Json body) {
        /** A field of the body, or Json.NULL if it is missing. */
        public Json get(String key) {
            return body.get(key);
        }

        /** The body's "type", or "" if it is not a string. */
        public String type() {
            return get("type").is("text") ? get("type").asString() : "";
        }

        /** The body as a record. See Json.as. */
        public <T extends Record> T as(Class<T> type) {
            return type.cast(JsonRecords.read(body, type, ""));
        }

        /** Whether the body has the type that this record is sent with. */
        public boolean is(Class<? extends Record> type) {
            return type().equals(JsonRecords.messageType(type));
        }

        private boolean isRequest() {
            return get("msg_id").is("int") && get("in_reply_to").isNull();
        }
    }

    private record Timer(long due, Runnable handler) {}

    private record Call(long id, long due, String dest, Consumer<Message> onReply) implements Comparable<Call> {
        @Override
        public int compareTo(Call other) {
            return due != other.due ? Long.compare(due, other.due) : Long.compare(id, other.id);
        }
    }

    private final Map<String, Consumer<Message>> handlers = new HashMap<>();
    private final Map<String, Timer> timers = new LinkedHashMap<>();
    private final Map<Long, Call> pending = new HashMap<>(); // RPCs, by msg_id
    private final List<NodeFuture<?>> futures = new ArrayList<>();
    private final StringBuilder output = new StringBuilder();
    private final Printed printed = new Printed();
    private final boolean underDlab = System.getenv("DLAB_NODE") != null; // dlab keeps the timers
    private final boolean lockstep = System.getenv("DLAB_LOCKSTEP") != null; // it also keeps the time
    private final Json config = Json.parse(setting("DLAB_CONFIG", "{}"));
    private final String dataDir = setting("DLAB_DATA_DIR", null);
    private String id = "";
    private List<String> ids = List.of();
    private long rpcDeadline = NEVER; // when the timer that all pending RPCs share fires
    private long lastId;
    private long now = Long.parseLong(setting("DLAB_NOW_MS", "0"));
    private Json wall = Json.NULL; // from the last message; dlab sends it after a clock fault
    private long startNs = System.nanoTime();
    private long randomState;

    /** Creates a node with no handlers. It reads the DLAB_* environment variables, if they are set. */
    public Dlab() {
        String seed = setting("DLAB_SEED", null);
        String began = setting("DLAB_BEGAN_MS", null);
        randomState = seed != null ? Long.parseUnsignedLong(seed) : new Random().nextLong();
        if (began != null) { // the run is older than this process
            startNs -= Math.max(0, System.currentTimeMillis() - Long.parseLong(began)) * 1_000_000;
        }
        System.setOut(new PrintStream(printed, true, UTF_8));
    }

    /** This node's name. It is set when "init" arrives. */
    public String id() {
        return id;
    }

    /** The names of all nodes, including this one. */
    public List<String> ids() {
        return ids;
    }

    /** Settings from the test, as an object. */
    public Json config() {
        return config;
    }

    /** A folder that survives a crash, or null. */
    public String dataDir() {
        return dataDir;
    }

    // --- messages ---

    /**
     * Sets the handler for messages of a type. A handler of "init" runs after the SDK's own setup. Use it to load()
     * state after a restart.
     */
    public void on(String type, Consumer<Message> handler) {
        handlers.put(type, handler);
    }

    /**
     * Sets the handler for the type that this record is sent with. The handler gets the message and its body. A message
     * that does not fit the record is dropped, and a request is answered with error 12. The record's constructor can
     * reject further values, by throwing IllegalArgumentException.
     */
    public <T extends Record> void on(Class<T> type, BiConsumer<Message, T> handler) {
        on(JsonRecords.messageType(type), msg -> {
            T body;
            try {
                body = msg.as(type);
            } catch (IllegalArgumentException malformed) {
                if (msg.isRequest()) {
                    replyError(msg, 12, String.valueOf(malformed.getMessage()));
                }
                return;
            }
            handler.accept(msg, body);
        });
    }

    /** Sends a body to a node, a client or a service. */
    public void send(String dest, Json body) {
        output.append(Json.object("src", id, "dest", dest, "body", body)).append('\n');
    }

    public void send(String dest, Record body) {
        send(dest, bodyOf(body));
    }

    /** Like send, but sets in_reply_to to the request's msg_id. */
    public void reply(Message msg, Json body) {
        send(msg.src(), msg.get("msg_id").is("int") ? body.with("in_reply_to", msg.get("msg_id")) : body);
    }

    public void reply(Message msg, Record body) {
        reply(msg, bodyOf(body));
    }

    /** Replies with an error. `dlab guide protocol` lists the codes. */
    public void replyError(Message msg, int code, String text) {
        reply(msg, Json.object("type", "error", "code", code, "text", text));
    }

    /**
     * Returns true if a field is missing or has the wrong type. If msg is a request, it also replies with error 12.
     * The fields are given as in "key:text value:int token?:any". One with ? may be missing. Json.is lists the types.
     */
    public boolean rejectMalformed(Message msg, String fields) {
        String problem = findProblem(msg.body(), fields);
        if (problem != null && msg.isRequest()) {
            replyError(msg, 12, problem);
        }
        return problem != null;
    }

    /**
     * Sends a request. onReply is called once: with the reply, or after the timeout with the body
     * {"type":"error","code":0,"text":"timeout"}. A request that timed out may still have been executed.
     */
    public void rpc(String dest, Json body, long timeoutMs, Consumer<Message> onReply) {
        Call call = new Call(++lastId, now + Math.max(1, timeoutMs), dest, onReply);
        pending.put(call.id(), call);
        send(dest, body.with("msg_id", call.id()));
        watchDeadline(call.due());
    }

    public void rpc(String dest, Record body, long timeoutMs, Consumer<Message> onReply) {
        rpc(dest, bodyOf(body), timeoutMs, onReply);
    }

    /**
     * Sends a request, and returns a future of the reply or of the timeout's error message. Continue with thenAccept
     * or thenCompose: join() and get() cannot wait, and throw if there is no result yet. An exception that no later
     * stage handles crashes the node, except in a stage that follows CompletableFuture.allOf or anyOf.
     */
    public CompletableFuture<Message> rpc(String dest, Json body, long timeoutMs) {
        CompletableFuture<Message> reply = new NodeFuture<>(futures);
        rpc(dest, body, timeoutMs, reply::complete);
        return reply;
    }

    public CompletableFuture<Message> rpc(String dest, Record body, long timeoutMs) {
        return rpc(dest, bodyOf(body), timeoutMs);
    }

    // --- time and randomness ---

    /** The monotonic clock, in milliseconds. It does not advance during a handler. */
    public long now() {
        return now;
    }

    /** The wall clock, in milliseconds since 1970. Unlike now(), it can jump forwards and backwards. */
    public long wall() {
        return wall.is("int") ? wall.asLong() : lockstep ? EPOCH_MS + now : System.currentTimeMillis();
    }

    /** Calls the handler once, afterMs from now. Reusing a name replaces the timer. */
    public void timer(String name, long afterMs, Runnable handler) {
        long delay = Math.max(0, afterMs);
        timers.remove(name);
        timers.put(name, new Timer(now + delay, handler));
        tell(Json.object("type", "timer", "name", name, "after_ms", delay));
    }

    public void cancelTimer(String name) {
        if (timers.remove(name) != null) {
            tell(Json.object("type", "timer", "name", name, "after_ms", null));
        }
    }

    /** A random integer from 0 to bound - 1. The generator is splitmix64. */
    public int random(int bound) {
        if (bound <= 0) {
            throw new IllegalArgumentException("the bound must be positive");
        }
        return (int) Long.remainderUnsigned(nextRandom(), bound);
    }

    /** A random number that is at least 0 and less than 1. */
    public double randomUnit() {
        return (nextRandom() & ((1L << 53) - 1)) * 0x1p-53;
    }

    private long nextRandom() {
        long z = randomState += 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    // --- reports and durable state ---

    /** Sends a report to the dashboard and the checker. Each lesson lists the keys. */
    public void state(Json report) {
        tell(report.with("type", "state"));
    }

    /** Reports that an entry was applied to the state machine. Only some labs need this. */
    public void apply(Json report) {
        tell(report.with("type", "apply"));
    }

    /**
     * Sets a cell in the dashboard's cluster table, which has one row per node. For example,
     * show("log", Json.object("at", 3, "text", "apple")) writes "apple" into column 3 of the group "log".
     * "at" is a number or a name. Omit "text" to clear the cell. "tone" (a number or a name) selects the colour, and
     * "settled" (true) marks the value as final. Cells are never graded.
     * A group named "graph:TITLE", "levels:TITLE" or "axis:TITLE" is a picture: see `dlab guide pictures`.
     */
    public void show(String what, Json cell) {
        tell(cell.with("type", "show").put("what", what));
    }

    /** Sets several cells at once. */
    public void showAll(String what, List<Json> cells) {
        for (int i = 0; i < cells.size(); i += CELLS_PER_MESSAGE) {
            List<Json> part = cells.subList(i, Math.min(cells.size(), i + CELLS_PER_MESSAGE));
            tell(Json.object("type", "show", "what", what, "cells", part));
        }
    }

    /** Writes a line to the node's log. */
    public void log(Object text) {
        writeTo(STDERR, (text + "\n").getBytes(UTF_8));
    }

    /**
     * Atomically writes a value that Json.of accepts to a file: a crash or power loss leaves either the old value or
     * the new one. The new one is durable when this returns. Returns false when there is no dataDir.
     */
    public boolean save(String name, Object value) {
        if (dataDir == null) {
            return false;
        }
        File file = new File(dataDir, name);
        File draft = new File(dataDir, name + ".tmp");
        try (OutputStream out = new FileOutputStream(draft)) {
            out.write(Json.of(value).toString().getBytes(UTF_8));
            sync(draft);
            if (!draft.renameTo(file)) {
                throw new IOException("cannot rename " + draft);
            }
            sync(file.getParentFile());
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the value saved under that name, or Json.NULL. */
    public Json load(String name) {
        File file = new File(dataDir, name);
        if (dataDir == null || !file.exists()) {
            return Json.NULL;
        }
        try (InputStream in = new FileInputStream(file)) {
            sync(file.getParentFile()); // a crash may have interrupted save() after its rename
            return Json.parse(new String(in.readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void sync(File file) throws IOException {
        if (!lockstep) { // tests with power loss do not use lockstep mode
            try (FileChannel channel = FileChannel.open(file.toPath())) {
                channel.force(true);
            }
        }
    }

    // --- the event loop ---

    /** Reads messages until the input ends. */
    public void run() {
        // The JVM's own System.in would make further system calls for each read.
        InputStream in = System.in instanceof BufferedInputStream ? new FileInputStream(FileDescriptor.in) : System.in;
        ExecutorService reader = underDlab ? null : Executors.newSingleThreadExecutor(Dlab::daemon);
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        byte[] chunk = new byte[1 << 16];
        try {
            int count;
            while ((count = underDlab ? in.read(chunk) : runTimers(reader.submit(() -> in.read(chunk)))) > 0) {
                int start = 0;
                for (int i = 0; i < count; i++) {
                    if (chunk[i] == '\n') {
                        line.write(chunk, start, i - start);
                        handle(line.toByteArray());
                        line.reset();
                        start = i + 1;
                    }
                }
                line.write(chunk, start, count - start);
            }
            if (line.size() > 0) {
                handle(line.toByteArray());
            }
        } catch (IOException | InterruptedException | ExecutionException e) {
            throw new IllegalStateException("cannot read the input", e);
        }
        printed.endLine();
    }

    private void handle(byte[] line) {
        try {
            handleLine(line);
        } finally {
            printed.endLine();
        }
    }

    private void handleLine(byte[] line) {
        Json envelope = tryParse(line);
        if (isMessage(envelope)) {
            if (envelope.get("at_ms").is("int")) {
                now = envelope.get("at_ms").asLong();
                wall = envelope.get("wall_ms");
            } else if (!lockstep) {
                now = clock();
            }
            String dest = envelope.get("dest").is("text") ? envelope.get("dest").asString() : id;
            dispatch(new Message(envelope.get("src").asString(), dest, envelope.get("body")));
        } else if (!new String(line, UTF_8).isBlank()) {
            String start = new String(line, 0, Math.min(line.length, 200), UTF_8);
            log("dlab: skipped a line that is not a message: " + Json.of(start));
        }
        flush();
    }

    private void dispatch(Message msg) {
        if (msg.type().equals("init")) {
            init(msg);
        } else if (!msg.src().equals("dlab")) {
            Call call = msg.get("in_reply_to").is("int") ? pending.remove(msg.get("in_reply_to").asLong()) : null;
            Consumer<Message> handler = call != null ? call.onReply() : handlers.get(msg.type());
            if (handler != null) {
                handler.accept(msg);
            } else if (msg.isRequest()) {
                replyError(msg, 10, "this node has no handler for the type " + Json.of(msg.type()));
            }
        } else if (msg.type().equals("timer") && msg.get("name").is("text")) {
            fire(msg.get("name").asString());
        }
    }

    private void init(Message msg) {
        if (!id.isEmpty()) {
            replyError(msg, 22, "this node is already initialized");
            return;
        }
        List<String> names = new ArrayList<>();
        for (Json name : msg.get("node_ids").asList()) {
            names.add(name.asString());
        }
        id = printed.nodeId = msg.get("node_id").asString();
        ids = List.copyOf(names);
        if (!underDlab) {
            startNs = System.nanoTime();
            now = 0;
        }
        lastId = now * 1000; // replies to an earlier incarnation may still arrive, so do not reuse its IDs
        reply(msg, Json.object("type", "init_ok"));
        if (handlers.containsKey("init")) {
            handlers.get("init").accept(msg);
        }
    }

    private void fire(String name) {
        Timer timer = timers.get(name);
        if (timer != null && timer.due() <= now) { // else it was cancelled or restarted while the message was in flight
            timers.remove(name);
            timer.handler().run();
        }
    }

    private void watchDeadline(long due) {
        if (due < rpcDeadline) {
            rpcDeadline = due;
            timer("rpc time-out", due - now, this::expireRpcs);
        }
    }

    private void expireRpcs() {
        rpcDeadline = NEVER;
        List<Call> calls = new ArrayList<>(pending.values());
        Collections.sort(calls);
        for (Call call : calls) {
            if (call.due() > now) {
                watchDeadline(call.due());
                return;
            }
            pending.remove(call.id());
            Json body = Json.object("type", "error", "in_reply_to", call.id(), "code", 0, "text", "timeout");
            call.onReply().accept(new Message(call.dest(), id, body));
        }
    }

    private void tell(Json body) {
        if (underDlab) {
            send("dlab", body);
        }
    }

    private void flush() {
        if (!futures.isEmpty()) {
            NodeFuture.throwUnobserved(futures);
        }
        printed.endLine();
        writeTo(STDOUT, output.append(lockstep ? DONE : "").toString().getBytes(UTF_8));
        output.setLength(0);
    }

    private long clock() {
        return (System.nanoTime() - startNs) / 1_000_000;
    }

    /** Under another harness, such as Maelstrom, the node runs its own timers while it waits for input. */
    private int runTimers(Future<Integer> read) throws InterruptedException, ExecutionException {
        while (true) {
            String first = null;
            long due = NEVER;
            for (Map.Entry<String, Timer> timer : timers.entrySet()) {
                if (timer.getValue().due() < due) {
                    first = timer.getKey();
                    due = timer.getValue().due();
                }
            }
            now = clock();
            fire(first);
            flush();
            try {
                return read.get(due - now, TimeUnit.MILLISECONDS);
            } catch (TimeoutException timerIsDue) {
                continue;
            }
        }
    }

    // --- helpers ---

    /** A component named "type" takes the place of the record's name. */
    private static Json bodyOf(Record record) {
        Json body = Json.object("type", JsonRecords.messageType(record.getClass()));
        body.asMap().putAll(JsonRecords.write(record).asMap());
        return body;
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
    }

    private static String setting(String name, String otherwise) {
        String value = System.getenv(name);
        return value == null || value.isEmpty() ? otherwise : value;
    }

    private static String findProblem(Json body, String fields) {
        for (String field : fields.split(" ")) {
            if (field.isEmpty()) {
                continue;
            }
            String[] parts = field.split(":");
            String key = parts[0].replace("?", "");
            if (!body.has(key) && key.equals(parts[0])) {
                return key + " is missing";
            } else if (body.has(key) && !body.get(key).is(parts[1])) {
                return key + " must have the type " + parts[1];
            }
        }
        return null;
    }

    private static boolean isMessage(Json envelope) {
        Json body = envelope.get("body");
        return envelope.get("src").is("text") && body.is("{any}")
            && (!body.get("type").equals(Json.of("init")) || findProblem(body, "node_id:text node_ids:[text]") == null);
    }

    private static Json tryParse(byte[] line) {
        try {
            return Json.parse(UTF_8.newDecoder().decode(ByteBuffer.wrap(line)).toString());
        } catch (CharacterCodingException | IllegalArgumentException notJson) {
            return Json.NULL;
        }
    }

    private static void writeTo(OutputStream stream, byte[] bytes) {
        try {
            stream.write(bytes);
        } catch (IOException harnessHasGone) {
            System.exit(0);
        }
    }

    /** Replaces System.out. Printed lines go to the log (stderr), except complete messages from this node. */
    private static final class Printed extends OutputStream {
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        volatile String nodeId = System.getenv("DLAB_NODE");

        @Override
        public synchronized void write(int b) {
            line.write(b);
            if (b == '\n') {
                writeTo(isOutgoing(tryParse(line.toByteArray())) ? STDOUT : STDERR, line.toByteArray());
                line.reset();
            }
        }

        synchronized void endLine() {
            if (line.size() > 0) {
                write('\n');
            }
        }

        private boolean isOutgoing(Json msg) {
            Json self = Json.of(nodeId);
            boolean received = msg.has("id") && msg.get("dest").equals(self);
            return msg.get("dest").is("text") && msg.get("body").is("{any}") && !received
                && (!msg.has("src") || msg.get("src").equals(self));
        }
    }
}
