# test: hash-four  Python's own `hash`, which is another one in each process
# next: the same result in every process
# rule: 1, 2 then 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard

shard.number_of = lambda text: hash(text) % 2**64

shard.main()
