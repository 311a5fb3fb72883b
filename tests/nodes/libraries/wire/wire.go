// Package wire is what the Go adapters share: dlab's settings, files and JSON lines, and a blocking RPC.
// The SDK does not fit, because it runs one handler at a time and these libraries have their own goroutines.
package wire

import (
	"bufio"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"sync"
	"time"
)

type Body = map[string]any

// The protocol's error codes.
const (
	NotSupported = 10
	Unavailable  = 11
	Malformed    = 12
	Indefinite   = 13
)

// Message has the fields of every request that an adapter serves. Data is the library's own payload.
type Message struct {
	Src  string
	Body struct {
		Type            string
		ID              *int64   `json:"msg_id"`
		InReplyTo       *int64   `json:"in_reply_to"`
		Node            string   `json:"node_id"`
		Nodes           []string `json:"node_ids"`
		Command         any
		Add, Remove, To string
		Term            uint64
		LastLogIndex    uint64 `json:"last_log_index"`
		LastLogTerm     uint64 `json:"last_log_term"`
		Data            json.RawMessage
	}
}

var LessonNames = flag.Bool("names", false, "use the lesson's message names and fields")

// Init sets these.
var (
	Me     string
	Nodes  []string
	Config struct {
		Members         []string
		SnapshotEntries uint64 `json:"snapshot_entries"`
		PeriodMs        int    `json:"period_ms"`
	}
)

var (
	stdout    sync.Mutex
	callsLock sync.Mutex
	calls     = map[int64]chan json.RawMessage{}
	lastID    = time.Now().UnixMicro() % 1e9 // replies to an earlier incarnation may still arrive
)

func Init(me string, nodes []string) {
	Me, Nodes = me, nodes
	if config := os.Getenv("DLAB_CONFIG"); config != "" {
		Must(json.Unmarshal([]byte(config), &Config))
	}
	if Config.Members == nil {
		Config.Members = nodes
	}
}

// Run calls start for init, and then handle for each message that is not a reply. Neither may wait for a message.
func Run(start func(), handle func(Message)) {
	flag.Parse()
	in := bufio.NewScanner(os.Stdin)
	in.Buffer(nil, 1<<21)
	for in.Scan() {
		var m Message
		json.Unmarshal(in.Bytes(), &m) // a mistyped field stays empty
		switch {
		case Me == "":
			Init(m.Body.Node, m.Body.Nodes)
			start()
			m.Reply(Body{"type": "init_ok"})
		case m.Body.InReplyTo == nil:
			handle(m)
		case IsNode(m.Src):
			if reply := endCall(*m.Body.InReplyTo); reply != nil {
				reply <- m.Body.Data
			}
		}
	}
}

func Send(to string, body Body) {
	line := append(JSON(Body{"src": Me, "dest": to, "body": body}), '\n')
	stdout.Lock()
	defer stdout.Unlock()
	os.Stdout.Write(line)
}

func (m Message) Reply(body Body) {
	if m.Body.ID != nil {
		body["in_reply_to"] = *m.Body.ID
		Send(m.Src, body)
	}
}

func (m Message) Fail(code int) { m.Reply(Body{"type": "error", "code": code}) }

// Call sends a request, and decodes the reply's "data" into result.
func Call(to string, body Body, timeout time.Duration, result any) error {
	reply := make(chan json.RawMessage, 1)
	id := beginCall(reply)
	defer endCall(id)
	body["msg_id"] = id
	Send(to, body)
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case data := <-reply:
		return json.Unmarshal(data, result)
	case <-timer.C:
		return os.ErrDeadlineExceeded
	}
}

func beginCall(reply chan json.RawMessage) int64 {
	callsLock.Lock()
	defer callsLock.Unlock()
	lastID++
	calls[lastID] = reply
	return lastID
}

// endCall returns nil if the call has ended before.
func endCall(id int64) chan json.RawMessage {
	callsLock.Lock()
	defer callsLock.Unlock()
	reply := calls[id]
	delete(calls, id)
	return reply
}

func Path(name string) string { return filepath.Join(os.Getenv("DLAB_DATA_DIR"), name) }

// Save replaces a file atomically.
func Save(name string, data []byte) {
	Must(os.WriteFile(Path(name+".tmp"), data, 0o644))
	Must(os.Rename(Path(name+".tmp"), Path(name)))
}

// Load returns nil if the file has never been saved.
func Load(name string) []byte {
	data, err := os.ReadFile(Path(name))
	if !os.IsNotExist(err) {
		Must(err)
	}
	return data
}

// Digest applies a command to the state machine of the raft lab.
func Digest(digest int64, command []byte) int64 {
	for _, c := range command {
		digest = (digest*31 + int64(c)) % 1000000007
	}
	return digest
}

func IsNode(name string) bool { return Contains(Nodes, name) }

func Contains(names []string, name string) bool {
	for _, other := range names {
		if other == name {
			return true
		}
	}
	return false
}

func JSON(value any) []byte {
	text, err := json.Marshal(value)
	Must(err)
	return text
}

func Must(err error) {
	if err != nil {
		panic(err)
	}
}
