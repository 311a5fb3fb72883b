package main

import "dlab"

const resendMs = 200

// state is what a replica knows. A write replaces all values at its replica, so only the latest write of each node
// can still be a sibling. Seen therefore also identifies the values: Values[id] is write number Seen[id] of node id.
type state struct {
	Seen   vector           `json:"seen"`   // by node: how many of its writes this state reflects
	Values map[string]int64 `json:"values"` // by node: its latest write, unless that has been replaced
}

func (s state) merge(other state) {
	for id, count := range other.Seen {
		value, present := other.Values[id]
		switch {
		case count < s.Seen[id]:
			// We know of a later write by that node.
		case !present:
			delete(s.Values, id)
		case count > s.Seen[id]:
			s.Values[id] = value
		}
	}
	s.Seen.merge(other.Seen)
}

// store is one replica of the value.
type store struct {
	node
	state
	held      map[string]vector // by peer: the writes that it is known to reflect
	resending bool              // the timer is set
}

func serveStore(n node) {
	s := &store{node: n, state: state{vector{}, map[string]int64{}}, held: map[string]vector{}}
	n.On("read", s.onRead)
	n.On("write", s.onWrite)
	n.On("offer", s.onState)
	n.On("offer_ok", s.onState)
}

func (s *store) onRead(m dlab.Message) {
	values := []int64{}
	for _, id := range s.IDs {
		if value, present := s.Values[id]; present {
			values = append(values, value)
		}
	}
	s.Reply(m, dlab.Body{"type": "read_ok", "values": values})
}

func (s *store) onWrite(m dlab.Message) {
	var body struct{ Value int64 }
	if !s.decode(m, "value:int", &body) {
		return
	}
	s.Seen[s.ID]++
	s.Values = map[string]int64{s.ID: body.Value}
	s.Reply(m, dlab.Body{"type": "write_ok"})
	s.offer()
}

func (s *store) onState(m dlab.Message) {
	var other state
	if !s.isNode(m.Src) || !s.decode(m, "seen:{int} values:{int}", &other) {
		return
	}
	if other.Seen.covers(s.held[m.Src]) { // otherwise the message was reordered
		s.held[m.Src] = other.Seen
	}
	if !s.Seen.covers(other.Seen) {
		s.merge(other)
		s.offerLater() // the writer may not reach every node
	}
	if m.Type == "offer" {
		s.sendState(m.Src, "offer_ok")
	}
}

func (s *store) sendState(peer, kind string) {
	s.Send(peer, dlab.Body{"type": kind, "seen": s.Seen, "values": s.Values})
}

// offer sends the state to the peers that may lack a write, and repeats that until there are none.
func (s *store) offer() {
	for _, id := range s.IDs {
		if id != s.ID && !s.held[id].covers(s.Seen) {
			s.sendState(id, "offer")
			s.offerLater()
		}
	}
}

func (s *store) offerLater() {
	if s.resending {
		return
	}
	s.resending = true
	s.Timer("offer", resendMs, func() {
		s.resending = false
		s.offer()
	})
}
