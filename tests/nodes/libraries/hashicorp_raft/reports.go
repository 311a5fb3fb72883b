package main

import (
	"reflect"
	"sync"

	"../wire"
	"github.com/hashicorp/raft"
)

// What the state report needs besides the library's fields.
var reports struct {
	sync.Mutex
	last      wire.Body
	vote      string
	voteTerm  uint64
	candidacy uint64    // the term in which it has voted for itself, since its role last changed
	restored  wire.Body // the report of a snapshot, until the library has adopted its index
}

func noteVote(term uint64, candidate string) {
	reports.Lock()
	defer reports.Unlock()
	reports.voteTerm, reports.vote = term, candidate
	if candidate == wire.Me {
		reports.candidacy = term
	}
}

func noteSnapshot(m *machine) {
	reports.Lock()
	defer reports.Unlock()
	reports.restored = wire.Body{"type": "apply", "index": m.Index, "term": m.Term,
		"snapshot": true, "digest": m.Digest}
}

// The library's only getter for these is Stats, which waits for its main loop.
func privateField(name string) *uint64 {
	return (*uint64)(reflect.ValueOf(node).Elem().FieldByName(name).Addr().UnsafePointer())
}

func private(name string) uint64 { return *privateField(name) }

func stateReport() wire.Body {
	term := private("currentTerm")
	report := wire.Body{"type": "state", "role": "follower", "term": term, "vote": nil,
		"commit": private("commitIndex"), "last_index": private("lastLogIndex"), "last_term": private("lastLogTerm")}
	snapshot := private("lastSnapshotIndex")
	if snapshot > private("lastLogIndex") {
		report["last_index"], report["last_term"] = snapshot, private("lastSnapshotTerm")
	}
	if snapshot > private("commitIndex") {
		report["commit"] = snapshot
	}
	if reports.voteTerm == term && reports.vote != "" {
		report["vote"] = reports.vote
	}
	// The library becomes a candidate first, and then raises its term and votes.
	if role := node.State(); role == raft.Leader {
		report["role"] = "leader"
	} else if role == raft.Candidate && reports.candidacy == term {
		report["role"] = "candidate"
	}
	return report
}

// reportState comes before every message and apply report, because the library has no callback for most changes.
func reportState() {
	reports.Lock()
	defer reports.Unlock()
	if report := stateReport(); !reflect.DeepEqual(report, reports.last) {
		reports.last = report
		wire.Send("dlab", report)
	}
	if reports.restored != nil && private("lastSnapshotIndex") >= reports.restored["index"].(uint64) {
		wire.Send("dlab", reports.restored)
		reports.restored = nil
	}
}

func observeRole(observation *raft.Observation) (forward bool) {
	if _, ok := observation.Data.(raft.RaftState); ok {
		reports.Lock()
		reports.candidacy = 0
		reports.Unlock()
		reportState()
	}
	return false
}
