package main

import (
	"bytes"
	"io"
	"reflect"
	"sync"
	"time"
	"unsafe"

	"../wire"
	"github.com/hashicorp/go-msgpack/codec"
	"github.com/hashicorp/memberlist"
)

// member is one instance of the library. It cannot join again after it has left.
type member struct {
	*memberlist.Memberlist
	link *transport
}

func period() time.Duration { return time.Duration(wire.Config.PeriodMs) * time.Millisecond }

func newMember() *member {
	link := newTransport()
	c := memberlist.DefaultLANConfig()
	c.Name, c.Transport, c.LogOutput = wire.Me, link, io.Discard
	c.EnableCompression, c.DisableTcpPings = false, true
	c.ProbeInterval, c.ProbeTimeout = period(), period()/4
	c.GossipInterval, c.PushPullInterval = period(), 30*period()
	c.SuspicionMult, c.SuspicionMaxTimeoutMult = 8, 2
	c.RetransmitMult = 8 // with the default of 4 and 10 % loss, a refutation can miss a member
	list, err := memberlist.Create(c)
	wire.Must(err)
	return &member{list, link}
}

func (m *member) private(field string) reflect.Value {
	value := reflect.ValueOf(m.Memberlist).Elem().FieldByName(field)
	return reflect.NewAt(value.Type(), unsafe.Pointer(value.UnsafeAddr()))
}

// states reads the private table, because Members does not say who is suspected, or who has failed rather than left.
func (m *member) states() map[string]memberlist.NodeStateType {
	lock := m.private("nodeLock").Interface().(*sync.RWMutex)
	lock.RLock()
	defer lock.RUnlock()
	states := map[string]memberlist.NodeStateType{}
	for nodes, i := m.private("nodes").Elem(), 0; i < nodes.Len(); i++ {
		node := nodes.Index(i).Elem()
		states[node.FieldByName("Name").String()] = memberlist.NodeStateType(node.FieldByName("State").Int())
	}
	return states
}

// preload stands in for an initial list, which the library lacks. It delivers an "alive" message about each member,
// and then discards the gossip that these cause.
func (m *member) preload(names []string) {
	const aliveMsg = 4
	versions := []byte{memberlist.ProtocolVersionMin, memberlist.ProtocolVersionMax, m.ProtocolVersion(), 0, 0, 0}
	for _, name := range names {
		if name != wire.Me {
			packet := bytes.NewBuffer([]byte{aliveMsg})
			wire.Must(codec.NewEncoder(packet, &codec.MsgpackHandle{}).Encode(wire.Body{
				"Incarnation": 1, "Node": name, "Addr": []byte(address(name).IP), "Port": port, "Vsn": versions}))
			m.link.deliverPacket(name, packet.Bytes())
		}
	}
	for m.NumMembers() < len(names) {
		time.Sleep(100 * time.Microsecond)
	}
	m.private("broadcasts").Elem().Interface().(*memberlist.TransmitLimitedQueue).Reset()
}

func (m *member) join(name string) bool {
	_, err := m.Join([]string{address(name).String()})
	return err == nil
}
