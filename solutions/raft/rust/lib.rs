//! Raft for any state machine: elections, replication, snapshots and single-server membership changes.

mod log;

pub use log::{Entry, Index, Members, Snapshot, Term};

use dlab::{json_types, object, Json, Message, ToJson};
use log::Log;
use std::collections::{BTreeMap, BTreeSet};

const ELECTION_MS: i64 = 150; // and up to as much again, at random
const HEARTBEAT_MS: i64 = 50;
const RESEND_MS: i64 = 200;

pub type Node<M> = dlab::Node<Raft<M>>;

pub trait StateMachine: Sized + 'static {
    /// Called for every committed entry, in order. Returns the reply for the client that proposed it, if any.
    fn apply(&mut self, node: &mut Node<Self>, index: Index, entry: &Entry) -> Option<Json>;
    fn save(&self) -> Json;
    fn restore(&mut self, node: &mut Node<Self>, snapshot: &Snapshot);
}

json_types! {
    /// Each also carries its sender's term.
    enum Rpc {
        RequestVote { last_log_index: Index, last_log_term: Term },
        RequestVoteOk { vote_granted: bool },
        AppendEntries { prev_log_index: Index, prev_log_term: Term, entries: Vec<Entry>, leader_commit: Index },
        /// The logs match up to `index`, or after a failure, at most that far. A stale request gets no index.
        AppendEntriesOk { success: bool, index: Option<Index> },
        InstallSnapshot { snapshot: Snapshot },
        InstallSnapshotOk { index: Index },
    }

    #[derive(Default)]
    struct Ballot { term: Term, vote: Option<String> }
}

const RPC_TYPES: [&str; 6] = [
    "request_vote", "request_vote_ok", "append_entries", "append_entries_ok", "install_snapshot", "install_snapshot_ok",
];

enum Role {
    Follower { leader: Option<String> },
    Candidate { votes: BTreeSet<String> },
    Leader { followers: BTreeMap<String, Progress> },
}

#[derive(Clone, Copy)]
struct Progress {
    /// The next batch follows this index.
    previous: Index,
    matched: Index,
    /// Until then, a batch counts as in flight.
    resend_at: i64,
}

pub struct Raft<M> {
    machine: M,
    role: Role,
    ballot: Ballot,
    log: Log,
    /// The latest one in the log, and its index.
    configuration: (Index, Members),
    commit: Index,
    applied: Index,
    waiting: BTreeMap<Index, (Term, Message)>,
    reported: Option<(&'static str, Term, bool, Index, Index, Term)>,
}

/// Adds Raft's handlers to those of the service, and runs the node.
pub fn run<M: StateMachine>(mut node: Node<M>, machine: M) {
    node.on("init", |node, raft, _| raft.recover(node));
    for kind in RPC_TYPES {
        node.on(kind, |node, raft, msg| raft.receive(node, msg));
    }
    node.run(Raft {
        machine,
        role: Role::Follower { leader: None },
        ballot: Ballot::default(),
        log: Log::new(Members::new()),
        configuration: (0, Members::new()),
        commit: 0,
        applied: 0,
        waiting: BTreeMap::new(),
        reported: None,
    });
}

impl<M: StateMachine> Raft<M> {
    pub fn members(&self) -> &Members {
        &self.configuration.1
    }

    /// The client gets the state machine's reply, error 11, or nothing if another entry takes the command's place.
    pub fn propose(&mut self, node: &mut Node<M>, client: &Message, command: Json) {
        self.submit(node, client, Entry { term: self.ballot.term, command: Some(command), members: None });
    }

    /// Allowed only after the last change, and an entry of this leader's own term, are committed.
    pub fn reconfigure(&mut self, node: &mut Node<M>, client: &Message, members: Members) {
        let term = self.ballot.term;
        if !self.is_leader() || self.configuration.0 > self.commit || self.log.term_at(self.commit) != Some(term) {
            self.refuse(node, client);
        } else if members.is_empty() {
            node.reply_error(client, 12, "the last member cannot be removed");
        } else {
            self.submit(node, client, Entry { term, command: None, members: Some(members) });
        }
    }

    fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    fn refuse(&self, node: &mut Node<M>, client: &Message) {
        let error = object! { "type": "error", "code": 11, "text": "not the leader, or not ready" };
        match &self.role {
            Role::Follower { leader: Some(leader) } => node.reply(client, error.with("leader", leader)),
            _ => node.reply(client, error),
        }
    }

    fn submit(&mut self, node: &mut Node<M>, client: &Message, entry: Entry) {
        if !self.is_leader() {
            return self.refuse(node, client);
        }
        self.waiting.insert(self.log.last_index() + 1, (entry.term, client.clone()));
        self.append(node, entry);
        self.finish_step(node);
    }

    // --- state and messages ---

    fn recover(&mut self, node: &mut Node<M>) {
        let members = node.config["members"].decode().unwrap_or_else(|_| node.ids.iter().cloned().collect());
        self.ballot = node.load_as("ballot").unwrap_or_default();
        self.log = node.load_as("log").unwrap_or_else(|| Log::new(members));
        self.commit = self.log.snapshot().index;
        self.find_configuration();
        self.finish_step(node);
        Self::restart_election_timer(node);
    }

    fn find_configuration(&mut self) {
        let (index, members) = self.log.configuration_at(self.log.last_index());
        self.configuration = (index, members.clone());
    }

    fn save_log(&mut self, node: &mut Node<M>) {
        node.save("log", &self.log);
        self.find_configuration();
    }

    fn save_ballot(&mut self, node: &mut Node<M>, term: Term, vote: Option<String>) {
        self.ballot = Ballot { term, vote };
        node.save("ballot", &self.ballot);
    }

    fn send(&self, node: &mut Node<M>, peer: &str, rpc: Rpc) {
        node.send(peer, rpc.to_json().with("term", self.ballot.term));
    }

    fn receive(&mut self, node: &mut Node<M>, msg: &Message) {
        let (term, rpc) = match (msg.body["term"].decode::<Term>(), msg.body.decode()) {
            (Ok(term), Ok(rpc)) if node.ids.contains(&msg.src) => (term, rpc),
            _ => return,
        };
        if term > self.ballot.term {
            self.save_ballot(node, term, None);
            self.follow(node, None);
        }
        let reply = match rpc {
            rpc if term == self.ballot.term => self.handle(node, &msg.src, rpc),
            Rpc::RequestVote { .. } => Some(Rpc::RequestVoteOk { vote_granted: false }),
            Rpc::AppendEntries { .. } => Some(Rpc::AppendEntriesOk { success: false, index: None }),
            _ => None,
        };
        if let Some(reply) = reply {
            self.send(node, &msg.src, reply);
        }
        self.finish_step(node);
    }

    /// For a message of the current term. Returns the reply.
    fn handle(&mut self, node: &mut Node<M>, peer: &str, rpc: Rpc) -> Option<Rpc> {
        match rpc {
            Rpc::RequestVote { last_log_index, last_log_term } => {
                let vote_granted = (last_log_term, last_log_index) >= (self.log.last_term(), self.log.last_index())
                    && self.ballot.vote.as_deref().unwrap_or(peer) == peer;
                if vote_granted {
                    self.save_ballot(node, self.ballot.term, Some(peer.to_owned()));
                    Self::restart_election_timer(node);
                }
                return Some(Rpc::RequestVoteOk { vote_granted });
            }
            Rpc::AppendEntries { prev_log_index, prev_log_term, entries, leader_commit } => {
                self.follow(node, Some(peer));
                if !self.log.contains(prev_log_index, prev_log_term) {
                    let index = Some(self.log.before_conflict(prev_log_index));
                    return Some(Rpc::AppendEntriesOk { success: false, index });
                }
                let verified = prev_log_index + entries.len();
                if self.log.merge(prev_log_index, entries) {
                    self.save_log(node);
                }
                self.commit = self.commit.max(leader_commit.min(verified));
                return Some(Rpc::AppendEntriesOk { success: true, index: Some(verified) });
            }
            Rpc::InstallSnapshot { snapshot } => {
                self.follow(node, Some(peer));
                let index = snapshot.index;
                if index > self.commit {
                    self.log.install(snapshot);
                    self.save_log(node);
                    self.commit = index;
                }
                return Some(Rpc::InstallSnapshotOk { index });
            }
            Rpc::RequestVoteOk { vote_granted: true } => self.count_vote(node, peer),
            Rpc::AppendEntriesOk { success, index: Some(index) } => self.on_progress(node, peer, success, index),
            Rpc::InstallSnapshotOk { index } => self.on_progress(node, peer, true, index),
            Rpc::RequestVoteOk { .. } | Rpc::AppendEntriesOk { .. } => {}
        }
        None
    }

