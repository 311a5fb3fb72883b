// raft-kv: a map with client sessions, as the state machine of the Raft that `dlab solution raft` shows.
//
// Its Cargo.toml needs the dependency `raft = { path = "../raft" }`. Reads go through the log like writes. Results are
// computed, and retries recognized, only when an entry is applied.

use dlab::{json_types, object, Json, Message, PairMap, ToJson};
use raft::{Entry, Index, Raft, Snapshot, StateMachine};
use std::collections::BTreeMap;

type Node = raft::Node<Store>;

json_types! {
    enum Operation {
        Read { key: Json },
        Write { key: Json, value: Json },
        Cas { key: Json, from: Json, to: Json },
    }

    struct Session { seq: i64, reply: Json }

    #[derive(Default)]
    struct Store { values: PairMap<Json, Json>, sessions: BTreeMap<String, Session> }
}

fn error(code: i64, text: &str) -> Json {
    object! { "type": "error", "code": code, "text": text }
}

impl Store {
    fn execute(&mut self, request: &Json) -> Json {
        match request.decode().expect("the leader has validated the request") {
            Operation::Write { key, value } => {
                self.values.insert(key, value);
                object! { "type": "write_ok" }
            }
            Operation::Read { key } => match self.values.get(&key) {
                Some(value) => object! { "type": "read_ok", "value": value },
                None => error(20, "no such key"),
            },
            Operation::Cas { key, from, to } => match self.values.get_mut(&key) {
                Some(value) if *value == from => {
                    *value = to;
                    object! { "type": "cas_ok" }
                }
                Some(_) => error(22, "the value differs"),
                None => error(20, "no such key"),
            },
        }
    }
}

impl StateMachine for Store {
    fn apply(&mut self, _: &mut Node, _: Index, entry: &Entry) -> Option<Json> {
        let request = entry.command.as_ref()?;
        let (id, seq) = match request.get("session").zip(request.get("seq")) {
            Some((id, seq)) => (id.text(), seq.int()),
            None => return Some(self.execute(request)),
        };
        match self.sessions.get(id) {
            Some(last) if seq <= last.seq => (seq == last.seq).then(|| last.reply.clone()),
            _ => {
                let reply = self.execute(request);
                self.sessions.insert(id.to_owned(), Session { seq, reply: reply.clone() });
                Some(reply)
            }
        }
    }

    fn save(&self) -> Json {
        self.to_json()
    }

    fn restore(&mut self, _: &mut Node, snapshot: &Snapshot) {
        *self = snapshot.state.decode().expect("a snapshot holds a store");
    }
}

fn main() {
    let mut node = Node::new();
    for (kind, fields) in [("read", "key:any"), ("write", "key:any value:any"), ("cas", "key:any from:any to:any")] {
        node.on(kind, move |node: &mut Node, raft: &mut Raft<Store>, msg: &Message| {
            if !node.reject_malformed(msg, fields) && !node.reject_malformed(msg, "session?:text seq?:int") {
                raft.propose(node, msg, msg.body.clone());
            }
        });
    }
    raft::run(node, Store::default());
}
