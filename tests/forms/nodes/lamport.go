// The lamport lab without the SDK. One struct without omitempty serves for all messages, so each has every field.
package main

import (
	"bufio"
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"sort"
	"strconv"
)

type Event struct {
	Time int64  `json:"time"`
	Node string `json:"node"`
}

type Body struct {
	Type      string   `json:"type"`
	MsgID     int64    `json:"msg_id"`
	InReplyTo int64    `json:"in_reply_to"`
	NodeID    string   `json:"node_id"`
	NodeIDs   []string `json:"node_ids"`
	Time      int64    `json:"time"`
	To        string   `json:"to"`
	Events    []Event  `json:"events"`
	Asked     int64    `json:"asked"`
	Code      int      `json:"code"`
	Text      string   `json:"text"`
}

type Message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

const noTime = math.MinInt64

var (
	out       = bufio.NewWriter(os.Stdout)
	clockFile = filepath.Join(os.Getenv("DLAB_DATA_DIR"), "clock")
	me        string
	peers     []string
	clock     int64
	requests  = map[string]int64{} // the timestamp of each node's request for the lock
	latest    = map[string]int64{} // of each node's last message
	waiting   *Message
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func send(dest string, body Body) {
	must(json.NewEncoder(out).Encode(Message{me, dest, body}))
}

func reply(request Message, body Body) {
	if body.Type == "" {
		body.Type = request.Body.Type + "_ok"
	}
	body.InReplyTo = request.Body.MsgID
	if body.InReplyTo != 0 {
		send(request.Src, body)
	}
}

// tick records an event that comes after the given time.
func tick(after int64) int64 {
	if after > clock {
		clock = after
	}
	clock++
	must(os.WriteFile(clockFile+".new", []byte(strconv.FormatInt(clock, 10)), 0o644))
	must(os.Rename(clockFile+".new", clockFile))
	return clock
}

func broadcast(kind string) int64 {
	time := tick(0)
	for _, peer := range peers {
		send(peer, Body{Type: kind, Time: time})
	}
	return time
}

func before(a, b Event) bool {
	return a.Time < b.Time || a.Time == b.Time && a.Node < b.Node
}

func grantLock() {
	mine := Event{requests[me], me}
	for _, peer := range peers {
		time, wants := requests[peer]
		if latest[peer] <= mine.Time || wants && before(Event{time, peer}, mine) {
			return
		}
	}
	reply(*waiting, Body{Asked: mine.Time})
	waiting = nil
}

func fromPeer(msg Message) {
	tick(msg.Body.Time)
	latest[msg.Src] = msg.Body.Time
	switch msg.Body.Type {
	case "request":
		requests[msg.Src] = msg.Body.Time
		send(msg.Src, Body{Type: "ack", Time: tick(0)})
	case "release":
		delete(requests, msg.Src)
	}
}

func start(body Body) {
	me = body.NodeID
	for _, id := range body.NodeIDs {
		if id != me {
			peers = append(peers, id)
		}
	}
	if saved, err := os.ReadFile(clockFile); err == nil {
		clock, _ = strconv.ParseInt(string(saved), 10, 64)
	}
}

func isComplete(body Body) bool {
	switch body.Type {
	case "receive", "note", "request", "ack", "release":
		return body.Time != noTime
	case "send":
		return body.To != ""
	case "order":
		return body.Events != nil
	}
	return true
}

func handle(msg Message) {
	body := msg.Body
	switch body.Type {
	case "init":
		if me == "" {
			start(body)
		}
		reply(msg, Body{})
	case "event":
		reply(msg, Body{Time: tick(0)})
	case "receive":
		reply(msg, Body{Time: tick(body.Time)})
	case "send":
		send(body.To, Body{Type: "note", Time: tick(0)})
		reply(msg, Body{})
	case "order":
		sort.Slice(body.Events, func(i, j int) bool { return before(body.Events[i], body.Events[j]) })
		reply(msg, Body{Events: body.Events})
	case "lock":
		requests[me], waiting = broadcast("request"), &msg
	case "unlock":
		delete(requests, me)
		broadcast("release")
		reply(msg, Body{})
	case "note", "request", "ack", "release":
		fromPeer(msg)
	default:
		reply(msg, Body{Type: "error", Code: 10, Text: "unknown type <" + body.Type + ">"})
	}
	if waiting != nil {
		grantLock()
	}
}

func main() {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		msg := Message{Body: Body{Time: noTime}}
		if err := json.Unmarshal(lines.Bytes(), &msg); err != nil || !isComplete(msg.Body) {
			reply(msg, Body{Type: "error", Code: 12, Text: "malformed request"})
		} else {
			handle(msg)
		}
		if os.Getenv("DLAB_LOCKSTEP") != "" {
			send("dlab", Body{Type: "done"})
		}
		must(out.Flush())
	}
}
