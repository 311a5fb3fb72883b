package main

import (
	"encoding/json"

	"dlab"
)

// token tells a node how much of the log a client has seen.
type token struct {
	Length int `json:"length"`
}

// asyncMode never waits for a follower. The first node is always the leader.
type asyncMode struct {
	*node
	streams []*stream
}

func startAsync(n *node) mode {
	a := &asyncMode{node: n}
	if n.Leading {
		for _, peer := range n.peers() {
			a.streams = append(a.streams, n.openStream(peer, nil))
		}
	}
	return a
}

func (a *asyncMode) write(r request) {
	if !a.Leading {
		a.ReplyError(r.Message, errUnavailable, "this node is not the leader")
		return
	}
	a.appendEntry(entry{Key: r.Key, Value: &r.Value})
	a.Reply(r.Message, dlab.Body{"type": "write_ok", "token": token{len(a.Entries)}})
	for _, s := range a.streams {
		s.flush()
	}
}

// read waits until this node has as much of the log as the client has seen.
func (a *asyncMode) read(r request) {
	var seen token
	if r.Token != nil && json.Unmarshal(r.Token, &seen) != nil {
		a.ReplyError(r.Message, errMalformed, "the token does not come from this store")
		return
	}
	a.await(r.Message, func() bool { return len(a.Entries) >= seen.Length }, func() {
		// The client has now seen the key's latest write, but nothing after it. A smaller token waits less.
		if length := a.Entries.lastWrite(r.Key) + 1; length > seen.Length {
			seen.Length = length
		}
		a.Reply(r.Message, dlab.Body{"type": "read_ok", "value": a.Entries.value(r.Key), "token": seen})
	})
}

func (a *asyncMode) failover(r request) {
	a.ReplyError(r.Message, errNotSupported, "mode async has no failover")
}

func (a *asyncMode) receive(m dlab.Message, b batch) {
	if m.Src == a.IDs[0] && b.Epoch == a.Epoch {
		a.store(b)
		a.acknowledge(m)
		a.wake()
	}
}
