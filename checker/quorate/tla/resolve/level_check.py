"""Warnings about levels for which SANY refuses a module, such as a prime on an action, even in an unused definition.

Each level here is a lower bound of SANY's: a name that this pass does not know is constant. It ignores proofs.
"""

from collections import ChainMap
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from tree_sitter import Node

from quorate.source import Diagnostic, Severity
from quorate.tla.read.long_forms import distinct_parts
from quorate.tla.read.modules import PROOF_NODE_TYPES, Module, Modules, text_of
from quorate.tla.resolve.expressions import Level
from quorate.tla.resolve.scopes import child, children, name_of, symbol_name


@dataclass(frozen=True, eq=False)
class _Parameter:
    """A parameter of an operator, or a constant or a variable of a module."""

    level: Level = Level.CONSTANT


class _LevelBound(NamedTuple):
    """An expression has at least this `level`, and that of all that replaces its `parameters`."""

    level: Level = Level.CONSTANT
    parameters: frozenset[_Parameter] = frozenset()

    def substitute(self, given: Mapping[_Parameter, _LevelBound]) -> _LevelBound:
        kept = _LevelBound(self.level, self.parameters.difference(given))
        return _join([kept, *(given[parameter] for parameter in self.parameters if parameter in given)])


@dataclass(frozen=True)
class _Operator:
    """The meaning of a name. An instance has `members`, which take its `parameters` before their own."""

    result: _LevelBound = field(default_factory=_LevelBound)
    parameters: tuple[_Parameter, ...] | None = None
    """None if the level of each argument counts."""
    members: Mapping[str, _Operator] = field(default_factory=dict)

    def substitute(self, given: Mapping[_Parameter, _LevelBound]) -> _Operator:
        members = {name: member.substitute(given) for name, member in self.members.items()}
        return replace(self, result=self.result.substitute(given), members=members)


@dataclass
class _Exports:
    """`limits` has the highest level that can replace a parameter, if that is not temporal."""

    definitions: dict[str, _Operator] = field(default_factory=dict)
    parameters: dict[str, _Parameter] = field(default_factory=dict)
    limits: dict[_Parameter, Level] = field(default_factory=dict)

    @property
    def is_constant(self) -> bool:
        has_variables = any(parameter.level for parameter in self.parameters.values())
        return not has_variables and not any(operator.result.level for operator in self.definitions.values())


class _Rule(NamedTuple):
    """The level of a built-in operator, and the highest one of each operand. Without a level, the operands give it."""

    level: Level | None
    limits: tuple[Level, ...]


type _Visible = ChainMap[str, _Operator]

_STATE, _ACTION, _TEMPORAL = Level.STATE, Level.ACTION, Level.TEMPORAL
_RULES = {
    **dict.fromkeys(("\\prime", "\\unchanged"), _Rule(_ACTION, (_STATE,))),
    **dict.fromkeys(("step_expr_or_stutter", "step_expr_no_stutter"), _Rule(_ACTION, (_ACTION, _STATE))),
    **dict.fromkeys(("\\always", "\\eventually", "\\leads_to", "\\plus_arrow"), _Rule(_TEMPORAL, ())),
    **dict.fromkeys(("\\eq", "\\neq", "\\in", "\\notin", "\\subseteq"), _Rule(None, (_ACTION, _ACTION))),
    "\\enabled": _Rule(_STATE, (_ACTION,)),
    "\\cdot": _Rule(_ACTION, (_ACTION, _ACTION)),
    "fairness": _Rule(_TEMPORAL, (_STATE, _ACTION)),
}
_STEP_FORMS = {"\\always": "step_expr_or_stutter", "\\eventually": "step_expr_no_stutter"}
"""The only form of an action after each of these operators."""
_CONNECTIVES = frozenset({"\\land", "\\lor", "\\implies", "\\equiv", "\\iff", "conj_list", "disj_list"})
_STRICT = frozenset({"Len", "Head", "Tail", "Append", "SubSeq", "Cardinality"})
"""Operators of the library that have the level of their arguments. `Print`, for example, does not."""
_UNKNOWN = _Operator(parameters=())
_NAMES = ("identifier_ref", "infix_op_symbol", "prefix_op_symbol", "postfix_op_symbol")
_CALLS = ("bound_op", "bound_nonfix_op")
_OPERATIONS = ("bound_infix_op", "bound_prefix_op", "bound_postfix_op")
_LEVEL_DESCRIPTIONS = {
    Level.CONSTANT: "a constant", _STATE: "an expression about one state", _ACTION: "an action",
    _TEMPORAL: "a temporal formula",
}  # fmt: skip


