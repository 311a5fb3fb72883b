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

use dlab::{json_types, object, Message};
use std::collections::{BTreeMap, BTreeSet};

type Node = dlab::Node<State>;

json_types! {
    #[derive(PartialEq, Eq, PartialOrd, Ord)]
    struct Event { time: i64, node: String }

    struct Order { events: Vec<Event> }
}

#[derive(Default)]
struct State {
    clock: i64,
    peers: Vec<String>,
    queue: BTreeSet<Event>,        // the requests for the lock
    latest: BTreeMap<String, i64>, // the timestamp of each peer's last message
    waiting: Option<Message>,      // the client's request for the lock, until it is granted
}

// --- the clock and the total order ---

fn tick(node: &mut Node, state: &mut State, received: i64) -> i64 {
    state.clock = state.clock.max(received) + 1;
    node.save("time", state.clock);
    node.show("clock", object! { "at": node.id, "text": state.clock.to_string() });
    state.clock
}

fn on_init(node: &mut Node, state: &mut State, _msg: &Message) {
    state.peers = node.ids.iter().filter(|id| **id != node.id).cloned().collect();
    state.clock = node.load_as("time").unwrap_or(0);
}

fn on_event(node: &mut Node, state: &mut State, msg: &Message) {
    let time = tick(node, state, 0);
    node.reply(msg, object! { "type": "event_ok", "time": time });
}

fn on_receive(node: &mut Node, state: &mut State, msg: &Message) {
    if !node.reject_malformed(msg, "time:int") {
        let time = tick(node, state, msg.body["time"].int());
        node.reply(msg, object! { "type": "receive_ok", "time": time });
    }
}

fn on_send(node: &mut Node, state: &mut State, msg: &Message) {
    if !node.reject_malformed(msg, "to:text") {
        let time = tick(node, state, 0);
        node.send(msg.body["to"].text(), object! { "type": "note", "time": time });
        node.reply(msg, object! { "type": "send_ok" });
    }
}

fn on_order(node: &mut Node, _state: &mut State, msg: &Message) {
    if let Some(Order { mut events }) = node.decode(msg) {
        events.sort();
        node.reply(msg, object! { "type": "order_ok", "events": events });
    }
}

// --- the lock ---

fn broadcast(node: &mut Node, state: &mut State, kind: &str) -> i64 {
    let time = tick(node, state, 0);
    for peer in &state.peers {
        node.send(peer, object! { "type": kind, "time": time });
    }
    time
}

fn enqueue(node: &mut Node, state: &mut State, name: &str, time: i64) {
    state.queue.insert(Event { time, node: name.to_string() });
    node.show("request", object! { "at": name, "text": time.to_string() });
}

fn dequeue(node: &mut Node, state: &mut State, name: &str) {
    state.queue.retain(|request| request.node != name);
    node.show("request", object! { "at": name });
}

fn grant_if_first(node: &mut Node, state: &mut State) {
    let asked = match state.queue.iter().next() {
        Some(first) if first.node == node.id => first.time,
        _ => return,
    };
    if state.peers.iter().all(|peer| state.latest.get(peer) > Some(&asked)) {
        if let Some(msg) = state.waiting.take() {
            node.show("request", object! { "at": node.id, "text": asked.to_string(), "settled": true });
            node.reply(&msg, object! { "type": "lock_ok", "asked": asked });
        }
    }
}

fn on_lock(node: &mut Node, state: &mut State, msg: &Message) {
    state.waiting = Some(msg.clone());
    let time = broadcast(node, state, "request");
    enqueue(node, state, &msg.dest, time);
    grant_if_first(node, state);
}

fn on_unlock(node: &mut Node, state: &mut State, msg: &Message) {
    dequeue(node, state, &msg.dest);
    broadcast(node, state, "release");
    node.reply(msg, object! { "type": "unlock_ok" });
}

/// Every message from a peer is a receive event, and may let this node take the lock.
fn on_peer_message(node: &mut Node, state: &mut State, msg: &Message) {
    if node.reject_malformed(msg, "time:int") {
        return;
    }
    let sent = msg.body["time"].int();
    tick(node, state, sent);
    state.latest.insert(msg.src.clone(), sent);
    node.show("clock", object! { "at": msg.src, "text": sent.to_string() });
    if msg.kind() == "request" {
        enqueue(node, state, &msg.src, sent);
        let time = tick(node, state, 0);
        node.send(&msg.src, object! { "type": "ack", "time": time });
    } else if msg.kind() == "release" {
        dequeue(node, state, &msg.src);
    }
    grant_if_first(node, state);
}

fn main() {
    let mut node = Node::new();
    node.on("init", on_init);
    node.on("event", on_event);
    node.on("receive", on_receive);
    node.on("send", on_send);
    node.on("order", on_order);
    node.on("lock", on_lock);
    node.on("unlock", on_unlock);
    for kind in ["note", "request", "ack", "release"] {
        node.on(kind, on_peer_message);
    }
    node.run(State::default());
}
