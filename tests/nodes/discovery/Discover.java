// See discover.py.
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;

public class Discover {
    static final int PORT = 9999;

    static void send(MulticastSocket udp, String text, InetAddress to) throws Exception {
        udp.send(new DatagramPacket(text.getBytes(), text.length(), to, PORT));
    }

    public static void main(String[] args) throws Exception {
        InetAddress own = InetAddress.getLocalHost(), group = InetAddress.getByName("239.1.2.3");
        String me = own.getHostName(), n1 = InetAddress.getByName("n1").getHostAddress();
        System.out.println("host " + me + " " + own.getHostAddress() + " n1 " + n1);
        NetworkInterface eth0 = NetworkInterface.getByInetAddress(own);
        int port = Integer.parseInt(System.getenv("DLAB_LISTEN").split(":")[1]);
        try (MulticastSocket udp = new MulticastSocket(PORT); ServerSocket clients = new ServerSocket(port)) {
            udp.joinGroup(new InetSocketAddress(group, PORT), eth0);
            long due = System.currentTimeMillis() + 500;
            while (clients.isBound()) {
                DatagramPacket in = new DatagramPacket(new byte[99], 99);
                try {
                    udp.setSoTimeout((int) Math.max(1, due - System.currentTimeMillis()));
                    udp.receive(in);
                    String text = new String(in.getData(), 0, in.getLength());
                    System.out.println(me + " heard " + text + " from " + in.getAddress().getHostAddress());
                } catch (SocketTimeoutException quiet) {
                    due += 500;
                    send(udp, "all " + me, InetAddress.getByName("255.255.255.255"));
                    send(udp, "subnet " + me, eth0.getInterfaceAddresses().get(0).getBroadcast());
                    send(udp, "group " + me, group);
                }
            }
        }
    }
}
