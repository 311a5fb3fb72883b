// See discover.py.
const dgram = require("dgram"), dns = require("dns").promises, net = require("net"), os = require("os");
const GROUP = "239.1.2.3", PORT = 9999, me = os.hostname();

const { address, netmask } = os.networkInterfaces().eth0.find(a => a.family == "IPv4");
const subnet = address.split(".").map((byte, i) => byte | 255 - netmask.split(".")[i]).join(".");
Promise.all([dns.lookup(me), dns.lookup("n1")]).then(([own, n1]) =>
	console.log("host", me, own.address, "n1", n1.address));

const udp = dgram.createSocket("udp4").bind(PORT, () => {
	udp.setBroadcast(true);
	udp.addMembership(GROUP);
	net.createServer().listen(+process.env.DLAB_LISTEN.split(":")[1]);
});
udp.on("message", (text, sender) => console.log(me, "heard", `${text}`, "from", sender.address));
setInterval(() => {
	for (const [way, to] of Object.entries({ all: "255.255.255.255", subnet, group: GROUP }))
		udp.send(`${way} ${me}`, PORT, to);
}, 500);
