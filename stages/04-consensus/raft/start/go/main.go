// raft: consensus on a replicated log.
//
// Clients send {"type": "propose", "command": "..."} to any node. The starter only reports that it is a follower.
// Start with onElectionTimeout.
package main

import "dlab"

type entry struct {
	Term    int64   `json:"term"`
	Command *string `json:"command"`
}

type raft struct {
	n      *dlab.Node
	role   string
	term   int64 // part 3: persist term, vote and log with n.Save, n.Load
	vote   *string
	log    []entry // index 1 is log[0]
	commit int64
}

// Call this whenever the role, term or vote changes. The grader sees only what you report.
func (r *raft) report() {
	lastTerm := int64(0)
	if len(r.log) > 0 {
		lastTerm = r.log[len(r.log)-1].Term
	}
	r.n.State(dlab.Body{"role": r.role, "term": r.term, "vote": r.vote, "commit": r.commit,
		"last_index": len(r.log), "last_term": lastTerm})
}

// The state machine: returns the digest after this command. The first digest is 0.
func nextDigest(digest int64, command string) int64 {
	for _, b := range []byte(command) {
		digest = (digest*31 + int64(b)) % 1000000007
	}
	return digest
}

func (r *raft) startElectionTimer() {
	r.n.Timer("election", int64(150+r.n.Random(150)), r.onElectionTimeout)
}

// Part 1, step 3: count the votes here.
func (r *raft) onVote(answer dlab.Message) {}

func (r *raft) onElectionTimeout() {
	// Your code goes here. Increment the term, become a candidate, vote for r.n.ID and call report.
	// Then, for every other name in r.n.IDs:
	//     r.n.RPC(name, dlab.Body{"type": "request_vote", "term": r.term, "candidate_id": r.n.ID}, r.onVote, 100)
	// The last argument is the timeout in milliseconds.
	r.startElectionTimer()
}

func main() {
	n := dlab.New()
	r := &raft{n: n, role: "follower"}

	n.On("init", func(m dlab.Message) {
		// Part 3: load the saved state here. Part 5: n.Config may list the initial "members".
		r.report()
		r.startElectionTimer()
	})

	n.On("request_vote", func(m dlab.Message) {
		n.Reply(m, dlab.Body{"type": "request_vote_ok", "term": r.term, "vote_granted": false})
	})

	n.On("append_entries", func(m dlab.Message) {
		n.Reply(m, dlab.Body{"type": "append_entries_ok", "term": r.term, "success": false})
	})

	n.On("propose", func(m dlab.Message) {
		if n.RejectMalformed(m, "command:text") {
			return
		}
		if r.role != "leader" {
			n.ReplyError(m, 11, "not the leader")
			return
		}
		// Part 2: append and replicate the command. Once it is applied, reply propose_ok with index and digest.
		// Call n.Apply(dlab.Body{"index": ..., "term": ..., "command": ...}) for each entry, in order.
	})

	n.On("reconfigure", func(m dlab.Message) {
		if n.RejectMalformed(m, "add?:text remove?:text") {
			return
		}
		n.ReplyError(m, 11, "not the leader")
	})

	n.Run()
}
