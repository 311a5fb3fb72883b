// HashiCorp's Raft library as a node of the raft lab. It has goroutines and its own clock, so it runs in virtual time.
// This file starts the library and serves the clients.
package main

import (
	"io"
	"sync"
	"time"

	"../wire"
	"github.com/hashicorp/raft"
)

const electionTimeout = 400 * time.Millisecond // the library sends a heartbeat every 10 to 20 % of it

var (
	node     *raft.Raft
	disk     *store
	changing sync.Mutex
)

func propose(m wire.Message) {
	command, isText := m.Body.Command.(string)
	if !isText {
		m.Fail(wire.Malformed)
	} else if future := node.Apply([]byte(command), 0); succeeds(m, future) {
		m.Reply(wire.Body{"type": "propose_ok", "index": future.Index(), "digest": future.Response()})
	}
}

// The library queues a change that may not start yet. The lesson demands an error, which a short timeout produces.
func reconfigure(m wire.Message) {
	const timeout = time.Millisecond
	name := m.Body.Add + m.Body.Remove
	if !wire.IsNode(name) {
		m.Fail(wire.Malformed)
		return
	}
	if !changing.TryLock() {
		m.Fail(wire.Unavailable)
		return
	}
	defer changing.Unlock()
	var future raft.Future
	if m.Body.Add != "" {
		future = node.AddVoter(raft.ServerID(name), raft.ServerAddress(name), 0, timeout)
	} else {
		future = node.RemoveServer(raft.ServerID(name), 0, timeout)
	}
	if succeeds(m, future) {
		m.Reply(wire.Body{"type": "reconfigure_ok", "members": memberNames(node.GetConfiguration().Configuration())})
	}
}

// succeeds waits for the future, and replies if it fails.
func succeeds(m wire.Message, future raft.Future) bool {
	err := future.Error()
	if err == raft.ErrNotLeader || err == raft.ErrEnqueueTimeout {
		m.Fail(wire.Unavailable)
	} else if err != nil {
		m.Fail(wire.Indefinite)
	}
	return err == nil
}

func memberNames(configuration raft.Configuration) (names []string) {
	for _, server := range configuration.Servers {
		names = append(names, string(server.ID))
	}
	return names
}

func initialConfiguration() (configuration raft.Configuration) {
	for _, name := range wire.Config.Members {
		server := raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)}
		configuration.Servers = append(configuration.Servers, server)
	}
	return configuration
}

func settings() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(wire.Me)
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = electionTimeout, electionTimeout, electionTimeout
	c.CommitTimeout = 100 * time.Millisecond
	c.TrailingLogs = 10
	c.ShutdownOnRemove = false
	c.LogLevel, c.LogOutput = "ERROR", io.Discard
	return c
}

func start() {
	disk = loadStore()
	snapshots, err := raft.NewFileSnapshotStore(wire.Path(""), 1, io.Discard)
	wire.Must(err)
	discardLogOfInterruptedInstallation(snapshots)
	if wire.Contains(wire.Config.Members, wire.Me) {
		err = raft.BootstrapCluster(settings(), disk, disk, snapshots, transport{}, initialConfiguration())
		if err != raft.ErrCantBootstrap { // which means that the node has restarted
			wire.Must(err)
		}
	}
	node, err = raft.NewRaft(settings(), &machine{}, disk, disk, snapshots, transport{})
	wire.Must(err)
	node.RegisterObserver(raft.NewObserver(nil, false, observeRole))
	reportState()
	go servePeers()
}

func handle(m wire.Message) {
	switch {
	case wire.IsNode(m.Src):
		fromPeers <- m
	case m.Body.Type == "propose":
		go propose(m)
	case m.Body.Type == "reconfigure":
		go reconfigure(m)
	default:
		m.Fail(wire.NotSupported)
	}
}

func main() { wire.Run(start, handle) }
