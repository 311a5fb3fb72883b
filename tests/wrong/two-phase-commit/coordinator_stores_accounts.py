# test: calm-one  n1 stores every account, and the others forward balance to it
# next: The coordinator stores no accounts
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
balances = [10000] * 6
node.on("read", lambda msg: node.reply(msg, {"type": "read_ok", "balances": balances}))
node.on("notify", lambda msg: node.reply(msg, {"type": "notify_ok"}))


@node.on("balance")
def balance(msg):
    account = msg["body"]["account"]
    if node.node_id == "n1":
        node.reply(msg, {"type": "balance_ok", "balance": balances[account]})
    else:
        node.rpc("n1", {"type": "balance", "account": account},
                 lambda answer: node.reply(msg, {"type": "balance_ok", "balance": answer["body"]["balance"]}))


@node.on("transfer")
def transfer(msg):
    source, target, amount = (msg["body"][key] for key in ("from", "to", "amount"))
    if balances[source] < amount:
        node.reply_error(msg, 22, "insufficient funds")
        return
    balances[source] -= amount
    balances[target] += amount
    for account in source, target:
        node.rpc("n%d" % (2 + account % 3), {"type": "notify"}, lambda answer: None)
    node.reply(msg, {"type": "transfer_ok"})


node.run()
