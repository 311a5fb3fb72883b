"""A flush writes one SSTable that all tablets share, and starts a new log. Recovery copies the log's intact records.
The statistics count the memtable among the entries."""
import os
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Right(lsm.Server):
    def flush(self):
        if self.memtable:
            table = self.write_table(self.memtable)
            for tablet in self.tablets:
                tablet.tables.insert(0, table)
            self.memtable = {}
            self.commit_flush()

    def truncate_log(self, length):
        log = os.open(self.path("log.new"), os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_TRUNC, 0o666)
        os.write(log, b"".join(self.encode(key, value) for key, value in self.memtable.items()))
        os.fdatasync(log)
        os.rename(self.path("log.new"), self.path("log"))
        os.fsync(self.folder)
        os.close(self.log)
        self.log = log

    def write_table(self, entries):
        """Files that a crash left behind stay, so their names are skipped."""
        while os.path.exists(self.path(f"{self.last_table + 1}.sst")):
            self.last_table += 1
        return super().write_table(entries)

    def commit_compaction(self):
        self.save_manifest()
        for table in set(self.filters) - self.live_tables():
            del self.filters[table]
            os.unlink(self.path(f"{table}.sst"))

    def delete_unused_tables(self):
        pass

    def stats(self, key):
        stats = super().stats(key)
        return dict(stats, entries=stats["entries"] + stats["memtable"])


lsm.main(Right)
