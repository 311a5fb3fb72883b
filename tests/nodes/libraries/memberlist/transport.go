package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"time"

	"../wire"
	"github.com/hashicorp/memberlist"
)

const port = 7946

// The library needs IP addresses, so n3 is 127.0.0.3. No socket is opened.
func address(name string) *net.UDPAddr {
	number, _ := strconv.Atoi(name[1:])
	return &net.UDPAddr{IP: net.IP{127, 0, 0, byte(number)}, Port: port}
}

func nodeName(address string) string {
	return fmt.Sprint("n", netip.MustParseAddrPort(address).Addr().As4()[3])
}

// transport sends a datagram as a "udp" message, and an exchange over TCP as a "tcp" request with its reply.
type transport struct {
	packets chan *memberlist.Packet
	streams chan net.Conn
}

func newTransport() *transport {
	return &transport{make(chan *memberlist.Packet, 1024), make(chan net.Conn, 64)}
}

func (t *transport) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return address(wire.Me).IP, port, nil
}

func (t *transport) PacketCh() <-chan *memberlist.Packet { return t.packets }
func (t *transport) StreamCh() <-chan net.Conn           { return t.streams }
func (t *transport) Shutdown() error                     { return nil }

func (t *transport) WriteTo(data []byte, to string) (time.Time, error) {
	wire.Send(nodeName(to), wire.Body{"type": "udp", "data": data})
	return time.Now(), nil
}

func (t *transport) DialTimeout(to string, _ time.Duration) (net.Conn, error) {
	return &outgoing{stream{peer: nodeName(to)}}, nil
}

func (t *transport) deliverPacket(from string, data []byte) {
	t.packets <- &memberlist.Packet{Buf: data, From: address(from), Timestamp: time.Now()}
}

func (t *transport) deliver(m wire.Message) {
	var data []byte
	if json.Unmarshal(m.Body.Data, &data) != nil || len(data) == 0 {
		return
	}
	if m.Body.Type == "udp" {
		t.deliverPacket(m.Src, data)
	} else if m.Body.Type == "tcp" {
		t.streams <- &incoming{stream{peer: m.Src, in: bytes.NewReader(data)}, m}
	}
}

// stream has the methods of net.Conn that the library calls. Each side writes its whole message with one Write.
type stream struct {
	net.Conn
	peer string
	in   *bytes.Reader
}

func (s *stream) Read(data []byte) (int, error) { return s.in.Read(data) }
func (s *stream) Close() error                  { return nil }
func (s *stream) SetDeadline(time.Time) error   { return nil }
func (s *stream) RemoteAddr() net.Addr          { return address(s.peer) }

type outgoing struct{ stream }

func (s *outgoing) Write(data []byte) (int, error) {
	var reply []byte
	err := wire.Call(s.peer, wire.Body{"type": "tcp", "data": data}, 2*period(), &reply)
	s.in = bytes.NewReader(reply)
	return len(data), err
}

type incoming struct {
	stream
	request wire.Message
}

func (s *incoming) Write(data []byte) (int, error) {
	s.request.Reply(wire.Body{"type": "tcp_ok", "data": data})
	return len(data), nil
}
