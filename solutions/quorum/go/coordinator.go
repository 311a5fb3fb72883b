package main

import (
	"fmt"

	"dlab"
)

const (
	resendMs   = 120  // a replica that is silent for this long is asked again, and the fallback nodes take its write
	deadlineMs = 1500 // then the request fails
)

// An operation is a client's request at its coordinator. It goes on after the reply, until every replica has answered
// or the deadline has passed.
type operation struct {
	timer    string
	deadline int64
	quorum   int
	answered map[string]bool // including the coordinator
	send     func(silent []string, again bool)
	succeed  func()
	fail     func()
}

func (r *replica) newOperation(quorum int) *operation {
	r.operations++
	return &operation{timer: fmt.Sprint("operation ", r.operations), deadline: r.Now() + deadlineMs, quorum: quorum,
		answered: map[string]bool{}}
}

func (r *replica) run(op *operation) {
	r.transmit(op, false)
	r.count(op, r.ID)
}

func (r *replica) silentReplicas(op *operation) (silent []string) {
	for _, id := range r.otherReplicas() {
		if !op.answered[id] {
			silent = append(silent, id)
		}
	}
	return silent
}

func (r *replica) transmit(op *operation, again bool) {
	if r.Now() >= op.deadline {
		if len(op.answered) < op.quorum {
			op.succeed = func() {} // a late answer must not cause a second reply
			op.fail()
		}
		return
	}
	op.send(r.silentReplicas(op), again)
	r.Timer(op.timer, resendMs, func() { r.transmit(op, true) })
}

// count notes an answer. Each node counts once, however many copies of the request it has answered.
func (r *replica) count(op *operation, id string) {
	if op.answered[id] {
		return
	}
	if op.answered[id] = true; len(op.answered) == op.quorum {
		op.succeed()
	}
	if len(op.answered) >= op.quorum && len(r.silentReplicas(op)) == 0 {
		r.CancelTimer(op.timer)
	}
}

// --- get (section 4.5) and read repair (section 5) ---

func (r *replica) onGet(m dlab.Message) {
	var body struct{ Key string }
	if !r.decode(m, "key:text", &body) {
		return
	}
	op := r.newOperation(r.r)
	held := map[string]digest{} // by replica that has answered: what it has, or has been sent
	op.send = func(silent []string, _ bool) {
		for _, peer := range silent {
			r.fetch(op, peer, body.Key, held)
		}
	}
	op.succeed = func() {
		merged := r.table.get(body.Key)
		r.Reply(m, dlab.Body{"type": "get_ok", "values": merged.values(), "context": merged.Seen.context()})
	}
	op.fail = func() { r.ReplyError(m, errUnavailable, "too few replicas have answered") }
	r.run(op)
}

// fetch merges a replica's record into ours, and repairs all replicas that the get has found to be behind.
func (r *replica) fetch(op *operation, peer, key string, held map[string]digest) {
	sent := r.table.get(key).digest()
	r.RPC(peer, dlab.Body{"type": "fetch", "key": key, "digest": sent}, func(m dlab.Message) {
		var body struct{ Record *record }
		if m.Type != "fetch_ok" || op.answered[peer] || !r.decodeFromPeer(m, &body) {
			return
		}
		if held[peer] = sent; body.Record != nil {
			theirs := item{key, *body.Record}
			held[peer] = theirs.digest()
			r.table.merge(theirs)
		}
		r.count(op, peer)
		r.readRepair(key, held)
	}, op.deadline-r.Now())
}

func (r *replica) readRepair(key string, held map[string]digest) {
	ours := r.table.get(key)
	current := ours.digest()
	for _, peer := range r.replicas {
		if theirs, answered := held[peer]; answered && theirs != current {
			r.repair(peer, ours)
			held[peer] = current
		}
	}
}

// --- put and delete (sections 4.5 and 4.6) ---

func (r *replica) onWrite(m dlab.Message, fields string) {
	var body struct {
		Key     string
		Value   int64
		Context *string
	}
	if !r.decode(m, fields, &body) {
		return
	}
	written := r.table.get(body.Key)
	if body.Context != nil {
		context, ok := parseContext(*body.Context)
		if !ok {
			r.ReplyError(m, errMalformed, "the context does not come from a get")
			return
		}
		written.record = written.without(context)
	}
	if m.Type == "put" {
		written.record = written.with(r.ID, body.Value)
	}
	r.table.merge(written)
	r.replicate(m, written)
}

func (r *replica) replicate(m dlab.Message, written item) {
	op := r.newOperation(r.w)
	op.send = func(silent []string, again bool) {
		for _, peer := range silent {
			r.storeAt(op, peer, store{"store", []item{written}, nil})
		}
		for _, fallback := range r.fallbacks {
			if again && len(silent) > 0 && !op.answered[fallback] {
				r.storeAt(op, fallback, store{"store", []item{written}, silent})
			}
		}
	}
	op.succeed = func() { r.Reply(m, dlab.Body{"type": m.Type + "_ok"}) }
	op.fail = func() { r.ReplyError(m, errUnknown, "too few nodes have acknowledged the write") }
	r.run(op)
}

func (r *replica) storeAt(op *operation, id string, body store) {
	r.RPC(id, body, func(m dlab.Message) {
		if m.Type == "store_ok" {
			r.count(op, id)
		}
	}, op.deadline-r.Now())
}
