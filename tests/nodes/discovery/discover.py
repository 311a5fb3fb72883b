"""Finds its peers in three ways: by broadcast, by a broadcast to its subnet, and by multicast. It prints who it is, and
then each announcement that it hears. The programs beside it do the same with their own language's libraries."""
import fcntl
import os
import socket
import threading
import time

SIOCGIFBRDADDR, GROUP, PORT = 0x8919, "239.1.2.3", 9999

me = socket.gethostname()
print("host", me, socket.gethostbyname(me), "n1", socket.gethostbyname("n1"))
assert (os.environ["DLAB_HOST"], os.environ["DLAB_HOST_n1"]) == tuple(map(socket.gethostbyname, (me, "n1")))
udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
udp.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
udp.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton(GROUP) + bytes(4))
udp.bind(("", PORT))
subnet = socket.inet_ntoa(fcntl.ioctl(udp, SIOCGIFBRDADDR, b"eth0".ljust(40, b"\0"))[20:24])


def announce():
    while True:
        time.sleep(0.5)
        for way, address in {"all": "255.255.255.255", "subnet": subnet, "group": GROUP}.items():
            udp.sendto(f"{way} {me}".encode(), (address, PORT))


threading.Thread(target=announce, daemon=True).start()
clients = socket.create_server(("", int(os.environ["DLAB_LISTEN"].split(":")[1])))
while True:
    text, (sender, _) = udp.recvfrom(99)
    print(me, "heard", text.decode(), "from", sender)
