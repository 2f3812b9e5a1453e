"""A lemma about a translation is printed as TLA+ with the same meaning, which the importer and TLC both read."""

import re
from pathlib import Path
from random import Random

import pytest
from quorate.export.helpers import HELPERS
from quorate.export.tla import ExportedModule
from quorate.infer.clauses.gates import GateList
from quorate.infer.clauses.grammar.vocabulary import ClauseGrammar, CubeLiteral
from quorate.infer.clauses.tables import Tables
from quorate.infer.text.formulas import clause_texts
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.overrides import with_overrides
from quorate.language import types as ty
from quorate.language.load import make_expression_reader
from quorate.language.passes.pipelines import prepare_for_stepping
from quorate.tla.importing.decoding import Decoder
from quorate.tla.importing.importer import Import
from quorate.tla.proof_mapping.printer import ModulePrinter
from quorate.tla.request import ForProof, Request

from tests.catalogue import THOROUGH
from tests.export.tlc import needs_tlc, tlc
from tests.tla.importing import written

MODULES = {
    "sentinels": r"""CONSTANTS Worker, Nobody, Lost
VARIABLES pc, owner, last, seen, queue
Init == /\ pc = [p \in Worker \cup {"clock"} |-> "idle"] /\ owner = Nobody /\ last = Lost
        /\ seen = {Lost} /\ queue = <<>>
Take(w) == owner = Nobody /\ owner' = w /\ pc' = [pc EXCEPT ![w] = "busy"] /\ UNCHANGED <<last, seen, queue>>
Leave(w) == /\ owner = w /\ owner' = Nobody /\ last' = w /\ seen' = seen \cup {last}
            /\ pc' = [pc EXCEPT ![w] = "idle"] /\ UNCHANGED queue
Tick == /\ Len(queue) < 2 /\ queue' = Append(queue, [by |-> owner, at |-> Len(queue)])
        /\ pc' = [pc EXCEPT !["clock"] = "busy"] /\ UNCHANGED <<owner, last, seen>>
Next == Tick \/ \E w \in Worker : Take(w) \/ Leave(w)
Inv == TRUE
-- CONSTANTS Worker = {a, b} Nobody = Nobody Lost = Lost INVARIANT Inv""",
    "unions": r"""CONSTANTS Reader, Writer, Nil
VARIABLES at, entry, copy, level, tasks
Init == /\ at = [p \in Reader \cup Writer |-> "start"] /\ entry = Nil /\ copy = Nil /\ level = Nil
        /\ tasks = [p \in Reader \cup {0} |-> "start"]
Make(w) == /\ entry' \in {[sealed |-> FALSE], [by |-> w]} /\ at' = [at EXCEPT ![w] = "end"]
           /\ tasks' = [tasks EXCEPT ![0] = "end"] /\ UNCHANGED <<copy, level>>
Seal == entry # Nil /\ entry' = [sealed |-> TRUE] /\ copy' = "kept" /\ level' \in 0..2 /\ UNCHANGED <<at, tasks>>
Read(r) == /\ entry' = Nil /\ at' = [at EXCEPT ![r] = "end"] /\ tasks' = [tasks EXCEPT ![r] = "end"]
           /\ UNCHANGED <<copy, level>>
Next == Seal \/ (\E w \in Writer : Make(w)) \/ \E r \in Reader : Read(r)
Inv == TRUE
-- CONSTANTS Reader = {r1, r2} Writer = {w1} Nil = Nil INVARIANT Inv""",
    "messages": r"""CONSTANTS Node, Quorum, None
ASSUME \A p, q \in Quorum : p \cap q # {}
VARIABLES msgs, vote, table
Init == msgs = {} /\ vote = [n \in Node |-> None] /\ table = <<>>
Ask(n) == \E t \in 1..2 : /\ msgs' = msgs \cup {[type |-> "ask", from |-> n, term |-> t]}
                          /\ table' = (n :> t) @@ table /\ UNCHANGED vote
Grant(n) == \E m \in msgs : /\ m.type = "ask" /\ vote' = [vote EXCEPT ![n] = m.from] /\ UNCHANGED table
                            /\ msgs' = msgs \cup {[type |-> "grant", from |-> n, term |-> m.term, old |-> vote[n]]}
Next == \E n \in Node : Ask(n) \/ Grant(n)
Won(n) == \E q \in Quorum : \A v \in q : vote[v] = n
Inv == \A a, b \in Node : Won(a) /\ Won(b) => a = b
Few == Cardinality(msgs) < 4
-- CONSTANTS Node = {a, b} Quorum = {{a}, {a, b}} None = None INVARIANT Inv CONSTRAINT Few""",
}
CLAUSES, STATES = 40, 60
INFINITE = r"\\[AE] [^:]*\b(Nat|Int)\b"


class Translation:
    def __init__(self, path, lemmas=()):
        self.imported = Import(Request(path, purpose=ForProof(), lemmas=lemmas))
        self.runs, self.spec = self.imported.runs, self.imported.loaded.written
        self.printer = ModulePrinter(self.imported.loaded.spec, self.runs.written, self.runs.translation)
        self.read = make_expression_reader(self.spec, {})
        decl = with_overrides(self.spec, self.spec.instances[0], dict.fromkeys(self.runs.written.types.limits, "4"))
        self.interpreter = Interpreter(instantiate(prepare_for_stepping(self.spec, decl), decl))

    def tla(self, text):
        return self.printer.text(self.read(text, ty.Bool()))

    def values(self, state):
        """Return a state of the spec as one of the module."""
        decoder, domains = Decoder(self.runs.written, self.runs.translation), self.interpreter.domains(state)
        names, types = self.runs.written.variables, self.runs.translation.ty
        pairs = zip(self.interpreter.spec.variables, state, strict=False)
        return {
            names[v.name]: decoder.decoder_for(v.type, types.variable_type(names[v.name]), domains)(x) for v, x in pairs
        }

    def successors(self, state):
        return [after for _, after in self.interpreter.expand(state).steps]


