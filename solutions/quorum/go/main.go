// quorum: a leaderless key-value store with siblings, hinted handoff, read repair and anti-entropy.
//
// Section numbers refer to DeCandia and others, "Dynamo: Amazon's Highly Available Key-value Store" (2007).
//
//   - Each key has one record (record.go). Every exchange between nodes merges records, so messages can be lost,
//     duplicated or reordered without harm.
//   - A record is saved in the handler that changes it (table.go). The SDK sends a handler's messages only after it
//     returns, so it is on disk before any acknowledgement.
//   - A get sends a digest, and only a replica that differs returns its record (coordinator.go).
//   - A write that some replica does not acknowledge in time goes to all fallback nodes, and each of them owes it to
//     all silent replicas (hints.go). Any one fallback node can then complete the handoff.
//   - The Merkle tree has no fixed depth. Two replicas descend until a range holds few keys (merkle.go).
package main

import (
	"encoding/json"
	"log"

	"dlab"
)

const (
	errUnavailable = 11
	errMalformed   = 12
	errUnknown     = 13
)

type node struct {
	*dlab.Node
	r, w      int
	replicas  []string // the first n nodes
	fallbacks []string // the others
}

func contains(ids []string, id string) bool {
	for _, candidate := range ids {
		if candidate == id {
			return true
		}
	}
	return false
}

func (n *node) otherReplicas() (others []string) {
	for _, id := range n.replicas {
		if id != n.ID {
			others = append(others, id)
		}
	}
	return others
}

// decode reads a request into body. It returns false if the request is malformed, and rejects it.
func (n *node) decode(m dlab.Message, fields string, body any) bool {
	return !n.RejectMalformed(m, fields) && m.Decode(body) == nil
}

// decodeFromPeer reads a message into body. It returns false unless the message is a node's and is well formed.
func (n *node) decodeFromPeer(m dlab.Message, body any) bool {
	return contains(n.IDs, m.Src) && m.Decode(body) == nil
}

// configure reads n, r and w. By default, all nodes are replicas, and both quorums are majorities.
func (n *node) configure() {
	config := struct{ N, R, W int }{N: len(n.IDs)}
	if len(n.Config) > 0 {
		if err := json.Unmarshal(n.Config, &config); err != nil {
			log.Fatalf("cannot read the config: %v", err)
		}
	}
	if config.N < 1 || config.N > len(n.IDs) {
		log.Fatalf("the config's n must be from 1 to %d", len(n.IDs))
	}
	n.replicas, n.fallbacks = n.IDs[:config.N], n.IDs[config.N:]
	if n.r = config.R; n.r == 0 {
		n.r = config.N/2 + 1
	}
	if n.w = config.W; n.w == 0 {
		n.w = config.N/2 + 1
	}
}

// serveLocalCopy answers `replica` requests.
func (n *node) serveLocalCopy(lookUp func(key string) record) {
	n.On("replica", func(m dlab.Message) {
		var body struct{ Key string }
		if n.decode(m, "key:text", &body) {
			n.Reply(m, dlab.Body{"type": "replica_ok", "values": lookUp(body.Key).values()})
		}
	})
}

func main() {
	n := &node{Node: dlab.New()}
	n.On("init", func(dlab.Message) {
		n.configure()
		if contains(n.fallbacks, n.ID) {
			startFallback(n)
		} else {
			startReplica(n)
		}
	})
	n.Run()
}
