// echo: replies to each echo request with the same value.

package echo;

import dlab.Dlab;
import dlab.Json;

public final class Main {
    public static void main(String[] args) {
        Dlab node = new Dlab();
        node.on("echo", msg -> {
            // A reply is never answered.
            if (msg.get("in_reply_to").isNull() && !node.rejectMalformed(msg, "echo:any")) {
                node.reply(msg, Json.object("type", "echo_ok", "echo", msg.get("echo")));
            }
        });
        node.run();
    }
}
