"""Puts reference solutions into a workspace."""
import shutil
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def install_solution(work, lab, language, root=ROOT):
    """Replaces the lab's starter. A solution of raft-kv may import that of raft."""
    folder = {"java": f"src/main/java/{lab.replace('-', '_')}", "rust": f"{lab}/src"}.get(language, lab)
    shutil.rmtree(work / folder)
    shutil.copytree(root / "solutions" / lab / language, work / folder, ignore=shutil.ignore_patterns("go.mod"))
    if lab == "raft-kv" and language in ("typescript", "java", "rust"):
        install_solution(work, "raft", language, root)
    if (lab, language) == ("raft-kv", "rust") and "../raft" not in (work / lab / "Cargo.toml").read_text():
        with open(work / lab / "Cargo.toml", "a") as manifest:
            manifest.write('raft = { path = "../raft" }\n')
