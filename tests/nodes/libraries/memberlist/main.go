// HashiCorp's memberlist as a node of the swim lab. It has goroutines and its own clock, so it runs in virtual time.
// This file serves the clients, and reconnects to failed members, which the library leaves to its user.
package main

import (
	"math/rand"
	"sync/atomic"
	"time"

	"../wire"
	"github.com/hashicorp/memberlist"
)

var current atomic.Pointer[member] // nil after a leave

func listMembers(m wire.Message) {
	alive, suspected := []string{}, []string{}
	if self := current.Load(); self != nil {
		states := self.states()
		for _, name := range wire.Nodes {
			if state, known := states[name]; known && state == memberlist.StateAlive {
				alive = append(alive, name)
			} else if state == memberlist.StateSuspect {
				alive, suspected = append(alive, name), append(suspected, name)
			}
		}
	}
	m.Reply(wire.Body{"type": "members_ok", "alive": alive, "suspected": suspected})
}

func join(m wire.Message) {
	const attempts = 50
	if !wire.IsNode(m.Body.To) || m.Body.To == wire.Me {
		m.Fail(wire.Malformed)
		return
	}
	if current.Load() == nil {
		current.Store(newMember())
	}
	for self, i := current.Load(), 0; i < attempts; i++ {
		if self.join(m.Body.To) {
			m.Reply(wire.Body{"type": "join_ok"})
			return
		}
	}
}

func leave(m wire.Message) {
	if self := current.Load(); self != nil {
		self.Leave(3 * time.Second) // after a timeout, the others detect a failure instead
		current.Store(nil)
		wire.Must(self.Shutdown())
	}
	m.Reply(wire.Body{"type": "leave_ok"})
}

// reconnect joins a failed member now and then, as Serf does. After a restart, it first joins any member.
func reconnect(mustRejoin bool) {
	failed := map[string]bool{} // the library soon forgets them
	for ; ; time.Sleep(4 * period()) {
		self := current.Load()
		if self == nil {
			continue
		}
		for name, state := range self.states() {
			failed[name] = state == memberlist.StateDead
		}
		var targets []string
		for _, name := range wire.Nodes {
			if name != wire.Me && (failed[name] || mustRejoin) {
				targets = append(targets, name)
			}
		}
		if len(targets) > 0 && self.join(targets[rand.Intn(len(targets))]) {
			mustRejoin = false
		}
	}
}

func start() {
	rand.Seed(time.Now().UnixNano() + int64(address(wire.Me).IP[3]))
	self := newMember()
	current.Store(self)
	isMember, hasRestarted := wire.Contains(wire.Config.Members, wire.Me), wire.Load("started") != nil
	if isMember {
		self.preload(wire.Config.Members)
	}
	wire.Save("started", []byte("true"))
	go reconnect(isMember && hasRestarted)
}

func handle(m wire.Message) {
	switch {
	case wire.IsNode(m.Src):
		if self := current.Load(); self != nil {
			self.link.deliver(m)
		}
	case m.Body.Type == "members":
		listMembers(m)
	case m.Body.Type == "join":
		go join(m)
	case m.Body.Type == "leave":
		go leave(m)
	default:
		m.Fail(wire.NotSupported)
	}
}

func main() { wire.Run(start, handle) }
