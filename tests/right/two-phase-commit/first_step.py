# part: calm-read
"""The starter after the first step of the guide."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

node = dlab.Node()
accounts = {}  # those of this node, once money has moved


def home(account):
    return "n%d" % (2 + account % 3)


@node.on("balance")
def on_balance(msg):
    account = msg["body"]["account"]
    node.reply(msg, {"type": "balance_ok", "account": account, "balance": accounts.get(account, 10000)})


@node.on("read")
def on_read(msg):
    seen = {}

    def answered(answer):
        seen[answer["body"]["account"]] = answer["body"]["balance"]
        if len(seen) == 6:
            node.reply(msg, {"type": "read_ok", "balances": [seen[account] for account in range(6)]})
    for account in range(6):
        node.rpc(home(account), {"type": "balance", "account": account}, answered)


@node.on("transfer")
def on_transfer(msg):
    node.reply(msg, {"type": "transfer_ok"})


node.run()
