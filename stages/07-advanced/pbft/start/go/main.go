// pbft: Byzantine fault tolerance.
//
// Every replica runs this program. A client sends each request to all replicas with the same
// msg_id, and waits for matching replies from two of the four. n1 is the first primary, so it
// assigns the sequence numbers.
//
// `dlab guide pbft` has the lesson, and `dlab guide sdk` the SDK's functions.
package main

import (
	"crypto/hmac"
	"crypto/sha256"
	"dlab"
	"encoding/json"
	"fmt"
)

// Builds a message with this replica's signature. Step 2 of part 1 needs it.
func signed(n *dlab.Node, kind string, view, number int64,
	digest string) dlab.Body {
	var config struct{ Keys map[string]string }
	json.Unmarshal(n.Config, &config)
	key, found := config.Keys[n.ID]
	if !found {
		key = n.ID
	}
	mac := hmac.New(sha256.New, []byte(key))
	fmt.Fprintf(mac, "%s %d %d %s", kind, view, number, digest)
	return dlab.Body{"type": kind, "view": view, "number": number,
		"digest": digest, "sig": fmt.Sprintf("%x", mac.Sum(nil))[:32]}
}

func main() {
	n := dlab.New()

	// Adds to the sum, and returns the request's sequence number and the new sum.
	n.On("add", func(m dlab.Message) {
		if n.RejectMalformed(m, "amount:int") {
			return
		}
		var body struct {
			Amount int64 `json:"amount"`
		}
		m.Decode(&body)
		// Your code goes here. Keep the message, and reply only after the replicas have
		// agreed on its sequence number.
		n.Reply(m, dlab.Body{"type": "add_ok", "number": 0, "sum": 0})
	})

	// Returns the request's sequence number and the current sum.
	n.On("read", func(m dlab.Message) {
		// Your code goes here. Reads need a sequence number too.
		n.Reply(m, dlab.Body{"type": "read_ok", "number": 0, "sum": 0})
	})

	n.Run()
}
