// mapreduce: a distributed job that gives the same result as a sequential one.
//
// It follows Jeffrey Dean and Sanjay Ghemawat, MapReduce: Simplified Data Processing on Large Clusters (2004). n1 is
// the coordinator (coordinator.go), and the other nodes are workers (worker.go). The map and reduce functions are in
// programs.go.
package main

import (
	"fmt"

	"dlab"
)

const (
	limitMs    = 1000 // so long a task may take; after a third of it somebody else may do it, too
	fetchPages = 16   // so many at once: a message has a limit
)

// task is what n1 gives to a worker: a page to map, or a share of the words to reduce.
type task struct {
	Type    string           `json:"type"` // "map" or "reduce"
	Job     int              `json:"job"`
	Program string           `json:"program"`
	Number  int              `json:"number"`
	Shares  int              `json:"shares"`
	Limit   int64            `json:"limit"`           // ms
	Where   map[string][]int `json:"where,omitempty"` // reduce: a worker, and the pages that it has
}

// show is for people who look on. n1 shows who has a task, and a worker what it has mapped: until it dies. Only a reduce
// task is ever settled, since a map task may run again.
func show(n *dlab.Node, worker string, job int, kind string, number int, done bool) {
	n.Show(fmt.Sprintf("job %d, %s", job, kind),
		dlab.Cell{At: number, Text: worker, Tone: worker, Settled: done && kind != "map"})
}

func main() {
	n := dlab.New()
	c := &coordinator{Node: n, busy: map[string]bool{}}
	w := &worker{Node: n}
	n.On("init", func(dlab.Message) { c.workers = append(c.workers, n.IDs[1:]...) })
	for program := range programs {
		n.On(program, c.onJob)
	}
	n.On("map", w.onMap)
	n.On("reduce", w.onReduce)
	n.On("fetch", w.onFetch)
	n.Run()
}