    /// Only the leader's messages restart a running election timer.
    fn follow(&mut self, node: &mut Node<M>, leader: Option<&str>) {
        if leader.is_some() || self.is_leader() {
            Self::restart_election_timer(node);
        }
        self.role = Role::Follower { leader: leader.map(str::to_owned) };
    }

    /// Every handler ends here: it reports what has changed, and applies what is committed.
    fn finish_step(&mut self, node: &mut Node<M>) {
        self.report(node);
        let snapshot = self.log.snapshot();
        if self.applied < snapshot.index {
            self.machine.restore(node, snapshot);
            self.applied = snapshot.index;
            self.waiting = self.waiting.split_off(&(snapshot.index + 1));
        }
        if self.applied < self.commit {
            self.apply_committed(node);
            self.compact(node);
        }
    }

    fn report(&mut self, node: &mut Node<M>) {
        let role = match self.role {
            Role::Follower { .. } => "follower",
            Role::Candidate { .. } => "candidate",
            Role::Leader { .. } => "leader",
        };
        let Ballot { term, vote } = &self.ballot;
        let (last_index, last_term) = (self.log.last_index(), self.log.last_term());
        let status = Some((role, *term, vote.is_some(), self.commit, last_index, last_term));
        if status != self.reported {
            self.reported = status;
            node.state(object! {
                "role": role, "term": term, "vote": vote, "commit": self.commit,
                "last_index": last_index, "last_term": last_term,
            });
        }
    }

    fn apply_committed(&mut self, node: &mut Node<M>) {
        for index in self.applied + 1..=self.commit {
            let entry = self.log.get(index).expect("a committed entry is in the log");
            match (self.machine.apply(node, index, entry), self.waiting.remove(&index)) {
                (Some(reply), Some((term, client))) if term == entry.term => node.reply(&client, reply),
                _ => {}
            }
        }
        self.applied = self.commit;
    }

    fn compact(&mut self, node: &mut Node<M>) {
        let index = self.applied;
        let limit = node.config.get("snapshot_entries").map_or(usize::MAX, |limit| limit.int() as usize);
        if index - self.log.snapshot().index > limit {
            let term = self.log.term_at(index).expect("an applied entry is in the log");
            let members = self.log.configuration_at(index).1.clone();
            self.log.install(Snapshot { index, term, members, state: self.machine.save() });
            self.save_log(node);
        }
    }

    // --- elections ---

    fn restart_election_timer(node: &mut Node<M>) {
        let timeout_ms = ELECTION_MS + node.random(ELECTION_MS);
        node.timer("tick", timeout_ms, |node, raft| raft.campaign(node));
    }

    /// A node whose removal is not committed may be the only one that can win.
    fn may_stand(&self, id: &str) -> bool {
        let (change, members) = &self.configuration;
        members.contains(id) || (*change > self.commit && self.log.configuration_at(change - 1).1.contains(id))
    }

    fn peers(&self, node: &Node<M>) -> Vec<String> {
        self.members().iter().filter(|id| **id != node.id).cloned().collect()
    }

    fn campaign(&mut self, node: &mut Node<M>) {
        Self::restart_election_timer(node);
        let id = node.id.clone();
        if !self.may_stand(&id) {
            return;
        }
        self.save_ballot(node, self.ballot.term + 1, Some(id.clone()));
        self.role = Role::Candidate { votes: BTreeSet::new() };
        let (last_log_index, last_log_term) = (self.log.last_index(), self.log.last_term());
        for peer in self.peers(node) {
            self.send(node, &peer, Rpc::RequestVote { last_log_index, last_log_term });
        }
        self.count_vote(node, &id);
        self.finish_step(node);
    }

