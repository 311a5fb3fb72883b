// echo: replies to each echo request with the same value.

use dlab::{object, Node};

fn main() {
    let mut node = Node::new();
    node.on("echo", |node, _state, msg| {
        // A reply is never answered.
        if msg.body["in_reply_to"].is_null() && !node.reject_malformed(msg, "echo:any") {
            node.reply(msg, object! { "type": "echo_ok", "echo": msg.body["echo"] });
        }
    });
    node.run(());
}
