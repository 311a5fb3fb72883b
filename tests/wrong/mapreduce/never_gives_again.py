# test: crash-map  who has a task keeps it, dead or alive
# next: never repeated that message
# rule: 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce

mapreduce.LIMIT_MS = 10 ** 7
mapreduce.main()