def find_level_mistakes(modules: Modules) -> list[Diagnostic]:
    """Return the warnings about the user's modules, in the order of their places."""
    check = _LevelCheck(modules)
    for name, module in modules.by_name.items():
        if not module.is_nested:
            check.exports_of(name)
    return sorted(check.warnings, key=lambda warning: warning.order)


class _LevelCheck:
    """Reads each module once. The `opaque` parameters are primed or under `ENABLED`, so equal arguments can differ."""

    def __init__(self, modules: Modules) -> None:
        self._modules = modules
        self._exports: dict[str, _Exports] = {}
        self.limits: dict[_Parameter, Level] = {}
        """Those of the parameters of operators."""
        self.opaque: set[_Parameter] = set()
        self.warnings: list[Diagnostic] = []

    def exports_of(self, name: str) -> _Exports:
        if name not in self._exports:
            module = self._modules.by_name.get(name)
            is_read = module and not module.in_library and not module.is_nested
            self._exports[name] = _ModuleCheck(module, self).read_units() if module and is_read else _Exports()
        return self._exports[name]


class _ModuleCheck:
    """Reads one module of the user, and adds its warnings to those of the whole check."""

    def __init__(self, module: Module, check: _LevelCheck) -> None:
        self._module = module
        self._check = check
        self._exports = _Exports()

    def read_units(self) -> _Exports:
        exports, others = self._exports, dict[str, _Operator]()
        visible = ChainMap(exports.definitions, others)
        for unit in children(self._module.node):
            match unit.type:
                case "extends":
                    for base in (self._check.exports_of(text_of(name)) for name in children(unit)):
                        exports.definitions |= base.definitions
                        exports.parameters |= base.parameters
                        for parameter, limit in base.limits.items():
                            self._limit_parameter(parameter, limit)
                    others |= _parameters_as_operators(exports.parameters)
                case "constant_declaration" | "variable_declaration":
                    level = _STATE if unit.type == "variable_declaration" else Level.CONSTANT
                    for name in children(unit):
                        exports.parameters.setdefault(name_of(name), _Parameter(level))
                    others |= _parameters_as_operators(exports.parameters)
                case "local_definition":
                    others |= self._read_unit(children(unit)[0], visible)
                case _:
                    exports.definitions |= self._read_unit(unit, visible)
        return exports

    def _read_unit(self, unit: Node, visible: _Visible) -> Mapping[str, _Operator]:
        """Check a unit of the module or of a `LET`, and return the names that it adds."""
        match unit.type:
            case "instance":
                return self._read_instance(unit, visible)
            case "module_definition" | "operator_definition":
                operator = self._read_operator(children(unit, "parameter"), child(unit, "definition"), visible)
                return {name_of(child(unit, "name")): operator}
            case "function_definition":
                return {name_of(child(unit, "name")): _Operator(self._infer_level(unit, visible), ())}
            case "assumption":
                bound = self._infer_level(body := children(unit)[-1], visible)
                if bound.level:
                    self._warn(body, "this assumption reads a variable", "move it to `Init`, or make it an invariant")
                self._require_max_level(body, bound._replace(level=Level.CONSTANT), _ACTION)
            case "theorem":
                self._infer_level(unit, visible)
        return {}

    def _read_operator(self, names: Sequence[Node], body: Node, visible: _Visible) -> _Operator:
        named = {name_of(name): _Parameter() for name in names}
        parameters = (*named.values(),)
        inner = visible.new_child(_parameters_as_operators(named))
        self._check.limits |= dict.fromkeys(parameters, _TEMPORAL)
        if body.type == "instance":
            return _Operator(parameters=parameters, members=self._read_instance(body, inner))
        return _Operator(self._infer_level(body, inner), parameters)

    def _read_instance(self, instance: Node, visible: _Visible) -> dict[str, _Operator]:
        name, *substitutions = children(instance)
        exports = self._check.exports_of(text_of(name))
        written = {name_of(children(each)[0]): children(each)[-1] for each in substitutions}
        given: dict[_Parameter, _LevelBound] = {}
        for word, parameter in exports.parameters.items():
            node = written.get(word, name)
            operator = self._read_argument(node, visible) if word in written else visible.get(word, _UNKNOWN)
            given[parameter] = bound = _level_without_parameters(operator)
            subject = "an operator" if word.startswith("\\") else f"`{word}`"
            limit = exports.limits.get(parameter, _TEMPORAL) if exports.is_constant else parameter.level
            if bound.level > limit:
                message = f"{subject} of `{text_of(name)}` cannot be replaced by {_LEVEL_DESCRIPTIONS[bound.level]}"
                self._warn(node, message, "declare it with `VARIABLE` there, or replace it by a constant")
            elif self._check.opaque.intersection(operator.parameters or ()):
                message = f"{subject} of `{text_of(name)}` is replaced by an operator that primes a parameter"
                self._warn(node, message, "pass the primed value as a further argument")
        return {word: operator.substitute(given) for word, operator in exports.definitions.items()}

    # --- expressions --------------------------------------------------------------------------------

    def _infer_level(self, node: Node, visible: _Visible) -> _LevelBound:
        parts = children(node)
        match node.type:
            case kind if kind in _NAMES or kind in _CALLS or kind == "prefixed_op":
                return self._apply(*self._resolve(node, visible), visible)
            case kind if kind in _OPERATIONS:
                name = symbol_name(child(node, "symbol"))
                operands = [part for part in node.named_children if part != node.child_by_field_name("symbol")]
                if name in visible:
                    return self._apply(visible[name], operands, visible)
                return self._apply_built_in(name, operands, visible)
            case "tuple_literal" | "finite_set_literal":
                parts = distinct_parts(node)
            case "let_in":
                inner = visible.new_child()
                for unit in children(node, "definitions"):
                    inner |= self._read_unit(unit, inner)
                return self._infer_level(child(node, "expression"), inner)
            case "lambda":
                return _level_without_parameters(self._read_argument(node, visible))
            case "record_value":
                return self._infer_level(parts[0], visible)
            case "label":
                return self._infer_level(parts[-1], visible)
            case "unbounded_quantification" if child(node, "quantifier").type.startswith("temporal"):
                self._infer_level(parts[-1], visible)
                return _LevelBound(_TEMPORAL)
            case kind if kind in (
                "except_update_record_field",
                "subexpression",
                "string",
                "nat_number",
                *PROOF_NODE_TYPES,
            ):
                return _LevelBound()
        return self._apply_built_in(node.type, parts, visible)

    def _resolve(self, node: Node, visible: _Visible) -> tuple[_Operator, list[Node]]:
        """Return the operator and all the arguments of `Op(a)` or `I(a)!Op(b)`."""
        steps = [node]
        if node.type == "prefixed_op":
            prefix, last = children(node)
            steps = [*((children(step) or [step])[0] for step in children(prefix)), last]
        names: Mapping[str, _Operator] = visible
        operator = _UNKNOWN
        outer = tuple[_Parameter, ...]()
        arguments = list[Node]()
        for step in steps:
            head, *step_arguments = children(step) if step.type in _CALLS else [step]
            operator = names.get(name_of(head)) or (_Operator() if name_of(head) in _STRICT else _UNKNOWN)
            outer += operator.parameters or ()
            names = operator.members
            arguments += step_arguments
        return replace(operator, parameters=outer) if steps[1:] else operator, arguments

    def _read_argument(self, node: Node, visible: _Visible) -> _Operator:
        """Return the meaning of an argument, which can be an operator."""
        if node.type == "lambda":
            *names, body = children(node)
            return self._read_operator(names, body, visible)
        if node.type in _NAMES or node.type == "prefixed_op":
            operator, arguments = self._resolve(node, visible)
            if not arguments:
                return operator
        return _Operator(self._infer_level(node, visible), ())

    def _apply(self, operator: _Operator, arguments: Sequence[Node], visible: _Visible) -> _LevelBound:
        bounds = [self._infer_level(argument, visible) for argument in arguments]
        if operator.parameters is None:
            return _join([operator.result, *bounds])
        if len(operator.parameters) != len(arguments):
            return _level_without_parameters(operator)
        for parameter, argument, bound in zip(operator.parameters, arguments, bounds, strict=True):
            self._require_max_level(argument, bound, self._check.limits[parameter])
            if parameter in self._check.opaque:
                self._check.opaque |= bound.parameters
        return operator.result.substitute(dict(zip(operator.parameters, bounds, strict=True)))

    def _apply_built_in(self, kind: str, operands: Sequence[Node], visible: _Visible) -> _LevelBound:
        bounds = [self._infer_level(operand, visible) for operand in operands]
        level, limits = _RULES.get(kind) or _Rule(None, ())
        for operand, bound, limit in zip(operands, bounds, limits, strict=False):
            self._require_max_level(operand, bound, limit)
            if limit is _STATE or kind == "\\enabled":
                self._check.opaque |= bound.parameters
        is_joined_to_temporal = kind in _CONNECTIVES and any(bound.level is _TEMPORAL for bound in bounds)
        if is_joined_to_temporal or (level is _TEMPORAL and not limits):
            for operand, bound in zip(operands, bounds, strict=True):
                if bound.level is _ACTION and not _is_allowed_step(kind, operand):
                    hint = "write `[][A]_vars` or `<><<A>>_vars` for the action `A`"
                    self._warn(operand, "this action is used as a temporal formula", hint)
        return _join(bounds) if level is None else _LevelBound(level)

    # --- warnings -----------------------------------------------------------------------------------

    def _require_max_level(self, node: Node, bound: _LevelBound, limit: Level) -> None:
        """Warn if an expression is above a limit, and apply the limit to its parameters."""
        if bound.level > limit:
            hint = "remove its primes" if bound.level is _ACTION else "combine it only with logical operators"
            self._warn(node, f"{_LEVEL_DESCRIPTIONS[bound.level]} is not allowed here", hint)
        for parameter in bound.parameters:
            self._limit_parameter(parameter, limit)

    def _limit_parameter(self, parameter: _Parameter, limit: Level) -> None:
        limits = self._check.limits if parameter in self._check.limits else self._exports.limits
        limits[parameter] = min(limit, limits.get(parameter, _TEMPORAL))

    def _warn(self, node: Node, message: str, hint: str) -> None:
        message = f"{message}, so TLC refuses the module"
        span = self._module.span(node)
        self._check.warnings.append(Diagnostic("Q1120", message, span, hint, severity=Severity.WARNING))


def _is_allowed_step(operator: str, action: Node) -> bool:
    """Whether an action can follow this operator. SANY does not look into a `LET` or a label."""
    while action.type == "parentheses":
        action = children(action)[-1]
    return operator in _STEP_FORMS and action.type in (_STEP_FORMS[operator], "let_in", "label")


def _join(bounds: Iterable[_LevelBound]) -> _LevelBound:
    level = Level.CONSTANT
    parameters = frozenset[_Parameter]()
    for bound in bounds:
        level = max(level, bound.level)
        parameters = parameters | bound.parameters
    return _LevelBound(level, parameters)


def _parameters_as_operators(parameters: Mapping[str, _Parameter]) -> dict[str, _Operator]:
    return {name: _Operator(_LevelBound(each.level, frozenset([each]))) for name, each in parameters.items()}


def _level_without_parameters(operator: _Operator) -> _LevelBound:
    return operator.result.substitute(dict.fromkeys(operator.parameters or (), _LevelBound()))
