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

use dlab::{json_types, object, Json, Message};
use std::collections::BTreeMap;

type Node = dlab::Node<State>;

const SERVER: &str = "n1";
const FIRST_DELAY_MS: i64 = 200;
const LONGEST_DELAY_MS: i64 = 2000;
const TRY_MS: i64 = 18000;
const FLIGHT_MS: i64 = 3000;
const KEEP_MS: i64 = 25000;

json_types! {
    #[derive(Default)]
    struct Counter {
        value: i64,
        seen: BTreeMap<String, i64>, // when each key was applied
    }
}

#[derive(Default)]
struct State {
    incarnation: i64,
    sequence: i64,
    counter: Counter, // on n1
}

fn on_init(node: &mut Node, state: &mut State, _msg: &Message) {
    state.incarnation = node.load_as::<i64>("incarnation").unwrap_or(0) + 1;
    node.save("incarnation", state.incarnation);
    state.counter = node.load_as("counter").unwrap_or_default();
}

fn show(node: &mut Node, request: &Json, text: &str, settled: bool) {
    if let Some(key) = request.get("key") {
        node.show("request", object! { "at": key, "text": text, "settled": settled });
    }
}

// --- a front end ---

fn on_add(node: &mut Node, state: &mut State, msg: &Message) {
    if node.reject_malformed(msg, "delta:int") {
        return;
    }
    state.sequence += 1;
    let key = format!("{}-{}-{}", node.id, state.incarnation, state.sequence);
    let expires = node.wall() + TRY_MS + FLIGHT_MS;
    let request = object! { "type": "apply", "key": key, "delta": msg.body["delta"], "expires": expires };
    if node.id == SERVER {
        apply(node, &mut state.counter, &request);
        node.reply(msg, object! { "type": "add_ok" });
    } else {
        forward(node, request, msg.clone(), node.now() + TRY_MS, 0);
    }
}

fn on_read(node: &mut Node, state: &mut State, msg: &Message) {
    if node.id == SERVER {
        node.reply(msg, object! { "type": "read_ok", "value": state.counter.value });
    } else {
        forward(node, object! { "type": "get" }, msg.clone(), node.now() + TRY_MS, 0);
    }
}

/// Retries until n1 replies, and passes the result on to the client.
fn forward(node: &mut Node, request: Json, msg: Message, deadline: i64, retries: u32) {
    let half = FIRST_DELAY_MS.saturating_mul(2_i64.saturating_pow(retries)).min(LONGEST_DELAY_MS) / 2;
    let timeout_ms = half + node.random(half);
    show(node, &request, &format!("try {}", retries + 1), false);
    node.rpc(SERVER, request.clone(), timeout_ms, move |node, _state, reply| {
        if reply.kind() != "error" {
            show(node, &request, "done", true);
            node.reply(&msg, reply.body.clone().with("type", format!("{}_ok", msg.kind())));
        } else if node.now() < deadline {
            forward(node, request, msg, deadline, retries + 1);
        } else {
            node.reply_error(&msg, 0, &format!("no reply from {SERVER}")); // indefinite: n1 may have applied it
        }
    });
}

// --- n1 ---

fn on_apply(node: &mut Node, state: &mut State, msg: &Message) {
    if node.reject_malformed(msg, "key:text delta:int expires:int") || node.wall() > msg.body["expires"].int() {
        return;
    }
    if !state.counter.seen.contains_key(msg.body["key"].text()) {
        apply(node, &mut state.counter, &msg.body);
    }
    node.reply(msg, object! { "type": "apply_ok" });
}

fn apply(node: &mut Node, counter: &mut Counter, request: &Json) {
    counter.seen.retain(|_, time| *time >= node.now() - KEEP_MS);
    counter.value += request["delta"].int();
    counter.seen.insert(request["key"].text().to_string(), node.now());
    node.save("counter", &*counter);
    show(node, request, &format!("= {}", counter.value), true);
    node.state(object! { "value": counter.value, "table": counter.seen.len() });
}

fn main() {
    let mut node = Node::new();
    node.on("init", on_init);
    node.on("add", on_add);
    node.on("read", on_read);
    node.on("apply", on_apply);
    node.on("get", |node, state, msg| node.reply(msg, object! { "type": "get_ok", "value": state.counter.value }));
    node.run(State::default());
}
