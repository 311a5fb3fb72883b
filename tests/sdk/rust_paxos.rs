// Parts 1 to 3 of the lab paxos, with typed messages and typed durable state.

use dlab::{json_types, Message, ToJson};
use std::collections::{BTreeMap, BTreeSet};

type Node = dlab::Node<State>;

json_types! {
    #[derive(Clone)]
    struct Vote { slot: i64, ballot: i64, value: String }

    #[derive(Default)]
    struct Durable { promised: i64, round: i64, votes: BTreeMap<i64, Vote> }

    enum Body {
        Propose { value: String },
        ProposeOk { value: String },
        Prepare { ballot: i64, slot: i64 },
        PrepareOk { ballot: i64, slot: i64, accepted: Vec<Vote> },
        Accept { ballot: i64, slot: i64, value: String },
        AcceptOk { ballot: i64, slot: i64 },
    }
}

#[derive(Default)]
struct Attempt {
    ballot: i64,
    promises: BTreeMap<String, Option<Vote>>,
    value: Option<String>,
    voters: BTreeSet<String>,
}

#[derive(Default)]
struct State {
    durable: Durable,
    attempt: Attempt,
    waiting: Vec<(Message, String)>,
}

fn broadcast(node: &mut Node, body: Body) {
    for id in node.ids.clone() {
        node.send(&id, body.to_json());
    }
}

fn start_ballot(node: &mut Node, state: &mut State) {
    state.durable.round = state.durable.round.max(state.durable.promised / 100) + 1;
    node.save("paxos", &state.durable);
    let ballot = 100 * state.durable.round + node.id[1..].parse::<i64>().unwrap();
    state.attempt = Attempt { ballot, ..Attempt::default() };
    broadcast(node, Body::Prepare { ballot, slot: 0 });
    let backoff_ms = 300 + node.random(600);
    node.timer("retry", backoff_ms, start_ballot);
}

fn on_message(node: &mut Node, state: &mut State, msg: &Message) {
    let (durable, attempt, majority) = (&mut state.durable, &mut state.attempt, node.ids.len() / 2 + 1);
    match node.decode(msg) {
        Some(Body::Propose { value }) => {
            state.waiting.push((msg.clone(), value));
            if state.waiting.len() == 1 {
                start_ballot(node, state);
            }
        }
        Some(Body::Prepare { ballot, slot }) if ballot >= durable.promised => {
            durable.promised = ballot;
            node.save("paxos", &durable);
            let accepted = durable.votes.values().cloned().collect();
            node.reply(msg, Body::PrepareOk { ballot, slot, accepted }.to_json());
        }
        Some(Body::Accept { ballot, slot, value }) if ballot >= durable.promised => {
            durable.promised = ballot;
            durable.votes.insert(slot, Vote { slot, ballot, value });
            node.save("paxos", &durable);
            node.reply(msg, Body::AcceptOk { ballot, slot }.to_json());
        }
        Some(Body::PrepareOk { ballot, slot, mut accepted }) if ballot == attempt.ballot && attempt.value.is_none() => {
            attempt.promises.insert(msg.src.clone(), accepted.pop());
            if attempt.promises.len() >= majority {
                let newest = attempt.promises.values().flatten().max_by_key(|vote| vote.ballot);
                let value = newest.map_or(&state.waiting[0].1, |vote| &vote.value).clone();
                attempt.value = Some(value.clone());
                broadcast(node, Body::Accept { ballot, slot, value });
            }
        }
        Some(Body::AcceptOk { ballot, .. }) if ballot == attempt.ballot => {
            attempt.voters.insert(msg.src.clone());
            if let (Some(value), true) = (attempt.value.clone(), attempt.voters.len() >= majority) {
                for (request, _) in state.waiting.drain(..) {
                    node.reply(&request, Body::ProposeOk { value: value.clone() }.to_json());
                }
                *attempt = Attempt::default();
                node.cancel_timer("retry");
            }
        }
        _ => {}
    }
}

fn main() {
    let mut node = Node::new();
    node.on("init", |node, state, _| state.durable = node.load_as("paxos").unwrap_or_default());
    for kind in ["propose", "prepare", "prepare_ok", "accept", "accept_ok"] {
        node.on(kind, on_message);
    }
    node.run(State::default());
}
