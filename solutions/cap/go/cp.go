package main

import (
	"fmt"

	"dlab"
)

// A request fails after this time. The contract demands a reply within 2 s.
const requestMs = 1800

// cpMessage is a cp_query, a cp_store, or the cp_copy that answers both. A query's version is zero.
type cpMessage struct {
	Type  string `json:"type"`
	Round int64  `json:"round"`
	version
}

// A round sends one message to all peers, again and again, until a majority has answered or the deadline passes.
type round struct {
	message    cpMessage
	deadline   int64
	copies     map[string]version // by node, including this one
	onMajority func(agreed bool)  // agreed: all of the majority hold the same version
	onTimeout  func()
}

func (r *round) timerName() string { return fmt.Sprint("round ", r.message.Round) }

func (r *round) agrees(with version) bool {
	for _, v := range r.copies {
		if v != with {
			return false
		}
	}
	return true
}

// cpRegister is linearizable, and serves requests wherever a majority is reachable.
type cpRegister struct {
	*node
	current   version
	rounds    map[int64]*round // the unfinished ones
	lastRound int64
}

func serveCP(n *node) {
	c := &cpRegister{node: n, rounds: map[int64]*round{}}
	n.On("cp_read", c.onRead)
	n.On("cp_write", c.onWrite)
	n.On("cp_query", c.onQueryOrStore)
	n.On("cp_store", c.onQueryOrStore)
	n.On("cp_copy", c.onCopy)
}

// --- clients ---

func (c *cpRegister) onRead(m dlab.Message) {
	deadline := c.Now() + requestMs
	refuse := func() { c.ReplyError(m, errUnavailable, "no majority is reachable") }
	c.query(deadline, refuse, func(agreed bool) {
		newest := c.current
		reply := func() { c.Reply(m, dlab.Body{"type": "cp_read_ok", "value": newest.Value}) }
		if agreed {
			reply()
			return
		}
		// The write-back: without it, a later read could ask another majority and miss this version.
		c.store(newest, deadline, refuse, reply)
	})
}

func (c *cpRegister) onWrite(m dlab.Message) {
	var body struct{ Value int64 }
	if !c.decode(m, "value:int", &body) {
		return
	}
	deadline := c.Now() + requestMs
	refuse := func() { c.ReplyError(m, errUnavailable, "no majority is reachable") }
	c.query(deadline, refuse, func(bool) {
		// Storing it here first gives concurrent writes at this node different counters.
		c.current = version{Counter: c.current.Counter + 1, Writer: c.ID, Value: body.Value}
		c.store(c.current, deadline,
			func() { c.ReplyError(m, errTimeout, "only a minority has acknowledged the write") },
			func() { c.Reply(m, dlab.Body{"type": "cp_write_ok"}) })
	})
}

// --- rounds ---

// query makes c.current at least as new as the copies of a majority.
func (c *cpRegister) query(deadline int64, onTimeout func(), onMajority func(agreed bool)) {
	c.start(&round{message: cpMessage{Type: "cp_query"}, deadline: deadline,
		onMajority: onMajority, onTimeout: onTimeout})
}

// store makes the copies of a majority at least as new as v.
func (c *cpRegister) store(v version, deadline int64, onTimeout, onMajority func()) {
	c.start(&round{message: cpMessage{Type: "cp_store", version: v}, deadline: deadline,
		onMajority: func(bool) { onMajority() }, onTimeout: onTimeout})
}

func (c *cpRegister) start(r *round) {
	c.lastRound++
	r.message.Round, r.copies = c.lastRound, map[string]version{}
	c.rounds[c.lastRound] = r
	c.transmit(r)
	c.count(r, c.ID, c.current)
}

func (c *cpRegister) transmit(r *round) {
	if c.Now() >= r.deadline {
		delete(c.rounds, r.message.Round)
		r.onTimeout()
		return
	}
	for _, peer := range c.peers {
		if _, answered := r.copies[peer]; !answered {
			c.Send(peer, r.message)
		}
	}
	c.Timer(r.timerName(), resendMs, func() { c.transmit(r) })
}

func (c *cpRegister) count(r *round, from string, v version) {
	r.copies[from] = v
	if 2*len(r.copies) > len(c.IDs) {
		delete(c.rounds, r.message.Round)
		c.CancelTimer(r.timerName())
		r.onMajority(r.agrees(c.current))
	}
}

// --- peers ---

func (c *cpRegister) onQueryOrStore(m dlab.Message) {
	var body cpMessage
	if c.decodeFromPeer(m, "round:int "+versionFields, &body) {
		c.current.merge(body.version)
		c.Send(m.Src, cpMessage{"cp_copy", body.Round, c.current})
	}
}

func (c *cpRegister) onCopy(m dlab.Message) {
	var body cpMessage
	if !c.decodeFromPeer(m, "round:int "+versionFields, &body) {
		return
	}
	if r := c.rounds[body.Round]; r != nil {
		c.current.merge(body.version)
		c.count(r, m.Src, body.version)
	}
}
