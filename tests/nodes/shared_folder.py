#!/usr/bin/python3
"""Mounts a folder with FUSE, as a virtual machine's shared folder behaves: names ignore case, and files cannot be
mapped into shared memory. Writes to FOLDER cause no file-change events in the mount. With STEP, timestamps are rounded
down to that many seconds. It stays in the foreground until it is unmounted.

usage: shared_folder.py FOLDER MOUNT_POINT [STEP]
"""
import os
import sys

from fusepy import FUSE, Operations

STAT_KEYS = ("st_atime", "st_ctime", "st_gid", "st_ino", "st_mode", "st_mtime", "st_nlink", "st_size", "st_uid")


class SharedFolder(Operations):
    def __init__(self, root, step):
        self.root, self.step = root, step

    def real(self, path):
        found = self.root
        for name in filter(None, path.split("/")):
            names = os.listdir(found) if os.path.isdir(found) else []
            found = os.path.join(found, next((known for known in names if known.casefold() == name.casefold()), name))
        return found

    def getattr(self, path, fh=None):
        status = os.lstat(self.real(path))
        attributes = {key: getattr(status, key) for key in STAT_KEYS}
        for key in ("st_ctime", "st_mtime") if self.step else ():
            attributes[key] -= attributes[key] % self.step
        return attributes

    def readdir(self, path, fh):
        return [".", "..", *os.listdir(self.real(path))]

    def statfs(self, path):
        status = os.statvfs(self.root)
        return {key: getattr(status, key) for key in ("f_bavail", "f_bfree", "f_blocks", "f_bsize", "f_namemax")}

    def mkdir(self, path, mode):
        os.mkdir(self.real(path), mode)

    def rmdir(self, path):
        os.rmdir(self.real(path))

    def unlink(self, path):
        os.unlink(self.real(path))

    def rename(self, old, new):
        os.rename(self.real(old), self.real(new))

    def chmod(self, path, mode):
        os.chmod(self.real(path), mode)

    def utimens(self, path, times=None):
        os.utime(self.real(path), times)

    def truncate(self, path, length, fh=None):
        os.truncate(self.real(path), length)

    def open(self, path, flags):
        return os.open(self.real(path), flags)

    def create(self, path, mode, fi=None):
        return os.open(self.real(path), os.O_RDWR | os.O_CREAT, mode)

    def read(self, path, size, offset, fh):
        return os.pread(fh, size, offset)

    def write(self, path, data, offset, fh):
        return os.pwrite(fh, data, offset)

    def release(self, path, fh):
        os.close(fh)


if __name__ == "__main__":
    folder = SharedFolder(sys.argv[1], int(sys.argv[3]) if sys.argv[3:] else 0)
    FUSE(folder, sys.argv[2], foreground=True, nothreads=True, direct_io=True, use_ino=True,
         attr_timeout=0, entry_timeout=0)
