// pbft: Byzantine fault tolerance.
//
// Every replica runs this program. A client sends each request to all replicas with the same
// msg_id, and waits for matching replies from two of the four. n1 is the first primary, so it
// assigns the sequence numbers.
//
// `dlab guide pbft` has the lesson, and `dlab guide sdk` the SDK's functions.
// `dlab guide java` shows how to use records and futures.

package pbft;

import dlab.Dlab;
import dlab.Json;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

public final class Main {
    private final Dlab node = new Dlab();

    // Builds a message with this replica's signature. Step 2 of part 1 needs it.
    private Json signed(String type, long view, long number, String digest) {
        Json keys = node.config().get("keys");
        String me = node.id();
        String key = keys.has(me) ? keys.get(me).asString() : me;
        String text = type + " " + view + " " + number + " " + digest;
        return Json.object("type", type, "view", view, "number", number,
            "digest", digest, "sig", hmac(key, text));
    }

    private static String hmac(String key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.getBytes(), "HmacSHA256"));
            byte[] hash = mac.doFinal(text.getBytes());
            return HexFormat.of().formatHex(hash).substring(0, 32);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    // Adds to the sum, and returns the request's sequence number and the new sum.
    private void onAdd(Dlab.Message msg) {
        if (node.rejectMalformed(msg, "amount:int")) {
            return;
        }
        long amount = msg.get("amount").asLong();
        // Your code goes here. Keep the message, and reply only after the replicas have agreed on
        // its sequence number.
        node.reply(msg, Json.object("type", "add_ok", "number", 0, "sum", 0));
    }

    // Returns the request's sequence number and the current sum.
    private void onRead(Dlab.Message msg) {
        // Your code goes here. Reads need a sequence number too.
        node.reply(msg, Json.object("type", "read_ok", "number", 0, "sum", 0));
    }

    private void run() {
        node.on("add", this::onAdd);
        node.on("read", this::onRead);
        node.run();
    }

    public static void main(String[] args) {
        new Main().run();
    }
}
