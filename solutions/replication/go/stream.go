package main

import "dlab"

const batchEntries = 500

// batch is the body of an append: the sender's entries from position Start on.
type batch struct {
	Type    string  `json:"type"`
	Epoch   int64   `json:"epoch"`
	Start   int     `json:"start"`
	Entries entries `json:"entries"`
}

func (b batch) end() int { return b.Start + len(b.Entries) }

// acknowledge answers an append. A sender in mode sync learns from the epoch whether it has been replaced.
func (n *node) acknowledge(m dlab.Message) {
	n.Reply(m, dlab.Body{"type": "append_ok", "epoch": n.Epoch})
}

// A stream copies this node's log to one other node. It sends one batch and waits for the acknowledgement or the
// resend timer, so the writes that arrive meanwhile share the next batch.
//
// Each batch is an RPC whose callback remembers what was sent. An acknowledgement therefore cannot be mistaken for
// that of a later batch, even after a restart.
type stream struct {
	node    *node
	to      string
	onAck   func(epoch int64) // runs after each acknowledgement, with the receiver's epoch; may be nil
	length  int               // the receiver has acknowledged our log up to here
	sent    int               // counts the batches
	acked   int               // the number of the latest batch that was acknowledged
	needed  int               // batches are sent, even empty ones, until acked reaches this
	waiting bool              // a batch is in flight
	closed  bool
}

// openStream starts at position 0, because it does not know what the receiver has.
func (n *node) openStream(to string, onAck func(epoch int64)) *stream {
	s := &stream{node: n, to: to, onAck: onAck}
	s.flush()
	return s
}

func (s *stream) timerName() string { return "resend to " + s.to }

func (s *stream) close() {
	s.closed = true
	s.node.CancelTimer(s.timerName())
}

// probe asks for a round trip that starts after this call. It is complete once s.acked reaches the result.
func (s *stream) probe() int {
	s.needed = s.sent + 1
	s.flush()
	return s.needed
}

// flush sends the next batch, if there is one and none is in flight.
func (s *stream) flush() {
	n := s.node
	if s.closed || s.waiting || s.length == len(n.Entries) && s.acked >= s.needed {
		return
	}
	b := batch{"append", n.Epoch, s.length, n.Entries[s.length:]}
	if len(b.Entries) > batchEntries {
		b.Entries = b.Entries[:batchEntries]
	}
	s.sent++
	s.waiting = true
	number, end := s.sent, b.end()
	n.RPC(s.to, b, func(m dlab.Message) { s.onReply(m, number, end) }, timeoutMs)
	n.Timer(s.timerName(), resendMs, func() {
		s.waiting = false
		s.flush()
	})
}

func (s *stream) onReply(m dlab.Message, number, end int) {
	var body struct{ Epoch int64 }
	if s.closed || number <= s.acked || m.Type != "append_ok" || !s.node.decodeFromPeer(m, &body) {
		return
	}
	s.acked = number
	if end > s.length {
		s.length = end
	}
	if number == s.sent {
		s.waiting = false
	}
	if s.onAck != nil {
		s.onAck(body.Epoch)
	}
	s.flush()
}
