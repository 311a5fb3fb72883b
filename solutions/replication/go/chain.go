package main

import "dlab"

// chainMode passes each write from the head to the tail. A node acknowledges a batch only when the tail has it, so the
// stream to the successor also tells how much of the log is committed.
//
// Messages between nodes need no epoch. A node leaves the chain only by crashing for good, so it is enough to ignore
// the appends of any node but the predecessor.
type chainMode struct {
	*node
	next *stream // to the successor; nil at the tail
}

func startChain(n *node) mode {
	c := &chainMode{node: n}
	n.On("get_length", c.onGetLength)
	c.connect()
	return c
}

// neighbour returns the node at that distance towards the tail, or "" if there is none.
func (c *chainMode) neighbour(distance int) string {
	if i := indexOf(c.Chain, c.ID) + distance; i >= 0 && i < len(c.Chain) {
		return c.Chain[i]
	}
	return ""
}

func (c *chainMode) connect() {
	successor := c.neighbour(+1)
	if c.next != nil && c.next.to != successor {
		c.next.close()
		c.next = nil
	}
	if c.next == nil && successor != "" {
		c.next = c.openStream(successor, func(int64) { c.wake() })
	}
}

// committed is a length up to which the tail is known to have the log.
func (c *chainMode) committed() int {
	if c.next == nil {
		return len(c.Entries)
	}
	return c.next.length
}

// passOn sends new entries to the successor, and replies when the log is committed up to length.
func (c *chainMode) passOn(m dlab.Message, length int, reply func()) {
	if c.next != nil {
		c.next.flush()
	}
	c.await(m, func() bool { return c.committed() >= length }, reply)
}

func (c *chainMode) write(r request) {
	if c.Chain[0] != c.ID {
		c.ReplyError(r.Message, errUnavailable, "this node is not the head")
		return
	}
	c.appendEntry(entry{Key: r.Key, Value: &r.Value})
	c.passOn(r.Message, len(c.Entries), func() { c.Reply(r.Message, dlab.Body{"type": "write_ok"}) })
}

func (c *chainMode) receive(m dlab.Message, b batch) {
	if m.Src == c.neighbour(-1) && b.Start <= len(c.Entries) {
		c.store(b)
		c.passOn(m, b.end(), func() { c.acknowledge(m) })
	}
}

// --- reads ---

func (c *chainMode) read(r request) { c.tryRead(r, c.Now()+timeoutMs) }

// tryRead answers alone if the key has no write in flight: the tail's log is a prefix of ours, so it has the same
// value. Otherwise it asks how long the tail's log is.
func (c *chainMode) tryRead(r request, deadline int64) {
	if c.Entries.lastWrite(r.Key) < c.committed() {
		c.replyValue(r, len(c.Entries))
		return
	}
	start := deadline - timeoutMs
	c.RPC(c.Chain[len(c.Chain)-1], dlab.Body{"type": "get_length"}, func(m dlab.Message) {
		var body struct{ Length int }
		answered := m.Type == "get_length_ok" && c.decodeFromPeer(m, &body)
		switch {
		case answered && 0 <= body.Length && body.Length <= len(c.Entries):
			c.replyValue(r, body.Length)
		case c.Now() < deadline:
			c.tryRead(r, deadline)
		default:
			c.ReplyError(r.Message, errUnavailable, "the tail does not answer")
		}
	}, resendMs+(c.Now()-start)/4) // the timeout grows, in case the path to the tail is slow
}

// onGetLength is silent unless this node knows that it is the tail. The sender tries again.
func (c *chainMode) onGetLength(m dlab.Message) {
	if c.next == nil && contains(c.IDs, m.Src) {
		c.Reply(m, dlab.Body{"type": "get_length_ok", "length": len(c.Entries)})
	}
}

// --- reconfiguration ---

func (c *chainMode) isValid(chain []string) bool {
	for i, id := range chain {
		if !contains(c.IDs, id) || indexOf(chain, id) != i {
			return false
		}
	}
	return contains(chain, c.ID)
}

func (c *chainMode) failover(r request) {
	switch {
	case !c.isValid(r.Chain):
		c.ReplyError(r.Message, errMalformed, "chain must list distinct nodes, including this one")
	case r.Epoch <= c.Epoch:
		c.ReplyError(r.Message, errOldEpoch, "the epoch is not higher than this node's")
	default:
		c.Epoch, c.Chain = r.Epoch, r.Chain
		c.save()
		c.connect()
		c.wake() // at a new tail, every entry is committed
		c.Reply(r.Message, dlab.Body{"type": "failover_ok"})
	}
}
