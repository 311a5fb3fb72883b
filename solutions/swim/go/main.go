// swim: a membership list, kept up to date by probes and gossip.
//
// Section numbers refer to Das, Gupta and Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group
// Membership Protocol" (2002). This node departs from the paper as follows.
//
//   - It probes the member that it has had no contact with for longest. Any message from that member ends the probe,
//     so messages need no sequence numbers, and a late reply still counts (probe.go).
//   - A failed probe asks three helpers, and then all other members. Only then is the target suspected.
//   - An update is piggybacked for a fixed number of periods. Each ping also has a checksum of the sender's table, and
//     a receiver that disagrees replies with its whole table, so no update is lost for good (gossip.go).
//   - "Left" is a state of its own, above "dead". No node probes a member that has left (table.go, join.go).
//   - Timeouts count the node's own periods, so a pause does not make them expire.
package main

import (
	"encoding/json"
	"log"
	"math/bits"

	"dlab"
)

const (
	errMalformed = 12
	errUnknown   = 13
)

type node struct {
	*dlab.Node
	periodMs int64
	period   int64              // counts this node's periods
	table    map[string]*member // every node that we have heard of, including this one
	queue    []string           // all other nodes; first the one that we have had no contact with for longest
	probes   map[string]bool    // the targets of the unfinished probes
	intent   intent
	pending  *change // a join or leave that no member has acknowledged yet
}

func contains(ids []string, id string) bool {
	for _, candidate := range ids {
		if candidate == id {
			return true
		}
	}
	return false
}

// doublings is the base-2 logarithm of the cluster's size, rounded up.
func (n *node) doublings() int64 { return int64(bits.Len(uint(len(n.IDs) - 1))) }

// shuffle uses the SDK's generator, so that a seed repeats its run.
func (n *node) shuffle(ids []string) []string {
	for i := len(ids) - 1; i > 0; i-- {
		j := n.Random(i + 1)
		ids[i], ids[j] = ids[j], ids[i]
	}
	return ids
}

func (n *node) onInit(dlab.Message) {
	config := struct {
		PeriodMs int64 `json:"period_ms"`
		Members  []string
	}{PeriodMs: 200}
	if len(n.Config) > 0 {
		if err := json.Unmarshal(n.Config, &config); err != nil {
			log.Fatalf("cannot read the config: %v", err)
		}
	}
	if n.periodMs = config.PeriodMs; n.periodMs < 4 {
		log.Fatal("the config's period_ms must be at least 4")
	}
	if config.Members == nil {
		config.Members = n.IDs
	}
	for _, id := range n.IDs {
		if id == n.ID || contains(config.Members, n.ID) && contains(config.Members, id) {
			n.table[id] = &member{}
		}
		if id != n.ID {
			n.queue = append(n.queue, id)
		}
	}
	n.shuffle(n.queue)
	n.Timer("period", int64(n.Random(int(n.periodMs))), n.tick)
}

func (n *node) onMembers(m dlab.Message) {
	listed, suspects := []string{}, []string{}
	for _, id := range n.IDs {
		if id == n.ID || !n.hasLeft() && n.is(id, alive, suspected) {
			listed = append(listed, id)
		}
		if !n.hasLeft() && n.is(id, suspected) {
			suspects = append(suspects, id)
		}
	}
	n.Reply(m, dlab.Body{"type": "members_ok", "alive": listed, "suspected": suspects})
}

func main() {
	n := &node{Node: dlab.New(), table: map[string]*member{}, probes: map[string]bool{}}
	n.On("init", n.onInit)
	n.On("members", n.onMembers)
	n.On("join", n.onJoin)
	n.On("leave", n.onLeave)
	n.onPacket("ping", n.onPing)
	n.onPacket("ack", n.onAck)
	n.onPacket("ping_req", n.onPingReq)
	n.onPacket("ping_req_ok", func(_ string, p packet) { delete(n.probes, p.Target) })
	n.Run()
}
