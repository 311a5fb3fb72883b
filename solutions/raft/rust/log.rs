//! The log: a snapshot and the entries after it. They are saved together, so that a crash cannot separate them.

use dlab::{json_types, Json};
use std::collections::BTreeSet;

const BATCH_BYTES: usize = 40_000;
const ENTRY_BYTES: usize = 100; // at least what an entry takes besides its command

pub type Index = usize;
pub type Term = u64;
pub type Members = BTreeSet<String>;

json_types! {
    /// A no-op has neither a command nor members.
    #[derive(Clone)]
    pub struct Entry { pub term: Term, pub command: Option<Json>, pub members: Option<Members> }

    #[derive(Clone)]
    pub struct Snapshot { pub index: Index, pub term: Term, pub members: Members, pub state: Json }

    pub struct Log { snapshot: Snapshot, entries: Vec<Entry> }
}

impl Log {
    pub fn new(members: Members) -> Self {
        Log { snapshot: Snapshot { index: 0, term: 0, members, state: Json::Null }, entries: Vec::new() }
    }

    pub fn snapshot(&self) -> &Snapshot {
        &self.snapshot
    }

    pub fn last_index(&self) -> Index {
        self.snapshot.index + self.entries.len()
    }

    pub fn last_term(&self) -> Term {
        self.entries.last().map_or(self.snapshot.term, |entry| entry.term)
    }

    pub fn get(&self, index: Index) -> Option<&Entry> {
        self.entries.get(index.checked_sub(self.snapshot.index + 1)?)
    }

    pub fn term_at(&self, index: Index) -> Option<Term> {
        self.get(index).map(|entry| entry.term).or((index == self.snapshot.index).then_some(self.snapshot.term))
    }

    /// Whatever the snapshot covers is committed, and so matches any leader's log.
    pub fn contains(&self, index: Index, term: Term) -> bool {
        index <= self.snapshot.index || self.term_at(index) == Some(term)
    }

    /// The members as of this index, and the index of the entry or snapshot that names them.
    pub fn configuration_at(&self, index: Index) -> (Index, &Members) {
        let mut position = index - self.snapshot.index;
        while position > 0 {
            if let Some(members) = &self.entries[position - 1].members {
                return (self.snapshot.index + position, members);
            }
            position -= 1;
        }
        (self.snapshot.index, &self.snapshot.members)
    }

    /// The last index that may still match, after the consistency check failed at this one.
    pub fn before_conflict(&self, index: Index) -> Index {
        match self.get(index) {
            Some(conflict) => self.snapshot.index + self.entries.partition_point(|entry| entry.term < conflict.term),
            None => self.last_index(),
        }
    }

    /// The entries after this index that fit in one message, and at least one if there is any.
    pub fn batch_after(&self, index: Index) -> Vec<Entry> {
        let mut bytes = 0;
        let fits = |entry: &&Entry| {
            let is_first = bytes == 0;
            bytes += ENTRY_BYTES + entry.command.as_ref().map_or(0, |command| command.to_string().len());
            is_first || bytes <= BATCH_BYTES
        };
        self.entries[index - self.snapshot.index..].iter().take_while(fits).cloned().collect()
    }

    /// Stores entries that follow `previous`, and returns whether any was new. It truncates only at a conflict,
    /// because the message may be an old one.
    pub fn merge(&mut self, previous: Index, mut entries: Vec<Entry>) -> bool {
        let known = entries.iter().zip(previous + 1..).take_while(|(e, index)| self.contains(*index, e.term)).count();
        let has_new = known < entries.len();
        if has_new {
            self.entries.truncate(previous + known - self.snapshot.index);
            self.entries.extend(entries.drain(known..));
        }
        has_new
    }

    /// Discards what a newer snapshot covers. Later entries stay only if they belong to the same history.
    pub fn install(&mut self, snapshot: Snapshot) {
        if self.contains(snapshot.index, snapshot.term) {
            self.entries.drain(..snapshot.index - self.snapshot.index);
        } else {
            self.entries.clear();
        }
        self.snapshot = snapshot;
    }
}
