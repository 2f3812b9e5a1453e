"""Random algorithms have the translation of `pcal`."""

import re
from collections import Counter
from functools import cache
from random import Random

import pytest
from quorate.support.digests import digest
from quorate.tla.errors import BadAlgorithm

from tests.catalogue import seeds
from tests.export.tlc import JARS
from tests.tla.pluscal.pcal import normal_definitions, run_pcal
from tests.tla.pluscal.random_algorithms import RandomAlgorithm, module

# `pcal` misses some labels that it should add, and fails on a list of bullets in which a name becomes shorter.
_LIMITS_OF_PCAL = re.compile("Multiple assignment|anchor has moved to left")
# For a tail call of the running procedure without parameters, it writes a bullet without an item.
_EMPTY_BULLET = re.compile(r"/\\ *\n")
_CALL_BEFORE_DONE = re.compile(r'pc +\|-> +"Done"')

CALL_IN_A_LOOP = """--algorithm Loop {
  procedure P() { p: return }
  { a: while (TRUE) { call P(); goto Done } }
}"""


def translation_digest(file, *, translates):
    return digest(*map(" ".join, normal_definitions(file, translates=translates).items()))[:12]


def translations_of_pcal(oracle, directory, texts):
    """Yield for each module the digest of its translation, or the reason why `pcal` gives none to compare with."""

    @cache
    def results():
        files = [directory / f"{name}.tla" for name in texts]
        for file in files:
            file.write_text(texts[file.stem])
        return {
            file.stem: describe(file, error)
            for file, error in zip(files, run_pcal(JARS["TLA2TOOLS"], files), strict=True)
        }

    def describe(file, error):
        if error:
            return "limit" if _LIMITS_OF_PCAL.search(error) else "refused"
        if _EMPTY_BULLET.search(text := file.read_text()):
            return "empty bullet"
        lacks_end = "Terminating" not in text and _CALL_BEFORE_DONE.search(text)
        return "no Terminating" if lacks_end else translation_digest(file, translates=False)

    return (oracle.ask(text, lambda name=name: results()[name]) for name, text in texts.items())


def own_translation(directory, name, text):
    (file := directory / f"{name}.tla").write_text(text)
    try:
        return translation_digest(file, translates=True)
    except BadAlgorithm as error:
        return "fault of pcal" if "`pcal` would lose" in error.message else "refused"


@pytest.mark.slow
@pytest.mark.parametrize("first", seeds(range(0, 300, 100), 1))
def test_random_algorithms_have_the_translation_of_pcal(first, oracle, tmp_path):
    numbers = range(first, first + 100)
    texts = {f"M{seed}": module(RandomAlgorithm(Random(seed)).text()[seed % 2], f"M{seed}") for seed in numbers}
    results = Counter()
    for name, theirs in zip(texts, translations_of_pcal(oracle, tmp_path, texts), strict=True):
        ours = own_translation(tmp_path, name, texts[name])
        is_faulty = theirs in ("empty bullet", "no Terminating") or ours == "fault of pcal"
        is_excused = theirs == "limit" or (is_faulty and ours != "refused")
        assert ours == theirs or is_excused, texts[name]
        results["refused" if ours == "refused" else "same" if ours == theirs else "excused"] += 1
    assert results["same"] > 60 and results["refused"] > 5, results


@pytest.mark.xfail(strict=True, raises=AssertionError, reason="`pcal` omits `Terminating`, although the algorithm ends")
def test_a_call_before_goto_done_in_an_endless_loop_has_the_translation_of_pcal(oracle, tmp_path):
    text = module(CALL_IN_A_LOOP, "Loop")
    assert [*translations_of_pcal(oracle, tmp_path, {"Loop": text})] == [own_translation(tmp_path, "Loop", text)]
