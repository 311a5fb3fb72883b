// exactly-once: a counter on n1 that applies each add once, although the network loses and duplicates messages.
//
// A front end retries until n1 replies (at least once), and n1 deduplicates requests by their idempotency keys (at
// most once).
//
// - A key is <front>-<life>-<number>: the front end's name, its incarnation number and a sequence number. Every
//   retry uses the same key. The incarnation number increases at each start, so keys are not reused after a crash.
// - n1 saves the counter and the keys in one file before it replies, so a crash keeps both changes or neither.
// - Retries back off exponentially from 200 ms to 2 s. Half of each delay is random (jitter), so that front ends do
//   not retry together.
// - A front end gives up after 18 s, and a message is in flight for at most 3 s. So a key can expire after 25 s.
// - A copy can wait longer than that while n1 is paused, so n1 ignores a request after its expiry time.
package main

import (
	"encoding/json"
	"fmt"
	"sort"

	"dlab"
)

const (
	server         = "n1"
	firstPauseMs   = 200
	longestPauseMs = 2000
	tryMs          = 18000
	flightMs       = 3000
	keepMs         = 25000
)

// counter is what n1 keeps, in memory and in its file.
type counter struct {
	Value int64            `json:"value"`
	Seen  map[string]int64 `json:"seen"` // key -> when it was applied
}

type node struct {
	*dlab.Node
	counter counter
	life    int
	number  int
}

type apply struct {
	Type    string `json:"type"`
	Key     string `json:"key"`
	Delta   *int64 `json:"delta"`
	Expires int64  `json:"expires"`
}

func main() {
	n := &node{Node: dlab.New(), counter: counter{Seen: map[string]int64{}}}
	n.On("init", n.init)
	n.On("add", n.add)
	n.On("read", n.read)
	n.On("apply", n.apply)
	n.On("get", func(m dlab.Message) { n.Reply(m, dlab.Body{"type": "get_ok", "value": n.counter.Value}) })
	n.Run()
}

func (n *node) init(m dlab.Message) {
	n.Load("life", &n.life)
	n.life++
	n.Save("life", n.life)
	n.Load("counter", &n.counter)
	var kept []dlab.Cell
	for key := range n.counter.Seen {
		kept = append(kept, dlab.Cell{At: key, Text: "saved", Settled: true})
	}
	sort.Slice(kept, func(i, j int) bool { return kept[i].At.(string) < kept[j].At.(string) })
	n.ShowAll("request", kept)
}

// In the picture of the cluster each add has a column: who asks has a cell in it, and so has n1.
func (n *node) show(request interface{}, text string, settled bool) {
	if add, ok := request.(apply); ok {
		n.Show("request", dlab.Cell{At: add.Key, Text: text, Settled: settled})
	}
}

// --- a front ---

func (n *node) add(m dlab.Message) {
	var body struct{ Delta *int64 }
	if m.Decode(&body) != nil || body.Delta == nil {
		n.ReplyError(m, 12, "delta must be an integer")
		return
	}
	n.number++
	request := apply{Type: "apply", Key: fmt.Sprintf("%s-%d-%d", n.ID, n.life, n.number), Delta: body.Delta}
	request.Expires = n.Wall() + tryMs + flightMs
	if n.ID == server {
		n.count(request)
		n.Reply(m, dlab.Body{"type": "add_ok"})
		return
	}
	n.ask(request, m, func(answer dlab.Message) dlab.Body { return dlab.Body{"type": "add_ok"} })
}

func (n *node) read(m dlab.Message) {
	if n.ID == server {
		n.Reply(m, dlab.Body{"type": "read_ok", "value": n.counter.Value})
		return
	}
	n.ask(dlab.Body{"type": "get"}, m, func(answer dlab.Message) dlab.Body {
		var body struct{ Value json.RawMessage }
		answer.Decode(&body)
		return dlab.Body{"type": "read_ok", "value": body.Value}
	})
}

// Sends a request to n1 until it answers, then replies to the client.
func (n *node) ask(request interface{}, m dlab.Message, reply func(answer dlab.Message) dlab.Body) {
	stop := n.Now() + tryMs
	var attempt func(pause, tries int)
	attempt = func(pause, tries int) {
		n.show(request, fmt.Sprintf("try %d", tries), false)
		n.RPC(server, request, func(answer dlab.Message) {
			if answer.Type != "error" {
				n.show(request, "done", true)
				n.Reply(m, reply(answer))
			} else if n.Now() >= stop {
				n.ReplyError(m, 0, "no reply from "+server) // it may have happened: an indefinite error
			} else if pause*2 < longestPauseMs {
				attempt(pause*2, tries+1)
			} else {
				attempt(longestPauseMs, tries+1)
			}
		}, int64(pause/2+n.Random(pause/2)))
	}
	attempt(firstPauseMs, 1)
}

// --- n1 ---

func (n *node) apply(m dlab.Message) {
	var request apply
	if m.Decode(&request) != nil || request.Key == "" || request.Delta == nil {
		n.ReplyError(m, 12, "apply needs a key and a delta")
		return
	}
	if n.Wall() > request.Expires {
		return // its key may have expired, and its front end has given up
	}
	if _, done := n.counter.Seen[request.Key]; !done {
		n.count(request)
	}
	n.Reply(m, dlab.Body{"type": "apply_ok"})
}

func (n *node) count(request apply) {
	for key, since := range n.counter.Seen {
		if since < n.Now()-keepMs {
			delete(n.counter.Seen, key)
		}
	}
	n.counter.Value += *request.Delta
	n.counter.Seen[request.Key] = n.Now()
	n.Save("counter", n.counter)
	n.show(request, fmt.Sprintf("%+d = %d", *request.Delta, n.counter.Value), true)
	n.State(dlab.Body{"value": n.counter.Value, "table": len(n.counter.Seen)})
}
