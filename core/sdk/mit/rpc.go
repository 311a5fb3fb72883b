package labrpc

import (
	"bytes"
	"compress/flate"
	"encoding/gob"
	"io"
	"reflect"
	"sync"
)

const compressFrom = 2000 // bytes

type handler struct {
	method reflect.Method
	rank   int // messageKind
}

var (
	handlers = map[string]handler{} // by kind; constant once the student's code runs
	kinds    = map[string]string{}  // by the name of the method

	compressor struct {
		sync.Mutex
		writer *flate.Writer
	}
)

func findHandlers(raftType reflect.Type) {
	for i := 0; i < raftType.NumMethod(); i++ {
		method := raftType.Method(i)
		if t := method.Type; t.NumIn() == 3 && t.NumOut() == 0 && t.In(2).Kind() == reflect.Ptr {
			kind, rank := messageKind(method)
			handlers[method.Name], kinds[method.Name] = handler{method, rank}, method.Name
			if other, isTaken := handlers[kind]; !isTaken || rank < other.rank {
				handlers[kind] = handler{method, rank}
			}
		}
	}
	for _, rpc := range rpcKinds {
		if h, exists := handlers[rpc.kind]; exists {
			kinds[h.method.Name] = rpc.kind
		}
	}
	if _, exists := handlers["pre_vote"]; !exists {
		handlers["pre_vote"] = handlers["request_vote"] // for requests with a flag (isPreVote)
	}
}

func newArgs(h handler) reflect.Value {
	t := h.method.Type.In(1)
	if t.Kind() == reflect.Ptr {
		t = t.Elem()
	}
	return reflect.New(t)
}

func encode(kind string, value interface{}) object {
	checkCapitals(reflect.ValueOf(value))
	body, isComplete := describe(kind, value)
	if !isComplete {
		body["wire_gob"] = pack(value)
	}
	return body
}

// Also notes the sender's term.
func decode(m *message, into interface{}) object {
	kind, packed := m.kind(), []byte(nil)
	if m.get("wire_gob", &packed) {
		unpack(packed, into)
	} else {
		restore(kind, m.Body, into)
	}
	body, _ := describe(kind, into)
	noteTerm(body)
	return body
}

// Other values travel as gob, as in the course. Compression keeps a whole log within dlab's limit on a message.
// The first byte says whether it was used.
func pack(value interface{}) []byte {
	plain := bytes.NewBufferString("p")
	must(gob.NewEncoder(plain).Encode(value))
	if plain.Len() < compressFrom {
		return plain.Bytes()
	}
	compressor.Lock()
	defer compressor.Unlock()
	if compressor.writer == nil {
		compressor.writer, _ = flate.NewWriter(nil, flate.BestSpeed)
	}
	small := bytes.NewBufferString("z")
	compressor.writer.Reset(small)
	compressor.writer.Write(plain.Bytes()[1:])
	must(compressor.writer.Close())
	return small.Bytes()
}

func unpack(data []byte, into interface{}) {
	var reader io.Reader = bytes.NewReader(data[1:])
	if data[0] == 'z' {
		reader = flate.NewReader(reader)
	}
	must(gob.NewDecoder(reader).Decode(into))
}

func (h handler) serve(m *message) {
	args, reply := reflect.New(h.method.Type.In(1)), reflect.New(h.method.Type.In(2).Elem())
	if args.Elem().Kind() == reflect.Ptr {
		args.Elem().Set(newArgs(h))
	}
	request := decode(m, args.Interface())
	watch(h.method.Name, func() { h.method.Func.Call([]reflect.Value{reflect.ValueOf(raft), args.Elem(), reply}) })
	body := encode(m.kind()+"_ok", reply.Interface())
	if reportReply(m.Src, request, body) {
		m.reply(body, callers{h.method.Func.Pointer() + 1}) // the handler's first line
	}
}
