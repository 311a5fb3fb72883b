// replication: a key-value store on a replicated log, in three modes.
//
//   - Every mode copies the log with the same streams (stream.go), and keeps its durable state in one file (log.go),
//     so a crash cannot leave it half updated. The SDK sends a handler's messages only after it returns, so the state
//     is on disk before another node depends on it.
//   - async (async.go): the leader acknowledges a write immediately. Session tokens follow Terry and others (1994).
//   - sync (sync.go): each entry carries the epoch in which it was written, as in Raft (Ongaro and Ousterhout, 2014),
//     so a follower discards only the entries that conflict. Reads do not go through the log.
//   - chain (chain.go): van Renesse and Schneider (2004). As in CRAQ (Terrace and Freedman, 2009), every node serves
//     the keys that have no write in flight.
package main

import (
	"encoding/json"
	"log"

	"dlab"
)

const (
	resendMs  = 100
	timeoutMs = 5000 // a client waits this long, so a request that is older can be forgotten

	errNotSupported = 10
	errUnavailable  = 11
	errMalformed    = 12
	errUnknown      = 13
	errOldEpoch     = 22
)

// request is a client's read, write or failover. Each uses only some of the fields.
type request struct {
	dlab.Message `json:"-"`
	Key, Value   int64
	Token        json.RawMessage
	Epoch        int64
	Chain        []string
}

// A mode serves the clients' requests, which are already validated, and the appends of other nodes.
type mode interface {
	read(request)
	write(request)
	failover(request)
	receive(dlab.Message, batch)
}

type node struct {
	*dlab.Node
	durable
	waiters []waiter
}

func contains(ids []string, id string) bool { return indexOf(ids, id) >= 0 }

func indexOf(ids []string, id string) int {
	for i := range ids {
		if ids[i] == id {
			return i
		}
	}
	return -1
}

func (n *node) peers() (peers []string) {
	for _, id := range n.IDs {
		if id != n.ID {
			peers = append(peers, id)
		}
	}
	return peers
}

// onRequest sets the handler for a client's request, which runs only if the fields are valid.
func (n *node) onRequest(kind, fields string, handler func(request)) {
	n.On(kind, func(m dlab.Message) {
		if r := (request{Message: m}); !n.RejectMalformed(m, fields) && m.Decode(&r) == nil {
			handler(r)
		}
	})
}

// decodeFromPeer reads a message into body. It returns false unless the message is a node's and is well formed.
func (n *node) decodeFromPeer(m dlab.Message, body any) bool {
	return contains(n.IDs, m.Src) && m.Decode(body) == nil
}

// replyValue answers a read from the first `length` entries of the log.
func (n *node) replyValue(r request, length int) {
	n.Reply(r.Message, dlab.Body{"type": "read_ok", "value": n.Entries[:length].value(r.Key)})
}

func (n *node) startMode() mode {
	config := struct{ Mode string }{"async"}
	if len(n.Config) > 0 {
		if err := json.Unmarshal(n.Config, &config); err != nil {
			log.Fatalf("cannot read the config: %v", err)
		}
	}
	switch config.Mode {
	case "async":
		return startAsync(n)
	case "sync":
		return startSync(n)
	case "chain":
		return startChain(n)
	}
	log.Fatalf("the config names an unknown mode: %q", config.Mode)
	return nil
}

func (n *node) onInit(dlab.Message) {
	n.load()
	mode := n.startMode()
	n.onRequest("read", "key:int", mode.read)
	n.onRequest("write", "key:int value:int", mode.write)
	n.onRequest("failover", "epoch:int chain?:[text]", mode.failover)
	n.On("append", func(m dlab.Message) {
		// A batch never starts beyond what we have acknowledged, unless a later epoch has shortened our log.
		var b batch
		if n.decodeFromPeer(m, &b) && b.Start >= 0 && (b.Start <= len(n.Entries) || b.Epoch < n.Epoch) {
			mode.receive(m, b)
		}
	})
}

func main() {
	n := &node{Node: dlab.New()}
	n.On("init", n.onInit)
	n.Run()
}
