"""The gallery and the manual, which an installed package carries with it.

They are at the top of the repository. `setup.py` copies them into the folder `files` of a wheel, with the same paths.
An editable installation has no such folder, and reads the checkout.
"""

from pathlib import Path

_HERE = Path(__file__).resolve().parent

ROOT = _HERE / "files" if (_HERE / "files").is_dir() else _HERE.parents[2]
"""The directory that contains `README.md`, `docs` and `specs`."""
