"""A sparse map evaluates and enumerates only what the total one does."""

import pytest
from quorate.check.instance import check_instance
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language.load import load_source, make_expression_reader
from quorate.search.options import Options
from quorate.source import Source, SpecError

UNREACHED = """spec E
order T from zero
enum K = at(t: T)
state now: T = zero
state done: Set[K] = K
state m: Map[K, 0..2] = []
action go
    m := [k in K -> if k in done then 1 else if k == at(now.next) then 2 else 0]
invariant Never
    m[at(now)] == 0
instance i
    T = 1
"""


def test_a_branch_that_no_key_reaches_is_not_evaluated():
    spec = load_source(Source("unreached.spec", UNREACHED)).spec
    assert [p.name for p in check_instance(spec, spec.instances[0], Options()).violations] == ["Never"]


def test_an_expression_from_outside_cannot_list_sparse_maps():
    read = make_expression_reader(load_source(Source("unreached.spec", UNREACHED)).spec, {"T": 1})
    with pytest.raises(SpecError, match="its maps are sparse"):
        read("exists f in Map[K, 0..2]: f != m", None)


FAILING = """spec Failing
constant N: 0..1
order T from zero
record K(i: 1..N, t: T)
state now: T = zero
state o: K? = none
state m: Map[K, 0..2] = []
state done: Bool = false
action go
    {line}
    done := true
invariant Never
    not done
instance i
    T = 1
    N = {size}
"""


@pytest.mark.parametrize(
    ("line", "size", "found"),
    [
        ("require not (exists k in K: k == K(1, now.next))", 0, "Never"),
        ("m := [k in K -> if k == K(1, now.next) then 1 else 0]", 0, "Never"),
        ("require keys(updated(m, K(1, now.next), 1)) == {}", 0, "Never"),
        ("require (the o) in keys(updated(m, K(1, now.next), 1))", 1, "Undefined"),
        (
            "m := [k in K -> (if k == K(1, now) then m[the o] else 0) + (if k == K(1, now.next) then 1 else 0)]",
            1,
            "Undefined",
        ),
    ],
)
def test_the_end_of_an_order_is_not_passed_too_early(line, size, found):
    spec = load_source(Source("failing.spec", FAILING.format(line=line, size=size))).spec
    assert [p.name for p in check_instance(spec, spec.instances[0], Options()).violations] == [found]


@pytest.mark.parametrize(
    ("key", "guard"),
    [
        ("Map[K, 0..N-1]", "exists f in F: f == [k in K -> 0]"),
        ("Map[Set[Bool], 0..N-1]", "not (exists f in F: f == [s in Set[Bool] -> 0])"),
    ],
)
def test_maps_within_keys_can_have_empty_ranges(key, guard):
    text = FAILING.format(line=f"require {guard}", size=0) + f"type F = {key}\nstate w: Map[F, Bool] = []\n"
    spec = load_source(Source("nested.spec", text)).spec
    assert [p.name for p in check_instance(spec, spec.instances[0], Options()).violations] == ["Never"]


def test_a_map_to_sequences_of_negative_length_has_no_value():
    text = FAILING.format(line="skip", size=0) + "state w: Map[Set[Bool], Seq[0..N-1, Bool]] = []\n"
    spec = load_source(Source("negative.spec", text)).spec
    with pytest.raises(SpecError):
        check_instance(spec, spec.instances[0], Options())


@pytest.mark.parametrize("lookup", ["m[the o]", "w[current]"])
def test_an_expression_from_outside_evaluates_the_key_of_an_empty_map(lookup):
    more = "define current = {(the o).t}\nstate w: Map[Set[T], Bool] = []\n"
    spec = load_source(Source("failing.spec", FAILING.format(line="skip", size=1) + more)).spec
    interpreter = Interpreter(instantiate(spec, spec.instances[0]))
    with pytest.raises(EvaluationError):
        interpreter.evaluate(make_expression_reader(spec, {"T": 1})(lookup, None), next(iter(interpreter.initial())))
