"""Toolchains and test programs for the SDKs in JavaScript, Java and Rust."""
import os
import shutil
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from job import prefer_plain_python

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
TOOLS = {"javascript": ["node"], "java": ["javac", "java"], "rust": ["rustc", "cargo"]}
JAVA = ["java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"]
JAVAC = ["javac", *(f"-J{flag}" for flag in JAVA[1:]), "-XDstringConcat=inline", "-Xlint", "-Werror"]

prefer_plain_python()  # which also selects the distribution's Java and Rust, the oldest that the SDKs support
os.environ.update(RUSTFLAGS="-Copt-level=0", SDKFLAGS="")  # without optimization, Rust builds several times faster


def installed():
    return [language for language, tools in TOOLS.items() if all(map(shutil.which, tools))]


def build_probe(language, folder):
    """Builds the probe as a lab of a workspace, and returns its command."""
    work = folder / language
    shutil.copytree(ROOT / "core/sdk" / language, work)
    shutil.copytree(HERE / language, work / "probe")
    if language == "javascript":
        (work / "package.json").write_text('{"type": "module"}')
        return ["node", work / "probe/probe.js"]
    if language == "java":
        subprocess.run([*JAVAC, "-d", "classes", *work.glob("*.java"), "probe/Main.java"], cwd=work, check=True)
        return [*JAVA, "-cp", work / "classes", "probe.Main"]
    subprocess.run(["make", "-s", "-f", f"{language}.mk"], cwd=work, check=True)
    return [work / "bin/probe"]
