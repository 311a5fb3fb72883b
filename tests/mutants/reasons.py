"""The recorded reasons why mutants survive. README.md describes the format."""
import textwrap
from pathlib import Path

UNCAUGHT = "Uncaught:"
INDENT = "    "


def read_reasons(path: Path) -> dict[str, str]:
    """Maps the key of each mutant to its reason."""
    reasons: dict[str, str] = {}
    for block in path.read_text().split("\n\n") if path.exists() else []:
        lines = [line.rstrip() for line in block.splitlines() if line.strip()]
        keys = [line for line in lines if not line[0].isspace()]
        reason = " ".join(line.strip() for line in lines if line[0].isspace())
        if lines and not (keys and reason):
            raise ValueError(f"{path}: this entry needs both a mutant and an indented reason: {lines[0].strip()}")
        for key in keys:
            if key in reasons:
                raise ValueError(f"{path}: listed twice: {key}")
            reasons[key] = reason
    return reasons


def write_reasons(path: Path, reasons: dict[str, str], order: list[str]) -> None:
    """Mutants with the same reason share an entry. `order` has the keys in the order of the source."""
    position = {key: index for index, key in enumerate(order)}
    entries: dict[str, list[str]] = {}
    for key in sorted(reasons, key=lambda key: position.get(key, len(order))):
        entries.setdefault(reasons[key], []).append(key)
    blocks = [[*keys, *textwrap.wrap(reason, 116, initial_indent=INDENT, subsequent_indent=INDENT,
                                     break_on_hyphens=False)] for reason, keys in entries.items()]
    if blocks:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("\n\n".join("\n".join(block) for block in blocks) + "\n")
    else:
        path.unlink(missing_ok=True)
