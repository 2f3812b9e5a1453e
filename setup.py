"""Adds the gallery, the manual and the module `checker` to a wheel. All settings are in `pyproject.toml`."""

import shutil
from pathlib import Path

from setuptools import setup
from setuptools.command.build_py import build_py

BUNDLED = ("*.md", "docs/**/*.md", "docs/**/*.json", "models/*.md", "specs/*.md", "specs/**/*.spec")
"""`MANIFEST.in` must include these files, because a wheel can be built from the source distribution."""


class BuildWithBundle(build_py):
    def run(self) -> None:
        super().run()
        if self.editable_mode:  # `quorate.bundle` then reads the checkout
            return
        target = Path(self.build_lib, "quorate", "bundle", "files")
        shutil.rmtree(target, ignore_errors=True)  # an earlier build may have left pages that no longer exist
        for pattern in BUNDLED:
            for path in Path().glob(pattern):
                (target / path).parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(path, target / path)
        self._add_former_name()

    def _add_former_name(self) -> None:
        """The module gets a directory of its own on the path, so that pip never overwrites a user's `checker.py`."""
        directory = Path("quorate", "former-name")
        (self.build_lib / directory).mkdir(exist_ok=True)
        shutil.copy("checker/checker.py", self.build_lib / directory)
        Path(self.build_lib, "quorate-checker.pth").write_text(f"{directory.as_posix()}\n")


setup(cmdclass={"build_py": BuildWithBundle})
