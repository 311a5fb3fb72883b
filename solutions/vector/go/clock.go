package main

import "dlab"

// One disk write reserves so many values of the node's own entry.
const blockSize = 100

// clock is a vector clock that survives crashes.
type clock struct {
	node
	time  vector // of the last event
	saved vector // on the disk; it covers every timestamp that has left this node
}

func serveClock(n node) {
	c := &clock{node: n, time: vector{}, saved: vector{}}
	n.On("init", func(dlab.Message) {
		n.Load("clock", &c.saved)
		c.time.merge(c.saved)
	})
	n.On("event", func(m dlab.Message) { n.Reply(m, dlab.Body{"type": "event_ok", "time": c.tick()}) })
	n.On("receive", c.onReceive)
	n.On("send", c.onSend)
	n.On("note", c.onNote)
}

// tick is the event rule. Only the node's own entry is reserved ahead: a larger entry for another node would claim
// events that this one has never heard of.
func (c *clock) tick() vector {
	c.time[c.ID]++
	if !c.saved.covers(c.time) {
		c.saved.merge(c.time)
		c.saved[c.ID] = c.time[c.ID] + blockSize
		c.Save("clock", c.saved)
	}
	return c.time
}

// receive is the receive rule. It returns false if the message is malformed.
func (c *clock) receive(m dlab.Message) bool {
	var body struct{ Time vector }
	if !c.decode(m, "time:{int}", &body) {
		return false
	}
	c.time.merge(body.Time)
	c.tick()
	return true
}

func (c *clock) onReceive(m dlab.Message) {
	if c.receive(m) {
		c.Reply(m, dlab.Body{"type": "receive_ok", "time": c.time})
	}
}

func (c *clock) onNote(m dlab.Message) {
	if c.isNode(m.Src) {
		c.receive(m)
	}
}

func (c *clock) onSend(m dlab.Message) {
	var body struct{ To string }
	if !c.decode(m, "to:text", &body) {
		return
	}
	if !c.isNode(body.To) {
		c.ReplyError(m, errMalformed, "to must name a node")
		return
	}
	c.Send(body.To, dlab.Body{"type": "note", "time": c.tick()})
	c.Reply(m, dlab.Body{"type": "send_ok"})
}
