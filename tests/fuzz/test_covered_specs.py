"""The coverage of random specs agrees with an interpreter that logs the value of each condition in the real steps."""

from dataclasses import replace
from pathlib import Path

import pytest
from quorate.check.engines import has_compiler
from quorate.check.instance import check_instance
from quorate.interpret.evaluate import OLD, Evaluator
from quorate.interpret.execute import Executor
from quorate.interpret.interpreter import CompiledSpec, Interpreter, state_readers
from quorate.interpret.spans import span_text
from quorate.language import ir
from quorate.language.load import load_source
from quorate.language.passes.branches import with_branch_flags
from quorate.search.options import Options
from quorate.source import Source, SpecError

from tests.fuzz.campaign import KINDS
from tests.native.agreeing import nothing_expanded

LOG = "log"


def bare(span):
    """The position and the text of a condition without its parentheses."""
    return span.line, span.column + span.text.index(span_text(span)), span_text(span)


def logged(test, span):
    condition = bare(span)

    def value(state, names):
        result = test(state, names)
        names[LOG] = (*names.get(LOG, ()), (condition, bool(result)))
        return result

    return value


class LoggingEvaluator(Evaluator):
    def _compile(self, expr):
        if not isinstance(expr, ir.If):
            return super()._compile(expr)
        test, yes, no = map(self._compile, (expr.condition, expr.then, expr.otherwise))
        test = logged(test, expr.condition.span)
        return lambda s, e: yes(s, e) if test(s, e) else no(s, e)


class LoggingExecutor(Executor):
    def _compile_statement(self, statement):
        def as_if(test):
            values = (ir.Const(each, type=test.type, span=test.span) for each in (True, False))
            return ir.If(test, *values, type=test.type, span=test.span)

        if isinstance(statement, ir.Choice):
            statement = replace(statement, branches=tuple((as_if(test), body) for test, body in statement.branches))
        return super()._compile_statement(statement)

    def compile_action(self, action):
        code = super().compile_action(action)
        return replace(code, run=lambda s, e: e.update({LOG: ()}) or code.run(s, e))


class LoggingInterpreter(Interpreter):
    def _compile_spec(self, domains):
        evaluator = LoggingEvaluator(domains, state_readers(self.instance))
        return CompiledSpec(self.spec, evaluator, LoggingExecutor(evaluator, self.spec))

    def outcomes(self, states):
        found = set()
        for state in states:
            for enter in self.machine(state)._actions:
                enter(state, {OLD: state}, lambda _, out, names: isinstance(out, list) and found.update(names[LOG]))
        return found


def compare(source, engine):
    """Returns the branches that were compared."""
    spec = load_source(Source("random.spec", source)).spec
    written = {
        (b.kind, span_text(b.condition), b.span.line, b.span.column): b.condition
        for b in with_branch_flags(spec).branches
    }
    if not written:
        return []
    kept, decl, options = [], spec.instances[0], Options(depth=5, states=300, stop_at_first=False, symmetry=False)
    try:
        plain = check_instance(spec, decl, replace(options, keep_states=kept.append), engine="interpreter")
    except SpecError:  # such as constants that contradict the assumptions
        return []
    if plain.cut or not kept:
        return []
    verdict = check_instance(spec, decl, replace(options, states=None, coverage=True), engine=engine)
    assert (verdict.assurance, verdict.census) == (plain.assurance, plain.census)
    states, searched = list(kept[0]), kept[0].interpreter
    outcomes = LoggingInterpreter(searched.instance).outcomes(states[: len(states) - plain.census.frontier])
    measured = [each for each in verdict.coverage.branches if each.taken is not None]
    for each in measured:
        condition = written[each.kind, each.condition, each.place.line, each.place.column]
        assert each.taken is ((bare(condition), "else" not in each.kind) in outcomes), each
    columns = range(len(searched.spec.variables))
    counts = [(len({s[i] for s in states}), len({s[:i] + s[i + 1 :] for s in states})) for i in columns]
    rows = [(v.values, v.without) for v in verdict.coverage.spread.variables if v.name != "all messages"]
    assert sorted(rows) == sorted(counts)
    return measured


@pytest.mark.slow
def test_coverage_agrees_with_a_log_of_conditions():
    branches = []
    for family in ("safety", "disks", "steps"):
        for number in range(5):
            engine = "plain" if number == 1 and has_compiler() else "interpreter"
            branches += compare(KINDS[family][0](1, number), engine)
    assert {each.taken for each in branches} == {True, False}


@pytest.mark.slow
@pytest.mark.compiler
def test_branches_that_are_not_expanded_have_the_same_coverage():
    with nothing_expanded():
        branches = compare((Path(__file__).parents[1] / "native/little/calls.spec").read_text(), "plain")
        branches += compare(KINDS["steps"][0](1, 1), "plain")
    assert {each.taken for each in branches} == {True, False}
