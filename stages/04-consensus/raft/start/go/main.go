// raft: a log of commands that a majority agrees on.
//
// Clients send {"type": "propose", "command": "..."} to any node. This node starts, reports that it is follower, and leaves
// the rest to you. Begin at onElectionTimeout.
package main

import "dlab"

type entry struct {
	Term    int64   `json:"term"`
	Command *string `json:"command"`
}

type raft struct {
	n      *dlab.Node
	role   string
	term   int64 // from part 3 on to be saved, like vote and log: n.Save, n.Load
	vote   *string
	log    []entry // index 1 is log[0]
	commit int64
}

// After each change of role, term or vote: the judge knows them only by this.
func (r *raft) report() {
	lastTerm := int64(0)
	if len(r.log) > 0 {
		lastTerm = r.log[len(r.log)-1].Term
	}
	r.n.State(dlab.Body{"role": r.role, "term": r.term, "vote": r.vote, "commit": r.commit,
		"last_index": len(r.log), "last_term": lastTerm})
}

func (r *raft) startElectionTimer() {
	r.n.Timer("election", int64(150+r.n.Random(150)), r.onElectionTimeout)
}

// Step 3 counts the votes here.
func (r *raft) onVote(answer dlab.Message) {}

func (r *raft) onElectionTimeout() {
	// Your code comes here: a new term, role candidate, a vote for r.n.ID, report. Then, for each other name in r.n.IDs:
	//     r.n.RPC(name, dlab.Body{"type": "request_vote", "term": r.term, "candidate_id": r.n.ID}, r.onVote, 100)
	// It waits 100 ms for the answer.
	r.startElectionTimer()
}

func main() {
	n := dlab.New()
	r := &raft{n: n, role: "follower"}

	n.On("init", func(m dlab.Message) {
		// Part 3: load here what an earlier life has saved. Part 5: n.Config may name the "members".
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
		if r.role != "leader" {
			n.ReplyError(m, 11, "not the leader")
			return
		}
		// Part 2: append it, send it to all, and reply propose_ok with index and digest when it is
		// applied: n.Apply(dlab.Body{"index": ..., "term": ..., "command": ...}) for each entry, in order.
	})

	n.On("reconfigure", func(m dlab.Message) { n.ReplyError(m, 11, "not the leader") })

	n.Run()
}