def random_clauses(spec, chance):
    """Return the texts of clauses as the search makes them, but of any truth value."""
    grammar, formulas = ClauseGrammar(GateList(Tables(spec))), []
    while len(formulas) < CLAUSES:
        types, literals = chance.choice(grammar.templates[:12]).types, []
        for number in chance.sample(range(len(grammar.families)), 3):
            holes = grammar.families[number].pattern.phrase.holes
            if {*holes} <= {*types}:
                variables = tuple(chance.choice([i for i, x in enumerate(types) if x == hole]) for hole in holes)
                literals.append(CubeLiteral(number, variables, chance.random() < 0.6))
        if literals and grammar.can_write(formula := grammar.formula(types, literals)):
            formulas.append(formula)
    return clause_texts(spec, formulas)


def walk_together(first, second, chance):
    """Yield pairs of states of two translations that stand for the same state of the module."""
    for number in range(STATES):
        if number % 6 == 0:
            one, other = next(first.interpreter.initial()), next(second.interpreter.initial())
        yield one, other
        one = chance.choice(first.successors(one))
        other = next(each for each in second.successors(other) if second.values(each) == first.values(one))


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(8 if THOROUGH else 1))
@pytest.mark.parametrize("name", MODULES)
def test_a_random_lemma_has_one_meaning_as_it_is_found_printed_and_read_again(name, seed, tmp_path):
    path, chance = written(tmp_path, MODULES[name]), Random(seed)
    first = Translation(path)
    clauses = random_clauses(first.spec, chance)
    printed = {first.tla(clause): clause for clause in clauses}
    assert not {word for text in printed for word in re.findall(r"\w+", text)} & HELPERS.keys()
    finite = {text: clause for text, clause in printed.items() if not re.search(INFINITE, text)}
    second, module = Translation(path, [*finite]), first.imported.module
    origins = {name: each.origin for name, each in second.runs.written.properties.items()}
    formulas = [
        (
            first.read(clause, ty.Bool()),
            module.define_expression("test", text).text,
            [x for each in second.spec.properties if origins.get(each.name) == f"Lemma{number}" for x in each.clauses],
        )
        for number, (text, clause) in enumerate(finite.items(), 1)
    ]
    truths = set()
    for one, other in walk_together(first, second, chance):
        for texts, (found, word, read_again) in zip(finite.items(), formulas, strict=True):
            truths.add(truth := first.interpreter.holds([found], one))
            assert module.reference.value(word, first.values(one)) == truth, texts
            assert second.interpreter.holds(read_again, other) == truth, texts
    assert truths == {True, False} and len(finite) > CLAUSES // 2


@pytest.mark.tlc
@needs_tlc
@pytest.mark.parametrize("name", MODULES)
def test_tlc_evaluates_random_lemmas(name, tmp_path):
    path = Path(written(tmp_path, MODULES[name]))
    translation = Translation(str(path))
    printed = [translation.tla(each) for seed in range(3) for each in random_clauses(translation.spec, Random(seed))]
    finite = [text for text in printed if not re.search(INFINITE, text)]
    claims = "".join(f"    /\\ ({text}) \\in BOOLEAN\n" for text in finite)
    text = path.read_text().replace("====", f"Defined ==\n{claims}====")
    output = tlc(ExportedModule("Main", text, {}), path.with_suffix(".cfg").read_text() + "INVARIANT Defined", tmp_path)
    assert "No error has been found" in output, output


@pytest.mark.costly(per_commit=2)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "lemma", "expected"),
    [
        (
            "sentinels",
            "owner == last",
            "IF owner # Nobody THEN \\E x \\in Worker : owner = x /\\ last = x ELSE last = Lost",
        ),
        ("sentinels", "pc[clock] == busy", 'pc["clock"] = "busy"'),
        (
            "sentinels",
            "owner in seen",
            "IF owner # Nobody THEN \\E x \\in Worker : owner = x /\\ x \\in seen ELSE Lost \\in seen",
        ),
        (
            "sentinels",
            "forall i in Length: 0 < i <= length(queue) => queue[i].at < i",
            "\\A i \\in 1 .. Len(queue) : queue[i].at < i",
        ),
        ("unions", "forall r in Reader: at[r] == end", '\\A r \\in Reader : at[r] = "end"'),
        ("unions", "level is Int => level < 2", "level \\in Int => level < 2"),
        ("unions", "tasks[0] == end", '0 \\in DOMAIN tasks /\\ tasks[0] = "end"'),
        ("unions", "entry == Nil", "entry = Nil"),
        (
            "messages",
            "forall n in Node, t in Natural: table[n] == t => t < 3",
            "\\A n \\in Node : n \\in DOMAIN table /\\ 0 <= table[n] => table[n] < 3",
        ),
        (
            "messages",
            "(sum m in msgs: m.term) < 9",
            "(LET RECURSIVE Total(_) Total(rest) == IF rest = {} THEN 0 ELSE LET m == CHOOSE m \\in rest : TRUE IN "
            "Total(rest \\ {m}) + m.term IN Total(msgs)) < 9",
        ),
    ],
)
def test_a_lemma_is_printed_in_the_terms_of_the_module(name, lemma, expected, tmp_path):
    path = written(tmp_path, MODULES[name])
    assert Translation(path).tla(lemma) == expected
    Translation(path, [expected])
