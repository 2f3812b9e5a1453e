"""Runs `python -m checker` in a checkout that is not installed, where Python takes this directory for the package."""

import runpy
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parent))
runpy.run_path(str(Path(__file__).with_name("checker.py")), run_name="__main__")