    fn count_vote(&mut self, node: &mut Node<M>, voter: &str) {
        let members = &self.configuration.1;
        if let Role::Candidate { votes } = &mut self.role {
            votes.insert(voter.to_owned());
            if 2 * votes.intersection(members).count() > members.len() {
                self.role = Role::Leader { followers: BTreeMap::new() };
                Self::schedule_heartbeat(node);
                // The no-op commits what earlier leaders left.
                self.append(node, Entry { term: self.ballot.term, command: None, members: None });
            }
        }
    }

    // --- the leader ---

    /// It has the name of the election timer, so that each replaces the other.
    fn schedule_heartbeat(node: &mut Node<M>) {
        node.timer("tick", HEARTBEAT_MS, |node, raft| {
            Self::schedule_heartbeat(node);
            for peer in raft.peers(node) {
                raft.replicate(node, &peer, true);
            }
        });
    }

    fn append(&mut self, node: &mut Node<M>, entry: Entry) {
        let previous = self.log.last_index();
        self.log.merge(previous, vec![entry]);
        self.save_log(node);
        for peer in self.peers(node) {
            if let Role::Leader { followers } = &mut self.role {
                followers.entry(peer.clone()).or_insert(Progress { previous, matched: 0, resend_at: 0 });
            }
            self.replicate(node, &peer, false);
        }
        self.advance_commit(node);
    }

    fn progress_of(&mut self, peer: &str) -> Option<&mut Progress> {
        match &mut self.role {
            Role::Leader { followers } if self.configuration.1.contains(peer) => followers.get_mut(peer),
            _ => None,
        }
    }

    /// Sends what the follower lacks, unless a batch is in flight. A heartbeat is sent even if it is empty.
    fn replicate(&mut self, node: &mut Node<M>, peer: &str, is_heartbeat: bool) {
        let last_index = self.log.last_index();
        let (previous, has_batch) = match self.progress_of(peer) {
            Some(progress) if progress.previous < last_index && progress.resend_at <= node.now() => {
                progress.resend_at = node.now() + RESEND_MS;
                (progress.previous, true)
            }
            Some(progress) if is_heartbeat => (progress.previous, false),
            _ => return,
        };
        let snapshot = self.log.snapshot();
        if has_batch && previous < snapshot.index {
            return self.send(node, peer, Rpc::InstallSnapshot { snapshot: snapshot.clone() });
        }
        let prev_log_index = previous.max(snapshot.index);
        let request = Rpc::AppendEntries {
            prev_log_index,
            prev_log_term: self.log.term_at(prev_log_index).expect("a follower is never ahead of its leader"),
            entries: if has_batch { self.log.batch_after(previous) } else { Vec::new() },
            leader_commit: self.commit,
        };
        self.send(node, peer, request);
    }

    /// Replies can be duplicated and reordered, so only one that moves the follower's position ends the wait.
    fn on_progress(&mut self, node: &mut Node<M>, peer: &str, success: bool, index: Index) {
        if let Some(progress) = self.progress_of(peer) {
            let before = progress.previous;
            if success {
                progress.matched = progress.matched.max(index);
                progress.previous = before.max(index);
            } else {
                progress.previous = before.min(index).max(progress.matched);
            }
            if progress.previous != before {
                progress.resend_at = 0;
            }
            self.advance_commit(node);
            self.replicate(node, peer, false);
        }
    }

    /// Copies count only for an entry of this term (section 5.4.2).
    fn advance_commit(&mut self, node: &mut Node<M>) {
        let followers = match &self.role {
            Role::Leader { followers } if self.commit < self.log.last_index() => followers,
            _ => return,
        };
        let matched = |id: &String| if *id == node.id { self.log.last_index() } else { followers[id].matched };
        let mut stored: Vec<Index> = self.members().iter().map(matched).collect();
        stored.sort_unstable();
        let index = stored[(stored.len() - 1) / 2];
        if self.log.term_at(index) == Some(self.ballot.term) {
            self.commit = self.commit.max(index);
        }
        if self.configuration.0 <= self.commit && !self.members().contains(&node.id) {
            self.follow(node, None);
        }
    }
}
