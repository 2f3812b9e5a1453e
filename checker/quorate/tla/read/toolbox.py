"""The folders of the TLA+ Toolbox. Importing this file loads no parser.

A model of `X.tla` is `X.toolbox/MODEL/MC.tla` with `MC.cfg`. The other modules there are copies from its last launch.
A snapshot is a copy of a whole model.
"""

import os
from pathlib import Path

MODEL = "MC"
_TRACES = ("TE", "SpecTE")
"""The names of the files that are generated to replay a counterexample, and that are not models."""


def spec_directory(file: str | Path) -> Path | None:
    """Return the directory with the modules that the user edits, if a file is in the folder of a model."""
    if (folder := _model_folder(file)) is None or is_in_snapshot(file):
        return None
    directory = folder.parent.parent
    return directory if os.path.isabs(file) else Path(os.path.relpath(directory))


def is_copy(file: str | Path, root: str | Path) -> bool:
    """Return whether a file of the model with this root module is the copy of a module."""
    path = Path(file)
    return path.suffix == ".tla" and path.stem not in (MODEL, Path(root).stem) and spec_directory(file) is not None


def is_in_model(file: str | Path) -> bool:
    return _model_folder(file) is not None


def is_in_snapshot(file: str | Path) -> bool:
    return (folder := _model_folder(file)) is not None and "_SnapShot_" in folder.name


def is_left_by_launch(file: str | Path) -> bool:
    """Return whether a module or a configuration belongs to a copy, a snapshot or a repeated counterexample."""
    if (directory := spec_directory(file)) is None:
        return is_in_snapshot(file)
    name = Path(file).stem
    return name in _TRACES or (name != MODEL and (directory / f"{name}.tla").exists())


def _model_folder(file: str | Path) -> Path | None:
    folders = (Path(resolve(Path(file).parent)) for resolve in (os.path.abspath, os.path.realpath))
    return next((folder for folder in folders if folder.parent.suffix == ".toolbox"), None)
