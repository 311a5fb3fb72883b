package main

type state int64

const (
	alive state = iota
	suspected
	dead
	left
	states // how many there are
)

// A status is an incarnation number and a state in one integer. Of two updates about a node, the greater one wins.
type status int64

func (s status) state() state { return state(s) % states }

// in returns the status with the same incarnation and another state.
func (s status) in(other state) status { return s - status(s.state()) + status(other) }

// nextIncarnation is alive, and outranks every state of the present incarnation.
func (s status) nextIncarnation() status { return s.in(alive) + status(states) }

type member struct {
	status      status
	changed     int64 // the period in which the status last changed
	gossipUntil int64 // the first period in which that change is no longer piggybacked
	accused     bool  // it is suspected because our own probe failed
}

// is reports whether a node is in the table, and in one of the states.
func (n *node) is(id string, wanted ...state) bool {
	m := n.table[id]
	for _, s := range wanted {
		if m != nil && m.status.state() == s {
			return true
		}
	}
	return false
}

// others returns the other nodes that are in one of the states, in the order of the queue.
func (n *node) others(wanted ...state) (ids []string) {
	for _, id := range n.queue {
		if n.is(id, wanted...) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (n *node) ownStatus() status { return n.table[n.ID].status }
func (n *node) hasLeft() bool     { return n.is(n.ID, left) }

// update applies an update unless the table has a later one.
func (n *node) update(id string, s status) {
	if old := n.table[id]; old != nil && s <= old.status {
		return
	}
	if id == n.ID {
		s = n.respondTo(s)
	}
	n.table[id] = &member{status: s, changed: n.period, gossipUntil: n.period + 2 + 2*n.doublings()}
}

// respondTo returns our new status, after a claim about us that outranks the present one.
func (n *node) respondTo(claim status) status {
	switch {
	case n.intent == toLeave:
		return claim.in(left)
	case claim.state() == alive, claim.state() == left && n.intent == unknown:
		return claim // we said so ourselves, perhaps before a restart
	default:
		return claim.nextIncarnation() // the refutation (section 4.2)
	}
}

// expireSuspicions declares dead the members that have not refuted in time. The timeout covers a pause of five periods,
// and the time that gossip needs to reach the member and to come back.
func (n *node) expireSuspicions() {
	for _, id := range n.others(suspected) {
		if m := n.table[id]; n.period-m.changed >= 7+3*n.doublings() {
			n.update(id, m.status.in(dead))
		}
	}
}
