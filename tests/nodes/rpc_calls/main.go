// A socket server whose first node calls the second through Go's own libraries. The argument chooses the protocol.
package main

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/rpc"
	"net/rpc/jsonrpc"
	"os"
	"strings"
	"time"
)

type Put struct{ Key string }
type Entry struct{ Command interface{} }
type Args struct {
	Term    int
	Entries []Entry
}
type Reply struct {
	Term    int
	Granted bool
}
type Raft struct{}

func (Raft) RequestVote(args Args, reply *Reply) error {
	*reply = Reply{args.Term, args.Term == 1}
	return nil
}

func (Raft) AppendEntries(args Args, reply *Reply) error {
	return errors.New("stale term")
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func callRaft(client *rpc.Client) {
	for term := 1; term <= 2; term++ {
		client.Call("Raft.RequestVote", Args{Term: term}, &Reply{})
		client.Call("Raft.AppendEntries", Args{term, []Entry{{7}, {Put{"x"}}}}, &Reply{})
	}
}

func callHTTP(url string) {
	io.ReadAll(must(http.Post(url+"/kv/x", "application/json", strings.NewReader(`{"value": 7}`))).Body)
	io.ReadAll(must(http.Head(url + "/kv/x")).Body)
	io.ReadAll(must(http.Post(url+"/kv/y", "text/plain", io.MultiReader(strings.NewReader("chunked")))).Body)
}

func call(protocol, peer string) {
	time.Sleep(time.Second)
	switch protocol {
	case "rpc":
		callRaft(must(rpc.Dial("tcp", peer)))
	case "rpc-http":
		callRaft(must(rpc.DialHTTP("tcp", peer)))
	case "jsonrpc":
		callRaft(must(jsonrpc.Dial("tcp", peer)))
	case "http":
		callHTTP("http://" + peer)
	}
	fmt.Println("all calls returned")
}

func main() {
	protocol := os.Args[1]
	gob.Register(Put{})
	rpc.Register(Raft{})
	rpc.HandleHTTP()
	http.HandleFunc("/kv/", func(w http.ResponseWriter, r *http.Request) {
		io.ReadAll(r.Body)
		io.WriteString(w, "stored")
	})
	listener := must(net.Listen("tcp", os.Getenv("DLAB_LISTEN")))
	if _, peer, _ := strings.Cut(os.Getenv("DLAB_PEERS"), "n2="); os.Getenv("DLAB_NODE") == "n1" {
		go call(protocol, peer)
	}
	for protocol == "jsonrpc" {
		go jsonrpc.ServeConn(must(listener.Accept()))
	}
	if protocol == "rpc" {
		rpc.Accept(listener)
	}
	http.Serve(listener, nil)
}
