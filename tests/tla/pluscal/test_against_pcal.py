"""Random algorithms have the translation of `pcal`. Needs a JDK and `TLA2TOOLS`, the path of `tla2tools.jar`."""

import re
from collections import Counter
from random import Random

import pytest
from quorate.tla.errors import BadAlgorithm

from tests.export.tlc import TOOLS, needs_tlc
from tests.tla.pluscal.pcal import different_definitions, run_pcal
from tests.tla.pluscal.random_algorithms import RandomAlgorithm, module

pytestmark = [pytest.mark.tlc, needs_tlc]

# `pcal` misses some labels that it should add, and fails on a list of bullets in which a name becomes shorter.
_LIMITS_OF_PCAL = re.compile("Multiple assignment|anchor has moved to left")
# For a tail call of the running procedure without parameters, it writes a bullet without an item.
_EMPTY_BULLET = re.compile(r"/\\ *\n")


def test_random_algorithms_have_the_translation_of_pcal(tmp_path):
    files = [tmp_path / f"M{seed}.tla" for seed in range(300)]
    for seed, file in enumerate(files):
        file.write_text(module(RandomAlgorithm(Random(seed)).text()[seed % 2], file.stem))
    results = Counter()
    for file, error in zip(files, run_pcal(TOOLS, files), strict=True):
        try:
            names = different_definitions(file)
        except BadAlgorithm:
            assert error, file
            results["refused"] += 1
            continue
        if error:
            assert _LIMITS_OF_PCAL.search(error), (file, error)
        elif not _EMPTY_BULLET.search(file.read_text()):
            assert not names, file
            results["same"] += 1
    assert results["same"] > 200 and results["refused"] > 30
