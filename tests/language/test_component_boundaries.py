"""A component and the spec around it do not change the meaning of each other's lines, or the spec is refused."""

import pytest

from tests.language.test_components import error_of, explore, load

INSTANCE = "instance small\n    allow deadlock\n"
PUT = """spec Put
state total: 0..3 = 0
action put(n in 0..3)
    total := n
invariant Small
    total < 3
"""
WORK = """spec Work
sort Client
role Client
    durable got: 0..3 = 0
    action take(n in 0..3)
        got := n
invariant Small
    forall c in Client: c.got < 3
"""
SERVICE = """spec Service
single role Server
    durable up: Bool = false
    require up
    action work
        skip
fair Server
"""
EMIT = """spec Emit
sort Client
message Note from Source to Client
message Go from Source to Source
network lossy, duplicating, reordering
single role Source
    timeout emit(c in Client)
        fair
        send Note to c
    on Go
        skip
fair handlers
"""
GUARDED = """spec Guarded
sort Client
role Client
    volatile up: Bool = false
    require up
    action work
        skip
    on restart
        up := false
ghost moved: Bool = false
after any
    moved := true
"""
RING = """spec Ring
sort Client
order Token from zero
role Client
    durable next: Token = zero
state t: Token = zero
action go
    t := t.next
"""
FILES = {
    "put": PUT,
    "work": WORK,
    "service": SERVICE,
    "emit": EMIT,
    "guarded": GUARDED,
    "ring": RING,
    "two": "spec Two\nsort A\nsort B\nrole A\n    durable a: Bool = false\nrole B\n    durable b: Bool = false\n",
    "meets": "spec Meets\nsort R\nquorum Write of R meets Read\nquorum Read of R\n",
    "forgets": "spec Forgets\nsort Client\nrole Client\n    volatile seen: Bool = false\n",
}


@pytest.mark.parametrize("declaration", ["state n: 0..3 = 0", "define n = 0", "enum E = n, other"])
def test_a_spec_in_between_does_not_capture_a_bound_name(declaration: str) -> None:
    middle = f"spec Middle\ncomponent i of put\n{declaration}\n"
    spec = load(f"spec Top\ncomponent k of middle\n{INSTANCE}", middle=middle, **FILES)
    assert explore(spec) == (4, {"k::i::Small": "violated"})


def test_a_field_of_a_spec_in_between_does_not_capture_a_bound_name() -> None:
    middle = "spec Middle\nsort N\ncomponent i of work\n    Client = N\nrole N\n    durable n: 0..3 = 0\n"
    spec = load(f"spec Top\nsort P\ncomponent k of middle\n    N = P\n{INSTANCE}    P = 1\n", middle=middle, **FILES)
    assert explore(spec) == (4, {"k::i::Small": "violated"})


@pytest.mark.parametrize("prefix", ["", "k::"])
@pytest.mark.parametrize(
    ("lines", "fair"),
    [
        ("component c of service\nrole c::Server\n    action own\n        skip\n", {"c::Server.work"}),
        ("component c of service\nrole c::Server\n    replace action work\n        skip\n", {"c::Server.work"}),
        ("component c of emit\naction handlers\n    skip\n", {"c::Source.emit", "c::Source.on c::Go"}),
        (
            "sort N\ncomponent c of emit\n    Client = N\nrole N\n    on c::Note\n        skip\n",
            {"c::Source.emit", "c::Source.on c::Go"},
        ),
    ],
)
def test_the_fairness_of_a_group_is_for_the_steps_of_its_component(lines: str, fair: set[str], prefix: str) -> None:
    text = f"spec Middle\n{lines}"
    spec = load("spec Top\ncomponent k of middle\n" if prefix else text, middle=text, **FILES)
    assert {action.qualified.replace("k::", "") for action in spec.actions if action.fairness} == fair


@pytest.mark.parametrize(("step", "states"), [("action own", 2), ("replace action work", 1)])
def test_the_guard_of_a_role_is_for_the_steps_of_its_component(step: str, states: int) -> None:
    text = f"spec Top\ncomponent c of service\nrole c::Server\n    durable bad: Bool = false\n    {step}\n"
    assert explore(load(f"{text}        bad := true\n{INSTANCE}", **FILES))[0] == states


def test_the_slow_steps_of_a_component_wait_only_for_its_own_steps() -> None:
    lines = "    assuming slow timeouts\n    eventually true\n"
    text, calm = "spec Top\ncomponent a of calm\ntimeout flush\n    fair\n    skip\n", f"{EMIT}liveness Calm\n{lines}"
    (own,) = load(text, calm=calm).liveness
    assert ([step.action for step in own.slow], own.unawaited) == (["a::Source.emit"], ("flush",))
    (replaced,) = load(f"{text}replace liveness a::Calm\n{lines}", calm=calm).liveness
    assert ([step.action for step in replaced.slow], replaced.unawaited) == (["a::Source.emit", "flush"], ())


