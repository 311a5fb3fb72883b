package main

const (
	helpers          = 3
	deadProbePeriods = 3 // a dead member is pinged once in so many periods, in case a partition has healed
)

func (n *node) tick() {
	n.Timer("period", n.periodMs, n.tick)
	n.period++
	if n.hasLeft() {
		return
	}
	n.expireSuspicions()
	n.probeNext()
	for _, id := range n.others(suspected) {
		if n.table[id].accused { // a member that is alive learns of our suspicion without waiting for gossip
			n.ping(id, "")
		}
	}
	if lost := n.others(dead); len(lost) > 0 && n.period%deadProbePeriods == 0 {
		n.moveToBack(lost[0])
		n.ping(lost[0], "")
	}
}

func (n *node) moveToBack(id string) {
	rest := n.queue[:0]
	for _, other := range n.queue {
		if other != id {
			rest = append(rest, other)
		}
	}
	n.queue = append(rest, id)
}

// --- the prober (section 3.1) ---

// probeNext skips the suspected members, whose timeouts are already running.
func (n *node) probeNext() {
	for _, target := range n.others(alive) {
		if !n.probes[target] {
			n.probe(target)
			return
		}
	}
}

// probe escalates in steps. The last one asks every member, because several links may have failed.
func (n *node) probe(target string) {
	probed := n.table[target].status
	unlessAnswered := func(step func()) {
		n.Timer("probe "+target, n.periodMs/2, func() {
			if n.probes[target] && n.table[target].status == probed && !n.hasLeft() {
				step()
			} else {
				delete(n.probes, target)
			}
		})
	}
	n.probes[target] = true
	n.moveToBack(target)
	n.ping(target, "")
	unlessAnswered(func() {
		n.askHelpers(target, helpers)
		unlessAnswered(func() {
			n.askHelpers(target, len(n.IDs))
			unlessAnswered(func() { n.accuse(target) })
		})
	})
}

func (n *node) askHelpers(target string, count int) {
	for _, helper := range n.shuffle(n.others(alive)) {
		if helper != target && count > 0 {
			n.send(helper, packet{Type: "ping_req", Target: target})
			count--
		}
	}
}

func (n *node) accuse(target string) {
	delete(n.probes, target)
	n.update(target, n.table[target].status.in(suspected))
	n.table[target].accused = true
}

func (n *node) ping(target, onBehalfOf string) {
	n.send(target, packet{Type: "ping", Checksum: n.checksum(), For: onBehalfOf})
}

// --- the target and the helpers ---

// onPing also answers after this node has left, because the ack says so.
func (n *node) onPing(from string, p packet) {
	ack := packet{Type: "ack", For: p.For}
	if p.Checksum == n.checksum() {
		n.send(from, ack)
	} else {
		n.sendEntries(from, ack, n.IDs)
	}
}

func (n *node) onPingReq(from string, p packet) {
	if contains(n.queue, p.Target) {
		n.ping(p.Target, from)
	}
}

func (n *node) onAck(from string, p packet) {
	if contains(n.queue, p.For) {
		n.send(p.For, packet{Type: "ping_req_ok", Target: from})
	}
}
