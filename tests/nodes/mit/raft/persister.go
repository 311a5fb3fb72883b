package raft

// Persister has the place of the course's, which dlab must replace: this one saves nothing.
type Persister struct{}

func (*Persister) Save(_, _ []byte)      {}
func (*Persister) ReadRaftState() []byte { return nil }
func (*Persister) ReadSnapshot() []byte  { return nil }
