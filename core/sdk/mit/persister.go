package labrpc

import (
	"bytes"
	"encoding/binary"
	"io/ioutil"
	"os"
	"sync"
)

// Persister has the methods of every year's. One file holds the state's length, the state and the snapshot.
type Persister struct {
	mu              sync.Mutex
	state, snapshot []byte
}

const stateFile, lengthBytes = "state", 4

var statePath = os.Getenv("DLAB_DATA_DIR") + "/" + stateFile

func loadPersister() *Persister {
	data, err := ioutil.ReadFile(statePath)
	if os.IsNotExist(err) {
		return &Persister{}
	}
	must(err)
	end := lengthBytes + binary.BigEndian.Uint32(data)
	return &Persister{state: data[lengthBytes:end], snapshot: data[end:]}
}

func (p *Persister) read(part *[]byte) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]byte{}, *part...)
}

func (p *Persister) ReadRaftState() []byte { return p.read(&p.state) }
func (p *Persister) ReadSnapshot() []byte  { return p.read(&p.snapshot) }
func (p *Persister) RaftStateSize() int    { return len(p.ReadRaftState()) }
func (p *Persister) SnapshotSize() int     { return len(p.ReadSnapshot()) }

func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) { p.Save(state, snapshot) }

func (p *Persister) Save(state, snapshot []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.write(state, snapshot)
}

func (p *Persister) SaveRaftState(state []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.write(state, p.snapshot)
}

func (p *Persister) write(state, snapshot []byte) {
	if bytes.Equal(state, p.state) && bytes.Equal(snapshot, p.snapshot) {
		return
	}
	data := make([]byte, lengthBytes, lengthBytes+len(state)+len(snapshot))
	binary.BigEndian.PutUint32(data, uint32(len(state)))
	data = append(append(data, state...), snapshot...)
	p.state, p.snapshot = data[lengthBytes:][:len(state)], data[lengthBytes+len(state):]
	must(ioutil.WriteFile(statePath+".new", data, 0o644))
	must(os.Rename(statePath+".new", statePath))
	output.Lock()
	queueStack(currentStack(), stateFile)
	output.Unlock()
	reportSoon()
}
