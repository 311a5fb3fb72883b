"""What `make soak` has finished, kept in a file so that it can resume. Any change but to a document resets it."""
import hashlib
import json
import threading

SOURCES = ("core", "labs", "tui", "stages", "solutions", "tests", "docker")
DOCUMENTS = (".md", ".svg", ".png", ".gif")
GENERATED = {"__pycache__", ".dlab", "figures"}


def fingerprint(root):
    digest = hashlib.sha256()
    for path in [root / "Makefile", *sorted(path for folder in SOURCES for path in (root / folder).rglob("*"))]:
        name = path.relative_to(root)
        if path.is_file() and path.suffix not in DOCUMENTS and not GENERATED & set(name.parts):
            digest.update(bytes(name) + b"\0" + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()


class Progress:
    def __init__(self, file, root):
        self.file, self.sources, self.lock = file, fingerprint(root), threading.Lock()
        saved = json.loads(file.read_text()) if file.exists() else {}
        self.done = saved["done"] if saved.get("sources") == self.sources else {}

    def save(self, name, value):
        with self.lock:
            self.done[name] = value
            new = self.file.with_suffix(".new")
            new.write_text(json.dumps({"sources": self.sources, "done": self.done}))
            new.replace(self.file)
