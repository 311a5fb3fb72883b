// unique-ids with records: a node saves the number of its incarnation, and counts within it.

package unique_ids;

import dlab.Dlab;

public final class UniqueIds {
    private record Saved(long incarnation) {}

    private record Generate() {}

    private record GenerateOk(String id) {}

    private static long count; // static, so that each incarnation needs a new class loader
    private static Saved saved;

    public static void main(String[] args) {
        Dlab node = new Dlab();
        node.on("init", msg -> {
            Saved last = node.load("saved").as(Saved.class);
            saved = new Saved(last == null ? 1 : last.incarnation() + 1);
            node.save("saved", saved);
        });
        node.on(Generate.class, (msg, body) -> {
            if (msg.get("in_reply_to").isNull()) {
                node.reply(msg, new GenerateOk(node.id() + "-" + saved.incarnation() + "-" + ++count));
            }
        });
        node.run();
    }
}
