package main

import "dlab"

// A waiter is a request whose reply depends on other nodes.
type waiter struct {
	request dlab.Message
	since   int64
	ready   func() bool
	reply   func()
}

// await runs reply as soon as ready is true: now, or in a later call of wake.
func (n *node) await(request dlab.Message, ready func() bool, reply func()) {
	n.waiters = append(n.waiters, waiter{request, n.Now(), ready, reply})
	n.wake()
}

// wake answers the requests that are ready, and forgets those whose senders have given up.
func (n *node) wake() {
	var rest []waiter
	for _, w := range n.waiters {
		if w.ready() {
			w.reply()
		} else if n.Now()-w.since <= timeoutMs {
			rest = append(rest, w)
		}
	}
	n.waiters = rest
}

// abandon fails all waiting requests. Their outcome is unknown, because a write may survive in another log.
func (n *node) abandon(reason string) {
	for _, w := range n.waiters {
		n.ReplyError(w.request, errUnknown, reason)
	}
	n.waiters = nil
}
