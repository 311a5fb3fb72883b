package main

import "dlab"

// intent is what a client last asked of this node. A restart forgets it, and the node then accepts the group's word on
// whether it has left.
type intent int

const (
	unknown intent = iota
	toStay
	toLeave
)

// A change is a join or a leave. The node pings its contacts until a reply shows the node's new status (section 3.2).
type change struct {
	request  dlab.Message
	contacts []string
}

func (n *node) onJoin(m dlab.Message) {
	var body struct{ To string }
	if n.RejectMalformed(m, "to:text") || m.Decode(&body) != nil {
		return
	}
	if !contains(n.queue, body.To) {
		n.ReplyError(m, errMalformed, "to must name another node")
		return
	}
	n.intent = toStay
	n.update(n.ID, n.ownStatus().nextIncarnation())
	n.startChange(m, []string{body.To})
}

// onLeave tells every member directly. That takes one message for each, but happens rarely.
func (n *node) onLeave(m dlab.Message) {
	n.intent = toLeave
	n.update(n.ID, n.ownStatus().in(left))
	n.startChange(m, n.others(alive, suspected, dead))
}

func (n *node) startChange(m dlab.Message, contacts []string) {
	if n.pending != nil {
		n.ReplyError(n.pending.request, errUnknown, "a later request has replaced this one")
	}
	n.pending = &change{m, contacts}
	if len(contacts) == 0 {
		n.acknowledgeChange()
	}
	n.announce()
}

func (n *node) announce() {
	if n.pending == nil {
		return
	}
	for _, id := range n.pending.contacts {
		n.ping(id, "")
	}
	n.Timer("announce", n.periodMs, n.announce)
}

// finishChange replies to the client if the packet shows that its sender knows our status.
func (n *node) finishChange(p packet) {
	if s, present := p.Updates[n.ID]; n.pending != nil && present && s == n.ownStatus() {
		n.acknowledgeChange()
	}
}

func (n *node) acknowledgeChange() {
	n.Reply(n.pending.request, dlab.Body{"type": n.pending.request.Type + "_ok"})
	n.pending = nil
}
