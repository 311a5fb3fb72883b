package main

import (
	"fmt"
	"hash/fnv"
	"sort"

	"dlab"
)

const updatesPerPacket = 8

// packet is the body of every message between nodes.
type packet struct {
	Type     string            `json:"type"`
	Updates  map[string]status `json:"updates"`
	Checksum uint32            `json:"checksum,omitempty"` // ping: of the sender's table
	Target   string            `json:"target,omitempty"`   // ping_req and its reply: the member to probe
	For      string            `json:"for,omitempty"`      // a helper's ping and its ack: the member that asked
}

func (n *node) checksum() uint32 {
	hash := fnv.New32a()
	for _, id := range n.IDs {
		if m := n.table[id]; m != nil {
			fmt.Fprintln(hash, id, m.status)
		}
	}
	return hash.Sum32()
}

// send piggybacks the latest updates (section 4.1), and the entries of the sender and the receiver.
func (n *node) send(to string, p packet) {
	var recent []string
	for _, id := range n.IDs {
		if m := n.table[id]; m != nil && n.period < m.gossipUntil {
			recent = append(recent, id)
		}
	}
	if len(recent) > updatesPerPacket {
		n.shuffle(recent)
		sort.SliceStable(recent, func(i, j int) bool { return n.table[recent[i]].changed > n.table[recent[j]].changed })
		recent = recent[:updatesPerPacket]
	}
	n.sendEntries(to, p, append(recent, n.ID, to))
}

func (n *node) sendEntries(to string, p packet, ids []string) {
	p.Updates = map[string]status{}
	for _, id := range ids {
		if m := n.table[id]; m != nil {
			p.Updates[id] = m.status
		}
	}
	n.Send(to, p)
}

// onPacket sets the handler for a type of packet. It runs after the packet's updates have been applied.
func (n *node) onPacket(kind string, handler func(from string, p packet)) {
	n.On(kind, func(m dlab.Message) {
		var p packet
		if !contains(n.queue, m.Src) || n.RejectMalformed(m, "updates:{int}") || m.Decode(&p) != nil {
			return
		}
		for _, id := range n.IDs {
			if s, present := p.Updates[id]; present && s >= 0 {
				n.update(id, s)
			}
		}
		delete(n.probes, m.Src)
		n.moveToBack(m.Src)
		n.finishChange(p)
		handler(m.Src, p)
	})
}
