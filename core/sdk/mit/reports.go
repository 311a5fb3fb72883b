package labrpc

import (
	"reflect"
	"runtime"
	"sync"
	"time"
)

// The grader needs a node's state before each message that depends on it. GetState gives the term and the leader, and
// the RPCs show candidates and votes. The optional DlabState gives everything.
type inspectable interface {
	DlabState() (role string, term, vote, commit, lastIndex, lastTerm int)
}

const lockPatience = 4 // ticks of 1 ms, because a pause of the node could use up a single timer

var (
	seen struct {
		sync.Mutex
		version      int            // counts the samples and applied entries that were taken in
		last         object         // the last state report
		votes        map[int]string // by term
		heardTerm    int            // the highest in another node's message
		askedTerm    int            // the highest in which it asked for votes
		followedTerm int            // the highest of a leader whose entries it accepted
	}
	hasVotes  bool // showsVotes
	isStarted = make(chan struct{})
	mayChange = make(chan struct{}, 1)
)

// Waits for the student's lock, so the caller must not hold ours.
func sample() object {
	if full, has := raft.(inspectable); has {
		role, term, vote, commit, lastIndex, lastTerm := full.DlabState()
		state := object{"type": "state", "role": role, "term": term, "vote": nil, "commit": commit,
			"last_index": lastIndex, "last_term": lastTerm}
		if vote >= 0 && vote < len(nodes) {
			state["vote"] = nodes[vote]
		}
		return state
	}
	term, isLeader := raft.GetState()
	if isLeader {
		return object{"type": "state", "role": "leader", "term": term}
	}
	return object{"type": "state", "role": "follower", "term": term}
}

// The caller holds the lock.
func addWhatMessagesShow(state object) {
	term := state["term"].(int)
	isLeader := state["role"] == "leader"
	if isLeader && (seen.askedTerm == term || len(nodes) == 1) {
		seen.votes[term] = self
	} else if !isLeader && seen.votes[term] == self && seen.followedTerm < term {
		state["role"] = "candidate"
	}
	if hasVotes {
		state["vote"] = nil
	}
	if vote, has := seen.votes[term]; has && hasVotes {
		state["vote"] = vote
	}
}

// Reports the state if it has changed, and returns the term. A sample that another report has overtaken is repeated.
func report() int {
	<-isStarted
	seen.Lock()
	defer seen.Unlock()
	var state object
	for version := -1; version != seen.version; seen.Lock() {
		version = seen.version
		seen.Unlock()
		watch("GetState", func() { state = sample() })
	}
	seen.version++
	if state["commit"] == nil {
		addWhatMessagesShow(state)
	}
	if !reflect.DeepEqual(state, seen.last) {
		seen.last = state
		send("dlab", state, callers{})
	}
	return state["term"].(int)
}

func reportApplied(body object) {
	seen.Lock()
	defer seen.Unlock()
	seen.version++
	body["type"] = "apply"
	send("dlab", body, callers{})
	reportSoon()
}

// For changes that no message follows, such as a leader's stepping down.
func reportSoon() {
	select {
	case mayChange <- struct{}{}:
	default:
	}
}

func keepReporting() {
	for range mayChange {
		runtime.Gosched() // the student's goroutines go first
		report()
	}
}

func noteTerm(body object) {
	seen.Lock()
	defer seen.Unlock()
	if term, _ := body["term"].(int); term > seen.heardTerm {
		seen.heardTerm = term
	}
}

// A node that asks for votes in a term that it began itself has voted for itself.
// The student may hold the lock during the call, so the request does not wait long for the report.
// The channel is closed once the report is made.
func reportRequest(request object) chan struct{} {
	seen.Lock()
	if term, _ := request["term"].(int); request["type"] == "request_vote" && term > seen.askedTerm {
		seen.askedTerm = term
		if term > seen.heardTerm {
			seen.votes[term] = self
		}
	}
	seen.Unlock()
	reported, ticker := make(chan struct{}), time.NewTicker(time.Millisecond)
	defer ticker.Stop()
	go func() {
		report()
		close(reported)
	}()
	for i := 0; i < lockPatience; i++ {
		select {
		case <-reported:
			return reported
		case <-ticker.C:
		}
	}
	return reported
}

// False for a vote that cannot be reported, because the node has left its term. The network then loses that reply.
func reportReply(caller string, request, reply object) bool {
	term, hasTerm := request["term"].(int)
	isVote := hasTerm && reply["vote_granted"] == true
	seen.Lock()
	if isVote && hasVotes {
		seen.votes[term] = caller
	}
	if request["type"] == "append_entries" && reply["success"] == true && term > seen.followedTerm {
		seen.followedTerm = term
	}
	seen.Unlock()
	return report() <= term || !isVote
}
