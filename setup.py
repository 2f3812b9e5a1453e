"""Copies the gallery and the manual into the package when a wheel is built. All settings are in `pyproject.toml`."""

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


setup(cmdclass={"build_py": BuildWithBundle})
