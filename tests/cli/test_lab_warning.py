"""A lab's warning costs no points, and the report shows it although a later seed has none."""
from harness import ROOT, Case, main


class MissingRefresh(Case):
    def test_kademlia_only_warns(self):
        node = ROOT / "tests/right/kademlia/refreshes_only_at_join.py"
        said = self.dlab(*"test kademlia -t storm --seed 29 --seeds 3 -- python3".split(), node)
        self.assertRegex(said.unwrapped, "warning.* seed 30.* refresh")


if __name__ == "__main__":
    main()
