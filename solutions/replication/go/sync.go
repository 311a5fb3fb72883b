package main

import "dlab"

// fence is the body of a fence, and of its reply, which adds the log.
type fence struct {
	Type  string  `json:"type"`
	Epoch int64   `json:"epoch"`
	Log   entries `json:"log,omitempty"`
}

// A promotion is a failover to this node that has not yet fenced a majority.
type promotion struct {
	request dlab.Message
	fenced  map[string]bool // the nodes that have saved the new epoch, including this one
	newest  entries         // of their logs
}

// syncMode is linearizable: the leader answers only after a round trip to a majority.
type syncMode struct {
	*node
	streams   []*stream // the leader's
	promotion *promotion
}

func startSync(n *node) mode {
	s := &syncMode{node: n}
	n.On("fence", s.onFence)
	n.On("fenced", s.onFenced)
	if n.Leading {
		s.openStreams()
	}
	return s
}

// --- the leader ---

func (s *syncMode) openStreams() {
	for _, peer := range s.peers() {
		s.streams = append(s.streams, s.openStream(peer, func(epoch int64) {
			s.observe(epoch) // first: the reply of a node in a later epoch is a rejection
			s.wake()
		}))
	}
}

func (s *syncMode) isMajority(count int) bool { return 2*count > len(s.IDs) }

// majority reports whether the leader and the followers that pass the test are a majority.
func (s *syncMode) majority(test func(*stream) bool) bool {
	count := 1
	for _, follower := range s.streams {
		if test(follower) {
			count++
		}
	}
	return s.isMajority(count)
}

func (s *syncMode) refuseUnlessLeading(r request) (refused bool) {
	if !s.Leading {
		s.ReplyError(r.Message, errUnavailable, "this node is not the leader")
	}
	return !s.Leading
}

func (s *syncMode) write(r request) {
	if s.refuseUnlessLeading(r) {
		return
	}
	s.appendEntry(entry{s.Epoch, r.Key, &r.Value})
	for _, follower := range s.streams {
		follower.flush()
	}
	length := len(s.Entries)
	stored := func(follower *stream) bool { return follower.length >= length }
	s.await(r.Message, func() bool { return s.majority(stored) },
		func() { s.Reply(r.Message, dlab.Body{"type": "write_ok"}) })
}

// read answers from the log as it is now, once a majority has stored that log and has acknowledged a batch that was
// sent after the read arrived. The first condition makes the value durable. The second shows that no later leader can
// have committed anything before the read began.
func (s *syncMode) read(r request) {
	if s.refuseUnlessLeading(r) {
		return
	}
	length, probes := len(s.Entries), map[*stream]int{}
	for _, follower := range s.streams {
		probes[follower] = follower.probe()
	}
	current := func(follower *stream) bool { return follower.length >= length && follower.acked >= probes[follower] }
	s.await(r.Message, func() bool { return s.majority(current) }, func() { s.replyValue(r, length) })
}

// --- followers ---

// observe moves to a higher epoch, and ends what this node was doing in the old one.
func (s *syncMode) observe(epoch int64) {
	if epoch <= s.Epoch {
		return
	}
	s.Epoch, s.Leading = epoch, false
	s.save()
	for _, follower := range s.streams {
		follower.close()
	}
	s.streams = nil
	s.abandon("this node is no longer the leader")
	if s.promotion != nil {
		s.ReplyError(s.promotion.request, errOldEpoch, "a higher epoch has begun")
		s.promotion = nil
	}
}

func (s *syncMode) receive(m dlab.Message, b batch) {
	if s.observe(b.Epoch); b.Epoch == s.Epoch {
		s.store(b)
	}
	s.acknowledge(m)
}

// onFence answers with our epoch, so a sender that is behind gives up. Even that reply needs the log: the sender may
// have been promoted again since, to this very epoch, and then counts it.
func (s *syncMode) onFence(m dlab.Message) {
	var body fence
	if s.decodeFromPeer(m, &body) {
		s.observe(body.Epoch)
		s.Send(m.Src, fence{"fenced", s.Epoch, s.Entries})
	}
}

// --- failover ---

func (s *syncMode) failover(r request) {
	if r.Epoch <= s.Epoch {
		s.ReplyError(r.Message, errOldEpoch, "the epoch is not higher than this node's")
		return
	}
	s.observe(r.Epoch)
	s.promotion = &promotion{request: r.Message, fenced: map[string]bool{}}
	s.countFenced(s.ID, s.Entries)
	s.sendFences()
}

func (s *syncMode) sendFences() {
	if s.promotion == nil {
		return
	}
	for _, peer := range s.peers() {
		if !s.promotion.fenced[peer] {
			s.Send(peer, fence{Type: "fence", Epoch: s.Epoch})
		}
	}
	s.Timer("fence", resendMs, s.sendFences)
}

func (s *syncMode) onFenced(m dlab.Message) {
	var body fence
	if !s.decodeFromPeer(m, &body) {
		return
	}
	if s.observe(body.Epoch); s.promotion != nil && body.Epoch == s.Epoch {
		s.countFenced(m.Src, body.Log)
	}
}

func (s *syncMode) countFenced(id string, log entries) {
	p := s.promotion
	p.fenced[id] = true
	if log.newerThan(p.newest) {
		p.newest = log
	}
	if !s.isMajority(len(p.fenced)) {
		return
	}
	// The empty entry makes the log end in this epoch. Otherwise a majority could store it, and a later leader could
	// still prefer a log from an epoch in between (Raft, section 5.4.2).
	s.Entries, s.Start, s.Leading, s.promotion = p.newest, 0, true, nil
	s.appendEntry(entry{Epoch: s.Epoch})
	s.openStreams()
	s.Reply(p.request, dlab.Body{"type": "failover_ok"})
}
