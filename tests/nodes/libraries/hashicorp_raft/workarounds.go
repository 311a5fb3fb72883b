package main

import (
	"flag"
	"math"

	"../wire"
	"github.com/hashicorp/raft"
)

// This file keeps the library's known bugs from happening, so that they hide no false alarm.
// tests/labs/real_libraries.py describes each bug under its name.
var exposedBug = flag.String("bug", "", "turn off the workaround for this bug")

func avoids(bug string) bool { return *exposedBug != bug }

// delaysWrite makes one write of a vote's two.
func delaysWrite(key string) bool { return avoids("torn-vote") && key == voteTermKey }

func hasEntry(index, term uint64) bool {
	var entry raft.Log
	return disk.GetLog(index, &entry) == nil && entry.Term == term
}

// skipSnapshot handles a snapshot that brings nothing new as a heartbeat. For other requests it returns nil.
func skipSnapshot(request any) *raft.InstallSnapshotResponse {
	r, ok := request.(*raft.InstallSnapshotRequest)
	if !ok || !avoids("stale-snapshot") ||
		r.LastLogIndex > private("lastSnapshotIndex") && !hasEntry(r.LastLogIndex, r.LastLogTerm) {
		return nil
	}
	heartbeat := &raft.AppendEntriesRequest{RPCHeader: r.RPCHeader, Term: r.Term, Leader: r.Leader}
	result := deliver(heartbeat, nil).Response.(*raft.AppendEntriesResponse)
	return &raft.InstallSnapshotResponse{Term: result.Term, Success: result.Success}
}

// discardConflictingLog leaves only a placeholder for the snapshot's last entry, unless the log has that entry.
// The library's main loop must be waiting for the state machine, or not have started.
func discardConflictingLog(index, term uint64) {
	if !avoids("conflicting-log") || hasEntry(index, term) {
		return
	}
	disk.replace(0, math.MaxUint64-1, []*raft.Log{{Index: index, Term: term, Type: raft.LogNoop}})
	if node != nil {
		*privateField("lastLogIndex"), *privateField("lastLogTerm") = index, term
	}
}

func discardLogOfInterruptedInstallation(snapshots raft.SnapshotStore) {
	saved, err := snapshots.List()
	wire.Must(err)
	if len(saved) > 0 {
		discardConflictingLog(saved[0].Index, saved[0].Term)
	}
}
