// cap: two replicated registers. One stays consistent during a network partition, and the other stays available.
//
//   - The CP register (cp.go) follows Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems"
//     (1995), with a query round and a store round. A read skips the store round if its majority already agrees.
//   - The AP register (ap.go) lets the last write win. A node sends its copy to each peer until that peer has it, so
//     an idle cluster sends nothing.
//   - Nodes never crash in this lab, so nothing is saved.
package main

import "dlab"

const (
	resendMs = 100

	errTimeout     = 0
	errUnavailable = 11
)

// version is a register's value with the timestamp of its write. The zero version is the initial 0.
type version struct {
	Time    int64  `json:"time"`    // the wall clock; always 0 in the CP register
	Counter int64  `json:"counter"` // orders writes with the same time
	Writer  string `json:"writer"`
	Value   int64  `json:"value"`
}

// versionFields validates a message that embeds a version.
const versionFields = "time:int counter:int writer:text value:int"

func (v version) newerThan(w version) bool {
	if v.Time != w.Time {
		return v.Time > w.Time
	}
	if v.Counter != w.Counter {
		return v.Counter > w.Counter
	}
	return v.Writer > w.Writer
}

// merge keeps the newer of the two versions.
func (v *version) merge(w version) {
	if w.newerThan(*v) {
		*v = w
	}
}

type node struct {
	*dlab.Node
	peers []string // all other nodes
}

// decode reads a message into body. It returns false if the message is malformed, and rejects it.
func (n *node) decode(m dlab.Message, fields string, body any) bool {
	return !n.RejectMalformed(m, fields) && m.Decode(body) == nil
}

// decodeFromPeer is decode for the messages that only another node may send.
func (n *node) decodeFromPeer(m dlab.Message, fields string, body any) bool {
	for _, peer := range n.peers {
		if peer == m.Src {
			return n.decode(m, fields, body)
		}
	}
	return false
}

func main() {
	n := &node{Node: dlab.New()}
	n.On("init", func(dlab.Message) {
		for _, id := range n.IDs {
			if id != n.ID {
				n.peers = append(n.peers, id)
			}
		}
	})
	serveCP(n)
	serveAP(n)
	n.Run()
}
