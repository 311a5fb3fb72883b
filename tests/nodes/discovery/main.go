// See discover.py.
package main

import (
	"fmt"
	"net"
	"os"
	"time"
)

const port = 9999

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	me, group := must(os.Hostname()), net.IPv4(239, 1, 2, 3)
	fmt.Println("host", me, must(net.LookupHost(me))[0], "n1", must(net.LookupHost("n1"))[0])
	eth0 := must(net.InterfaceByName("eth0"))
	if eth0.Flags&net.FlagBroadcast == 0 || eth0.Flags&net.FlagMulticast == 0 {
		panic(eth0.Flags)
	}
	subnet := must(eth0.Addrs())[0].(*net.IPNet).IP.To4()
	subnet[3] = 255
	in := must(net.ListenMulticastUDP("udp4", eth0, &net.UDPAddr{IP: group, Port: port}))
	out := must(net.ListenUDP("udp", nil))
	defer must(net.Listen("tcp", os.Getenv("DLAB_LISTEN"))).Close()
	go func() {
		for range time.Tick(500 * time.Millisecond) {
			for way, ip := range map[string]net.IP{"all": net.IPv4bcast, "subnet": subnet, "group": group} {
				must(out.WriteToUDP([]byte(way+" "+me), &net.UDPAddr{IP: ip, Port: port}))
			}
		}
	}()
	for text := make([]byte, 99); ; {
		n, sender, _ := in.ReadFromUDP(text)
		fmt.Println(me, "heard", string(text[:n]), "from", sender.IP)
	}
}
