// raft: the digest service, on top of a Raft that knows nothing about digests.
//
// lib.rs is the protocol, and log.rs its log. They are this package's library, so the solution of raft-kv can depend
// on it. Nodes exchange one-way messages instead of RPCs: a reply says how far the logs match, so the leader keeps no
// callbacks, and its heartbeat timer resends what was lost.

use dlab::{json_types, object, Json, Message, ToJson};
use raft::{Entry, Index, Raft, Snapshot, StateMachine};

const MODULUS: u64 = 1_000_000_007;

type Node = raft::Node<Digest>;

json_types! {
    struct Propose { command: String }
    struct Reconfigure { add: Option<String>, remove: Option<String> }
}

#[derive(Default)]
struct Digest(u64);

impl StateMachine for Digest {
    fn apply(&mut self, node: &mut Node, index: Index, entry: &Entry) -> Option<Json> {
        let report = object! { "index": index, "term": entry.term, "command": entry.command };
        if let Some(members) = &entry.members {
            node.apply(report.with("members", members));
            return Some(object! { "type": "reconfigure_ok", "members": members });
        }
        node.apply(report);
        let bytes = entry.command.as_ref()?.text().bytes();
        self.0 = bytes.fold(self.0, |digest, byte| (digest * 31 + u64::from(byte)) % MODULUS);
        Some(object! { "type": "propose_ok", "index": index, "digest": self.0 })
    }

    fn save(&self) -> Json {
        self.0.to_json()
    }

    fn restore(&mut self, node: &mut Node, snapshot: &Snapshot) {
        let Snapshot { index, term, members, state } = snapshot;
        self.0 = state.decode().expect("a snapshot holds a digest");
        node.apply(object! { "index": index, "term": term, "members": members, "snapshot": true, "digest": state });
    }
}

fn on_propose(node: &mut Node, raft: &mut Raft<Digest>, msg: &Message) {
    if let Some(Propose { command }) = node.decode(msg) {
        raft.propose(node, msg, command.to_json());
    }
}

fn on_reconfigure(node: &mut Node, raft: &mut Raft<Digest>, msg: &Message) {
    let mut members = raft.members().clone();
    match node.decode(msg) {
        Some(Reconfigure { add: Some(id), remove: None }) if node.ids.contains(&id) => members.insert(id),
        Some(Reconfigure { add: None, remove: Some(id) }) if node.ids.contains(&id) => members.remove(&id),
        Some(_) => return node.reply_error(msg, 12, "name one node, in add or in remove"),
        None => return,
    };
    raft.reconfigure(node, msg, members);
}

fn main() {
    let mut node = Node::new();
    node.on("propose", on_propose);
    node.on("reconfigure", on_reconfigure);
    raft::run(node, Digest::default());
}
