// Lab sockets: send every line back to the client that sent it. `dlab guide sockets` has the rules.
//
// This starter serves one client at a time. It reads the input but does not reply yet.

package sockets;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

public final class Main {
    private static void serve(Socket conn) throws IOException {
        byte[] chunk = new byte[4096];
        while (true) {
            int count = conn.getInputStream().read(chunk); // may return part of a line, or several lines
            if (count < 0) { // the client has finished sending
                return;
            }
            System.err.println("read " + new String(chunk, 0, count, StandardCharsets.UTF_8)); // stderr is your log
            // Your code goes here: buffer the input and echo each complete line.
        }
    }

    public static void main(String[] args) throws IOException {
        // Part 3: SIGTERM runs the shutdown hooks, in which Runtime.getRuntime().halt(0) sets the exit status.
        String[] address = System.getenv("DLAB_LISTEN").split(":");
        try (ServerSocket listener = new ServerSocket()) {
            listener.bind(new InetSocketAddress(address[0], Integer.parseInt(address[1])), 128);
            while (true) {
                try (Socket conn = listener.accept()) {
                    serve(conn);
                }
            }
        }
    }
}
