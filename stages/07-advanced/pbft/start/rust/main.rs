// pbft: Byzantine fault tolerance.
//
// Every replica runs this program. A client sends each request to all replicas with the same
// msg_id, and waits for matching replies from two of the four. n1 is the first primary, so it
// assigns the sequence numbers.
//
// `dlab guide pbft` has the lesson, and `dlab guide sdk` the SDK's functions.
// `dlab guide rust` shows how to use typed messages.

use dlab::{object, Json, Message};

type Node = dlab::Node<State>;

// Your node's data goes here. Every handler receives it.
#[derive(Default)]
struct State {}

// Builds a message with this replica's signature. Step 2 of part 1 needs it.
#[allow(dead_code)] // until then
fn signed(node: &Node, kind: &str, view: i64, number: i64, digest: &str)
    -> Json {
    let me = node.id.as_str();
    let key = node.config["keys"].get(me).map_or(me, Json::text);
    let text = format!("{kind} {view} {number} {digest}");
    let sig = dlab::hmac_sha256(key, text);
    object! { "type": kind, "view": view, "number": number,
        "digest": digest, "sig": sig[..32] }
}

// Adds to the sum, and returns the request's sequence number and the new sum.
fn on_add(node: &mut Node, state: &mut State, msg: &Message) {
    if node.reject_malformed(msg, "amount:int") {
        return;
    }
    let amount = msg.body["amount"].int();
    let _ = (&state, &msg, &amount); // not used yet
    // Your code goes here. Keep the message, and reply only after the replicas have agreed on its
    // sequence number.
    node.reply(msg, object! { "type": "add_ok", "number": 0, "sum": 0 });
}

// Returns the request's sequence number and the current sum.
fn on_read(node: &mut Node, state: &mut State, msg: &Message) {
    let _ = (&state, &msg); // not used yet
    // Your code goes here. Reads need a sequence number too.
    node.reply(msg, object! { "type": "read_ok", "number": 0, "sum": 0 });
}

fn main() {
    let mut node = Node::new();
    node.on("add", on_add);
    node.on("read", on_read);
    node.run(State::default());
}
