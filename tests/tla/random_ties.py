"""Random models with ties. Their modules, their configuration and the library name the same words in other orders."""

from random import Random

# Some are identifiers of the standard modules, of the community modules or of the module that TLC adds for traces.
FIELDS = [
    "a", "b", "n", "s", "x", "val", "out", "seq", "acc", "base", "fun", "op", "node", "edge", "level", "state",
    "zeta", "alpha", "msg", "to", "from", "kind", "busy", "idle",
]  # fmt: skip
STRINGS = [*FIELDS, "", "7", "0", "Init", "TRUE", "IN", "in", "not yet", "n2", "k1", "commit", "abort", "Len"]
MODEL_VALUES = ["n1", "n2", "k1", "zed", "abe"]
LIBRARIES = [
    "Naturals", "Sequences", "FiniteSets", "TLC", "Bags", "TLCExt",
    "Functions", "FiniteSetsExt", "SequencesExt", "BagsExt", "Graphs",
]  # fmt: skip

FORMS = [
    "<<?, ?>>",
    r"{<<?, {? : y# \in {?}}>> : z# \in {?}, w# \in {?}}",
    r"{z# \in {?} : z# = ?}",
    "LET l# == ? m#(p#) == ? IN <<?, l#>>",
    r"LET f#[z# \in {?}] == ? IN <<?>>",
    "[[@ |-> ?] EXCEPT ![?] = ?, !.@ = ?]",
    "CASE ? = ? -> ? [] OTHER -> ?",
    "IF ? = ? THEN ? ELSE ?",
    r"\E z# \in {?}, y# \in {?} : z# = ?",
    r"[z# \in {?} |-> ?]",
    r"[@ : {?}] \X [{?} -> {?}]",
    "LET J# == INSTANCE Leaf WITH Second <- ?, First <- ? IN J#!Use(?)",
]
"""Expressions that only rank words: `?` is a string, `@` is a field, and `#` makes a name unique."""


class RandomModel:
    """`text` has the form of `constructs.txt`. Its variable `picks` has the positions that the `ties` take."""

    def __init__(self, seed):
        self._chance, self._count = Random(seed), 0
        chance = self._chance
        settings = [f"M{number} = {name}" for number, name in enumerate(chance.sample(MODEL_VALUES, 3))]
        settings.append("Names = {" + ", ".join(f'"{x}"' for x in chance.sample(STRINGS, chance.randrange(3))) + "}")
        chance.shuffle(settings)
        extended = ["Integers", "Base", *chance.sample(LIBRARIES, chance.randrange(3))]
        self._has_folds = chance.random() < 0.5
        extended += ["FiniteSetsExt", "SequencesExt", "Sequences"] * self._has_folds
        chance.shuffle(extended := [*dict.fromkeys(extended)])
        self.ties = [self._tie() for _ in range(12)]
        ties = (f"Tie{number} == {tie}" for number, tie in enumerate(self.ties))
        units = [*self._definitions(), "Ot == INSTANCE Other", self._nested_module(), *ties]
        chance.shuffle(units)
        self.text = "\n".join([
            f"EXTENDS {', '.join(extended)}",
            "CONSTANTS M0, M1, M2, Names\nVARIABLE picks",
            r"SetOf(list) == {list[pos] : pos \in DOMAIN list}",
            r"Index(list, item) == CHOOSE pos \in DOMAIN list : list[pos] = item",
            *units,
            f"Init == picks = <<{', '.join(f'Tie{number}' for number in range(len(self.ties)))}>>",
            "Next == UNCHANGED picks",
            "++ Base", *self._imports("Deep"), *self._definitions(),
            "++ Other", *self._imports("Deep"), *self._definitions(),
            "++ Deep", *self._imports(), *self._definitions(),
            "++ Leaf", "CONSTANTS First, Second", self._fill("Use(used) == <<?, ?>>"),
            f"-- CONSTANTS {' '.join(settings)}\n",
        ])  # fmt: skip

    def _fill(self, form):
        self._count += 1
        chance = self._chance
        parts = {"?": lambda: f'"{chance.choice(STRINGS)}"', "@": lambda: chance.choice(FIELDS)}
        return "".join(parts[x]() if x in parts else x for x in form.replace("#", str(self._count)))

    def _definitions(self):
        forms = self._chance.sample(FORMS, self._chance.randrange(1, 3))
        return [self._fill(f"Def# == {form} \\* ? @") for form in forms]

    def _imports(self, *own):
        names = [x for x in (*own, self._chance.choice(LIBRARIES)) if self._chance.random() < 0.6]
        extended = [x for x in names if self._chance.random() < 0.5]
        instances = (self._fill(f"In# == INSTANCE {x}") for x in names if x not in extended)
        return [f"EXTENDS {', '.join(extended)}"] * bool(extended) + [*instances]

    def _nested_module(self):
        library = self._chance.choice(["Naturals", "Bags", "TLC"])
        return self._fill(f"---- MODULE Inner ----\nIn# == INSTANCE {library}\nDef# == <<?, ?>>\n====")

    def _element(self, kind):
        chance = self._chance
        match kind:
            case "model value":
                return chance.choice(["M0", "M1", "M2"])
            case "mixed":
                return self._element(chance.choice(["string", "string", "model value"]))
            case "computed":
                return self._fill(chance.choice(["?", r"? \o ?"]))
            case "record":
                first, second = chance.sample(FIELDS, 2) if chance.random() < 0.5 else ("kind", "to")
                return self._fill(f"[{first} |-> ?, {second} |-> ?]")
            case "set":
                return self._fill(chance.choice(["{?, ?}", "{?, ?}", "{?, ?, ?}"]))
            case "tuple":
                return self._fill(f"<<{self._element('model value')}, ?>>")
            case "function":
                return self._fill(rf"[key# \in {{?, ?}} |-> {self._element('mixed')}]")
        return self._fill("?")

    def _tie(self):
        chance = self._chance
        kinds = ["string", "string", "model value", "mixed", "record", "set", "tuple", "function"]
        kind = chance.choice(kinds + ["computed"] * self._has_folds)
        items = "<<" + ", ".join(self._element(kind) for _ in range(chance.randint(2, 4))) + ">>"
        push = "LAMBDA it#, rest# : Append(rest#, Index(list#, it#))"
        forms = [r"Index(list#, CHOOSE it# \in SetOf(list#) : TRUE)"] * 2
        forms.append(r"Index(list#, CHOOSE it# \in SetOf(list#) : it# /= list#[1] \/ SetOf(list#) = {it#})")
        if self._has_folds:
            forms += [
                "FoldLeft(LAMBDA rest#, it# : Append(rest#, Index(list#, it#)), <<>>, SetToSeq(SetOf(list#)))",
                f"FoldSet({push}, <<>>, SetOf(list#))",
                rf"FoldFunction({push}, <<>>, [at# \in SetOf(list#) |-> at#])",
            ]
        text = f"LET list# == {items} IN {chance.choice(forms)}"
        return self._fill(text)
