// lamport: a logical clock, a total order of events, and mutual exclusion without a lock server.
//
// It follows Leslie Lamport, Time, Clocks, and the Ordering of Events in a Distributed System (1978).
//
// - The clock increases between any two events (the paper's rule IR1), and a receive event is later than its send
//   event (IR2).
// - The clock is saved before any other node sees it, because the SDK sends a handler's messages only after it
//   returns.
// - A node that wants the lock sends a request to all others. It holds the lock once its request is the earliest in
//   its queue and it has a later timestamp from every other node. Links are FIFO, so no earlier request can still be
//   in flight.
package main

import (
	"sort"
	"strconv"

	"dlab"
)

// stamp is an event's place in the one order of all events.
type stamp struct {
	Time int64  `json:"time"`
	Node string `json:"node"`
}

// before compares the times; where they are equal, the names decide.
func (s stamp) before(t stamp) bool {
	return s.Time < t.Time || s.Time == t.Time && s.Node < t.Node
}

type node struct {
	*dlab.Node
	time  int64            // of the last event here
	asked map[string]stamp // by node: its request for the resource
	heard map[string]stamp // by node: its last message
	lock  *dlab.Message    // a client waits for the answer
}

func main() {
	n := &node{Node: dlab.New(), asked: map[string]stamp{}, heard: map[string]stamp{}}
	n.On("init", func(dlab.Message) { n.Load("time", &n.time) })
	n.On("event", func(m dlab.Message) { n.Reply(m, dlab.Body{"type": "event_ok", "time": n.tick()}) })
	n.On("receive", n.onReceive)
	n.On("send", n.onSend)
	n.On("note", func(m dlab.Message) { n.hear(m) })
	n.On("order", n.onOrder)
	n.On("lock", n.onLock)
	n.On("unlock", n.onUnlock)
	n.On("request", n.onRequest)
	n.On("ack", func(m dlab.Message) { n.hear(m) })
	n.On("release", n.onRelease)
	n.Run()
}

// --- count ---

// tick is rule IR1: the clock goes on between any two events.
func (n *node) tick() int64 { return n.set(n.time + 1) }

// receive is rule IR2: a receipt is later than its sending, and later than all that happened here. False: the message
// has no stamp.
func (n *node) receive(m dlab.Message) (stamp, bool) {
	var body struct{ Time *int64 }
	if m.Decode(&body) != nil || body.Time == nil {
		n.ReplyError(m, 12, "time must be an integer")
		return stamp{}, false
	}
	if *body.Time > n.time {
		n.time = *body.Time
	}
	n.tick()
	return stamp{*body.Time, m.Src}, true
}

// set puts the clock on the disk before anybody can see it: what a handler sends leaves when the handler has ended.
func (n *node) set(time int64) int64 {
	n.time = time
	n.Save("time", time)
	n.show("clock", stamp{time, n.ID}, false)
	return time
}

// show is for people who look on: what this node knows of a clock, or of a request.
func (n *node) show(what string, s stamp, settled bool) {
	n.Show(what, dlab.Cell{At: s.Node, Text: strconv.FormatInt(s.Time, 10), Settled: settled})
}

func (n *node) onReceive(m dlab.Message) {
	if _, ok := n.receive(m); ok {
		n.Reply(m, dlab.Body{"type": "receive_ok", "time": n.time})
	}
}

func (n *node) onSend(m dlab.Message) {
	var body struct{ To string }
	if m.Decode(&body) != nil || body.To == "" {
		n.ReplyError(m, 12, "to must be a node's name")
		return
	}
	n.Send(body.To, dlab.Body{"type": "note", "time": n.tick()})
	n.Reply(m, dlab.Body{"type": "send_ok"})
}

// --- order ---

func (n *node) onOrder(m dlab.Message) {
	var body struct {
		Events []struct {
			Time *int64
			Node *string
		}
	}
	if m.Decode(&body) != nil || body.Events == nil {
		n.ReplyError(m, 12, "events must be a list of events")
		return
	}
	events := []stamp{}
	for _, e := range body.Events {
		if e.Time == nil || e.Node == nil {
			n.ReplyError(m, 12, "each event needs a time and a node")
			return
		}
		events = append(events, stamp{*e.Time, *e.Node})
	}
	sort.Slice(events, func(i, k int) bool { return events[i].before(events[k]) })
	n.Reply(m, dlab.Body{"type": "order_ok", "events": events})
}

// --- use ---

// enter puts a request into this node's queue.
func (n *node) enter(request stamp) {
	n.asked[request.Node] = request
	n.show("request", request, false)
}

func (n *node) leave(id string) {
	delete(n.asked, id)
	n.Show("request", dlab.Cell{At: id})
}

func (n *node) onLock(m dlab.Message) {
	n.lock = &m
	n.enter(stamp{n.tellAll("request"), n.ID})
	n.look()
}

func (n *node) onUnlock(m dlab.Message) {
	n.leave(n.ID)
	n.tellAll("release")
	n.Reply(m, dlab.Body{"type": "unlock_ok"})
}

func (n *node) tellAll(kind string) int64 {
	time := n.tick()
	for _, id := range n.IDs {
		if id != n.ID {
			n.Send(id, dlab.Body{"type": kind, "time": time})
		}
	}
	return time
}

func (n *node) onRequest(m dlab.Message) {
	if request, ok := n.hear(m); ok { // an earlier request than ours is no later word: hear takes nothing
		n.enter(request)
		n.Send(m.Src, dlab.Body{"type": "ack", "time": n.tick()})
	}
}

func (n *node) onRelease(m dlab.Message) {
	n.leave(m.Src)
	n.hear(m)
}

// hear takes in any word of another node: it is later than all that this node has said before.
func (n *node) hear(m dlab.Message) (stamp, bool) {
	word, ok := n.receive(m)
	if ok {
		n.heard[m.Src] = word
		n.show("clock", word, false)
		n.look()
	}
	return word, ok
}

// look takes the resource when this node's request is the earliest that it knows of, and no earlier one can still be on
// its way: messages of one node keep their order, and every node has said something later.
func (n *node) look() {
	if n.lock == nil {
		return
	}
	mine := n.asked[n.ID]
	for _, id := range n.IDs {
		theirs, wants := n.asked[id]
		if id != n.ID && (n.heard[id].before(mine) || wants && theirs.before(mine)) {
			return
		}
	}
	n.show("request", mine, true)
	n.Reply(*n.lock, dlab.Body{"type": "lock_ok", "asked": mine.Time})
	n.lock = nil
}
