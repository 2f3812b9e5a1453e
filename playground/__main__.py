"""Builds the playground: `python -m playground [DIRECTORY]`. Needs Node.js with npm, and the network."""

import argparse
import shutil
import subprocess
from pathlib import Path

from playground.build import ROOT, build

parser = argparse.ArgumentParser(prog="python -m playground", description=__doc__)
parser.add_argument("directory", nargs="?", type=Path, default=ROOT / "build" / "site" / "playground")
target = parser.parse_args().directory
if not shutil.which("npm"):
    parser.exit(1, "`npm` is not installed: install Node.js 26 or later\n")
try:
    build(target)
except subprocess.SubprocessError as error:
    parser.exit(1, f"{error}\n")
print(f"To open the playground: python -m http.server --directory {target}")
