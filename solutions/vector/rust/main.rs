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

use dlab::{json_types, object, Json, Message, ToJson};
use std::collections::BTreeMap;

type Node = dlab::Node<State>;
type Vector = BTreeMap<String, i64>; // a missing entry is 0

const GOSSIP_MS: i64 = 100;

json_types! {
    struct Version { value: i64, time: Vector }

    enum Body {
        Event,
        Receive { time: Vector },
        Send { to: String },
        Note { time: Vector },
        Compare { a: Vector, b: Vector },
        Write { value: i64 },
        Versions { versions: Vec<Version> },
        Read,
    }
}

#[derive(Default)]
struct State {
    clock: Vector,
    versions: Vec<Version>, // concurrent writes
}

/// The vector of an event on this node that follows all the given ones.
fn successor<'a>(node: &Node, earlier: impl IntoIterator<Item = &'a Vector>) -> Vector {
    let mut time = Vector::new();
    for (name, &count) in earlier.into_iter().flatten() {
        let entry = time.entry(name.clone()).or_default();
        *entry = count.max(*entry);
    }
    *time.entry(node.id.clone()).or_default() += 1;
    time
}

/// Whether `a` includes all events of `b`.
fn covers(a: &Vector, b: &Vector) -> bool {
    b.iter().all(|(name, count)| a.get(name).unwrap_or(&0) >= count)
}

fn compare(a: &Vector, b: &Vector) -> &'static str {
    match (covers(a, b), covers(b, a)) {
        (true, true) => "equal",
        (true, false) => "after",
        (false, true) => "before",
        (false, false) => "concurrent",
    }
}

fn tick(node: &mut Node, state: &mut State, received: &Vector) -> Vector {
    let time = successor(node, [&state.clock, received]);
    node.save("time", &time);
    let cell = |(name, count): (&String, &i64)| {
        let tone = (state.clock.get(name) != Some(count)).then_some("changed");
        object! { "at": name, "text": count.to_string(), "tone": tone }
    };
    node.show_all("vector", &time.iter().map(cell).collect::<Vec<Json>>());
    state.clock = time.clone();
    time
}

fn values(state: &State) -> Vec<i64> {
    state.versions.iter().map(|version| version.value).collect()
}

fn accept(node: &mut Node, state: &mut State, version: Version) {
    if state.versions.iter().any(|known| covers(&known.time, &version.time)) {
        return;
    }
    if state.versions.is_empty() {
        node.timer("gossip", GOSSIP_MS, gossip);
    }
    state.versions.retain(|known| !covers(&version.time, &known.time));
    state.versions.push(version);
    state.versions.sort_by_key(|version| version.value);
    let tone = (state.versions.len() > 1).then_some("conflict");
    node.show("value", object! { "at": "value", "text": format!("{:?}", values(state)), "tone": tone });
}

fn send_versions(node: &mut Node, state: &State) {
    for peer in node.ids.clone() {
        if peer != node.id {
            node.send(&peer, object! { "type": "versions", "versions": state.versions });
        }
    }
}

fn gossip(node: &mut Node, state: &mut State) {
    send_versions(node, state);
    node.timer("gossip", GOSSIP_MS, gossip);
}

/// Returns the reply, if the message needs one.
fn handle(node: &mut Node, state: &mut State, msg: &Message) -> Option<Json> {
    match node.decode(msg)? {
        Body::Event => Some(object! { "type": "event_ok", "time": tick(node, state, &Vector::new()) }),
        Body::Receive { time } => Some(object! { "type": "receive_ok", "time": tick(node, state, &time) }),
        Body::Send { to } => {
            let time = tick(node, state, &Vector::new());
            node.send(&to, Body::Note { time }.to_json());
            Some(object! { "type": "send_ok" })
        }
        Body::Note { time } => {
            tick(node, state, &time);
            None
        }
        Body::Compare { a, b } => Some(object! { "type": "compare_ok", "order": compare(&a, &b) }),
        Body::Write { value } => {
            let time = successor(node, state.versions.iter().map(|version| &version.time));
            accept(node, state, Version { value, time });
            send_versions(node, state);
            Some(object! { "type": "write_ok" })
        }
        Body::Versions { versions } => {
            versions.into_iter().for_each(|version| accept(node, state, version));
            None
        }
        Body::Read => Some(object! { "type": "read_ok", "values": values(state) }),
    }
}

fn main() {
    let mut node = Node::new();
    node.on("init", |node, state, _msg| state.clock = node.load_as("time").unwrap_or_default());
    for kind in ["event", "receive", "send", "note", "compare", "write", "versions", "read"] {
        node.on(kind, |node, state, msg| {
            if let Some(reply) = handle(node, state, msg) {
                node.reply(msg, reply);
            }
        });
    }
    node.run(State::default());
}
