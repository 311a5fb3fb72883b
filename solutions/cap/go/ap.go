package main

import "dlab"

// apMessage is an ap_offer, or the ap_copy that answers it.
type apMessage struct {
	Type string `json:"type"`
	version
}

// apRegister answers from its own copy, and converges on the last write.
type apRegister struct {
	*node
	current   version
	held      map[string]version // by peer: the newest version that it has sent us
	resending bool               // the timer is set
}

func serveAP(n *node) {
	a := &apRegister{node: n, held: map[string]version{}}
	n.On("ap_read", func(m dlab.Message) { n.Reply(m, dlab.Body{"type": "ap_read_ok", "value": a.current.Value}) })
	n.On("ap_write", a.onWrite)
	n.On("ap_offer", a.onVersion)
	n.On("ap_copy", a.onVersion)
}

// onWrite takes its timestamp from a hybrid logical clock. The counter orders writes within a millisecond, so a burst
// of writes does not push the time into the future.
func (a *apRegister) onWrite(m dlab.Message) {
	var body struct{ Value int64 }
	if !a.decode(m, "value:int", &body) {
		return
	}
	next := version{Time: a.Wall(), Writer: a.ID, Value: body.Value}
	if next.Time <= a.current.Time {
		next.Time, next.Counter = a.current.Time, a.current.Counter+1
	}
	a.current = next
	a.Reply(m, dlab.Body{"type": "ap_write_ok"})
	a.offer()
}

func (a *apRegister) onVersion(m dlab.Message) {
	var body apMessage
	if !a.decodeFromPeer(m, versionFields, &body) {
		return
	}
	if body.newerThan(a.held[m.Src]) {
		a.held[m.Src] = body.version
	}
	if body.newerThan(a.current) {
		a.current = body.version
		a.offerLater() // the writer may not reach every node
	}
	if m.Type == "ap_offer" {
		a.Send(m.Src, apMessage{"ap_copy", a.current})
	}
}

// offer sends our version to the peers that may lack it, and repeats that until there are none.
func (a *apRegister) offer() {
	for _, peer := range a.peers {
		if a.current.newerThan(a.held[peer]) {
			a.Send(peer, apMessage{"ap_offer", a.current})
			a.offerLater()
		}
	}
}

func (a *apRegister) offerLater() {
	if a.resending {
		return
	}
	a.resending = true
	a.Timer("offer", resendMs, func() {
		a.resending = false
		a.offer()
	})
}
