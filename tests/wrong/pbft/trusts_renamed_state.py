# test: storm  a transferred state, in a format of its own, is not compared with the certificate's digest
# next: transferred state
# source: https://github.com/calimero-network/core/issues/2387
# rule: 30
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
import pbft


class Wrong(pbft.Replica):
    def message(self, type, *fields, **more):
        if type == "state":
            total, *clients = more.pop("text").split(" ")
            more["data"] = {"total": int(total), "clients": clients}
        return super().message(type, *fields, **more)

    def state(self, name, body):
        text = " ".join([str(body["data"]["total"])] + body["data"]["clients"])
        digest_of = pbft.digest_of
        pbft.digest_of = lambda data: body["stable"]["digest"] if data is text else digest_of(data)
        super().state(name, dict(body, text=text))
        pbft.digest_of = digest_of


pbft.main(Wrong)