def test_a_replacement_for_the_lines_of_a_base_keeps_those_of_a_component() -> None:
    base = "spec Base\nsort N\ncomponent c of guarded\n    Client = N\nrole N\n    require false\n"
    base += "    action own\n        skip\nghost seen: Bool = false\nafter any\n    seen := true\n"
    text = "spec Top extends base\nrole N\n    replace require true\nreplace after any\n    seen := false\n"
    actions = {action.qualified: action for action in load(text, base=base, **FILES).actions}
    assert [each.span.text for each in actions["N.c::work"].body] == ["require up", "require true"]
    assert [each.span.text for each in actions["N.own"].ghost_updates] == ["moved := true", "seen := false"]


def test_new_names_for_the_parameters_end_an_ambiguity() -> None:
    text = "spec Top\ncomponent c of put\nstate n: 0..3 = 0\nextend action c::put(given)\n    require n < 3\n"
    assert explore(load(text + INSTANCE, **FILES)) == (4, {"c::Small": "violated"})


OWN_N = "component c of put\nconstant n: 0..3\nghost g: Bool = false\n"
OWN_UP = "component c of service\nconstant up: Bool\nghost g: Bool = false\n"
SHARED = "sort N\ncomponent c of guarded\n    Client = N\n"
QUORUMS = "sort N\ncomponent c of meets\n    R = N\n    Write = Q\n"


@pytest.mark.parametrize(
    ("lines", "place", "text"),
    [
        (OWN_N + "extend action c::put\n    require n < 3", "n", "in parentheses after `c::put`"),
        (OWN_N + "after c::put\n    g := n > 0", "n", "can mean a parameter"),
        (OWN_N + "fair c::put where n > 0", "n", "can mean a parameter"),
        (OWN_UP + "role c::Server\n    action own\n        require up", "up", "write `self.up`"),
        (OWN_UP + "after c::Server.work\n    g := up", "up", "can mean a member of `c::Server`"),
        (
            "sort N\ncomponent c of work\n    Client = N\nrole N\n    durable n: 0..3 = 0\n"
            "    extend action c::take\n        require n < 3",
            "n",
            "can mean a parameter",
        ),
        ("sort N\ncomponent c of forgets\n    Client = N\nrole N\n    fault stop", "fault stop", "add `fault crash`"),
        ("component c of forgets\nrole c::Client\n    fault stop", "fault stop", "add `fault crash`"),
        ("order N from zero\ncomponent c of ring\n    Client = N\n    Token = N", "N", "`.next` would be both"),
        ("sort N\ncomponent c of two\n    A = N\n    B = N", "N", "cannot both be bound to `N`"),
        ("single role S\ncomponent c of emit\n    Client = S\n    Source = S", "S", "both a node and a set"),
        ("component a of service\ncomponent b of service\n    Server = a::Server", "a::Server", "bind both to it"),
        (QUORUMS + "quorum Q of N", "Q", "write `quorum Q of N meets Q, c::Read`"),
        (SHARED + "replace after any\n    skip", "replace after any", "lines of the component `c`"),
        (SHARED + "role N\n    replace require true", "replace require true", "a spec that extends `guarded`"),
        (SHARED + "role N\n    replace on restart\n        skip", "replace on restart", "lines of the component"),
        (SHARED + "replace role N\n    durable x: Bool = false", "replace role N", "lines of the component"),
        (SHARED + "network synchronous", "guarded", "the rounds would restrict"),
        ("component c of emit\nnetwork fifo\nreplace network lossy for c::Note", "c", "`for c::Note, c::Go`"),
    ],
)
def test_a_use_that_would_change_a_meaning_is_refused(lines: str, place: str, text: str) -> None:
    error = error_of(f"spec Top\n{lines}\n", **FILES)
    assert error.span is not None
    assert (error.code, error.span.source.name, error.span.text) == ("Q0222", "top.spec", place)
    assert text in f"{error.message} {error.hint}"


@pytest.mark.parametrize("own", ["constant n: 0..3", "state n: 0..3 = 0", "define n = 1"])
@pytest.mark.parametrize("use", ["after put\n    assert Low: n < 3", "fair put where n > 0"])
def test_a_parameter_that_a_replaced_step_has_lost_is_no_name_of_the_outer_spec(own: str, use: str) -> None:
    text = f"spec Top\ncomponent c of put\n{own}\nreplace action c::put(given in 0..3)\n    c::total := given\n"
    error = error_of(text, put=f"{PUT}{use}\n")
    assert (error.code, error.message) == ("Q0201", "`n` is not declared in this component")


def test_the_fixes_for_lost_crashes_and_intersections_work() -> None:
    text = f"spec Top\n{QUORUMS}quorum Q of N meets Q, c::Read\ncomponent d of forgets\n    Client = N\n"
    spec = load(text + "role N\n    fault stop\n    fault crash\n", **FILES)
    assert [action.qualified for action in spec.actions] == ["N.crash", "N.stop"]
