"""The seed with which a wrong node or row fails its test. It is 1, unless tests/wrong/LAB/seeds has `NAME SEED`."""
import rows


def read(folder):
    file = folder / "seeds"
    lines = file.read_text().splitlines() if file.exists() else []
    return {name: int(seed) for name, seed in map(str.split, lines)}


def seed_of(node):
    return read(node.parent).get(node.name, 1)


def record(failing_seeds):
    """Takes the seed of each node's path, or row. A node that is not among them keeps its line, if it still exists."""
    for folder in {node.parent for node in failing_seeds}:
        seeds = read(folder) | {node.name: seed for node, seed in failing_seeds.items() if node.parent == folder}
        names = rows.names_in(folder)
        text = "".join(f"{name} {seed}\n" for name, seed in sorted(seeds.items()) if seed != 1 and name in names)
        if text:
            (folder / "seeds").write_text(text)
        else:
            (folder / "seeds").unlink(missing_ok=True)
