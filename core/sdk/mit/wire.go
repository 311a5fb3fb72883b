// Package labrpc replaces the package of that name in MIT 6.5840, and runs a student's Raft as a dlab node.
//
// It compiles as part of the student's module, so it uses only the language of Go 1.15.
// This file has dlab's protocol. calls.go, rpc.go, persister.go and service.go stand in for the course's network,
// persister and tester. names.go, fields.go and reports.go tell the grader what the RPCs and the public interface show.
// watchdog.go and encoding_checks.go warn of mistakes that the trace would not show.
package labrpc

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"sync"
	"syscall"
)

type object = map[string]interface{}

type message struct {
	Src  string
	Body map[string]json.RawMessage
}

// Leaves `into` alone if the field is missing or has another type.
func (m *message) get(key string, into interface{}) bool {
	return m.Body[key] != nil && json.Unmarshal(m.Body[key], into) == nil
}

func (m *message) kind() (kind string) {
	m.get("type", &kind)
	return kind
}

type callers [16]uintptr

var (
	self  = os.Getenv("DLAB_NODE")
	nodes []string

	output struct {
		sync.Mutex
		file    *os.File
		pending []byte
		stacks  map[callers][]byte
	}
	wantsStacks = os.Getenv("DLAB_STACKS") != ""
)

// This runs before the student's package can print.
func init() {
	output.file, os.Stdout = os.Stdout, os.Stderr
	output.pending = make([]byte, 0, 1<<16)
	output.stacks = map[callers][]byte{}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

var warned sync.Map

// A verdict shows such a line. Each kind is printed once.
func warn(format string, values ...interface{}) {
	if _, isRepeated := warned.LoadOrStore(format, true); !isRepeated {
		fmt.Fprintf(os.Stderr, "dlab: warning: "+format+"\n", values...)
	}
}

func encodeLine(dest string, body object) []byte {
	line, err := json.Marshal(object{"src": self, "dest": dest, "body": body})
	must(err)
	return append(line, '\n')
}

func currentStack() (stack callers) {
	runtime.Callers(2, stack[:])
	return stack
}

// Virtual time repeats a run only if it allocates as before, so the line is built even when dlab does not ask for it.
// The caller holds the lock.
func queueStack(stack callers, savedFile string) {
	if output.stacks[stack] == nil {
		text, frames := "", runtime.CallersFrames(stack[:])
		for frame, _ := frames.Next(); frame.PC != 0; frame, _ = frames.Next() {
			text += fmt.Sprintf("%s()\n\t%s:%d\n", frame.Function, frame.File, frame.Line)
		}
		body := object{"type": "stack", "text": text}
		if savedFile != "" {
			body["saved"] = savedFile
		}
		output.stacks[stack] = encodeLine("dlab", body)
	}
	if wantsStacks {
		output.pending = append(output.pending, output.stacks[stack]...)
	}
}

func send(dest string, body object, stack callers) {
	line := encodeLine(dest, body)
	output.Lock()
	defer output.Unlock()
	if dest != "dlab" {
		queueStack(stack, "")
	}
	output.pending = append(output.pending, line...)
	output.file.Write(output.pending)
	output.pending = output.pending[:0]
}

func (m *message) reply(body object, stack callers) {
	body["in_reply_to"] = m.Body["msg_id"]
	send(m.Src, body, stack)
}

// A blocking read would keep Go's runtime polling, which is slow in virtual time.
func readMessages(handle func(*message)) {
	must(syscall.SetNonblock(0, true))
	lines := bufio.NewScanner(os.NewFile(0, "stdin"))
	for lines.Buffer(make([]byte, 1<<17), 1<<20); lines.Scan(); {
		if m := new(message); json.Unmarshal(lines.Bytes(), m) == nil {
			handle(m)
		}
	}
}

func nodeIndex(name string) int {
	for i, node := range nodes {
		if node == name {
			return i
		}
	}
	return -1
}
