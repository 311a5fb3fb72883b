package labrpc

import (
	"math/rand"
	"strings"
	"sync"
	"time"
)

// The course's network knows whether a reply is lost or late. A node does not, so it goes by what the caller does.
// Once a call to a peer has failed, the newest one mostly fails soon, because the caller may be waiting to retry it.
// An older one stays open for a late reply, until the peer answers a later call.
const (
	shortTimeout = 150 * time.Millisecond
	longTimeout  = 2 * time.Second
	lateTimeout  = 7 * time.Second // the course's limit for a disconnected peer
)

type ClientEnd struct {
	name      string
	newest    int64 // guarded by calls, like hasFailed
	hasFailed bool
}

type call struct {
	id        int64
	end       *ClientEnd
	timeout   time.Duration
	reply     chan *message
	overtaken chan struct{}
}

var calls struct {
	sync.Mutex
	lastID int64
	open   []*call // oldest first
	random *rand.Rand
}

func (e *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	method = method[strings.LastIndex(method, ".")+1:]
	kind, isKnown := kinds[method]
	if !isKnown {
		panic("Raft has no RPC handler " + method)
	}
	if kind == "request_vote" && handlers["pre_vote"].method.Name == method && isPreVote(args) {
		kind = "pre_vote"
	}
	body, c := encode(kind, args), e.openCall()
	body["msg_id"] = c.id
	defer checkLockInCall(method, reportRequest(body))
	send(e.name, body, currentStack())
	m := c.awaitReply()
	c.close(m == nil)
	if m == nil {
		return false
	}
	checkReusedReply(method, m, decode(m, reply))
	reportSoon()
	return true
}

func (e *ClientEnd) openCall() *call {
	calls.Lock()
	defer calls.Unlock()
	calls.lastID++
	c := &call{calls.lastID, e, shortTimeout, make(chan *message, 1), make(chan struct{}, 1)}
	if calls.random.Intn(3) == 0 || !e.hasFailed {
		c.timeout = longTimeout
	}
	e.newest, calls.open = c.id, append(calls.open, c)
	return c
}

func (c *call) close(hasFailed bool) {
	calls.Lock()
	defer calls.Unlock()
	c.end.hasFailed = c.end.hasFailed || hasFailed
	for i, other := range calls.open {
		if other == c {
			calls.open = append(calls.open[:i], calls.open[i+1:]...)
			return
		}
	}
}

func (c *call) staysOpen() bool {
	calls.Lock()
	defer calls.Unlock()
	return c.end.newest != c.id && len(c.overtaken) == 0
}

// Nil if the call fails.
func (c *call) awaitReply() *message {
	if m := c.wait(c.timeout, nil); m != nil || !c.staysOpen() {
		return m
	}
	if m := c.wait(lateTimeout-c.timeout, c.overtaken); m != nil {
		return m
	}
	return c.wait(shortTimeout, nil) // delayed replies arrive together, in any order
}

func (c *call) wait(limit time.Duration, stop chan struct{}) *message {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case m := <-c.reply:
		return m
	case <-stop:
	case <-timer.C:
	}
	return nil
}

func deliverReply(m *message, id int64) {
	calls.Lock()
	defer calls.Unlock()
	for _, c := range calls.open {
		if c.id == id && len(c.reply) == 0 {
			c.reply <- m
		} else if c.id < id && c.end.name == m.Src && len(c.overtaken) == 0 {
			c.overtaken <- struct{}{}
		}
	}
}
