# test: compaction-merge  a major compaction drops empty values together with the tombstones
# next: tell an empty value from a tombstone
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm  # noqa: E402


class Wrong(lsm.Server):
    def compact(self, key, count):
        tablet = self.tablet_of(key)
        merged, older = self.merge(tablet, tablet.tables[:count]), tablet.tables[count:]
        if not older:
            merged = {row: value for row, value in merged.items() if value}
        tablet.tables = ([self.write_table(merged)] if merged else []) + older
        self.commit_compaction()


lsm.main(Wrong)
