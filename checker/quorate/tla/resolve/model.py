"""Loads the modules, and applies the configuration to them."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import NamedTuple

from tree_sitter import Node

from quorate.source import Span, did_you_mean
from quorate.support.plurals import count
from quorate.tla.errors import (
    BadConfiguration,
    BadModule,
    Refusal,
    UnknownName,
    Unsupported,
    UntranslatedEffect,
    UntranslatedLevel,
)
from quorate.tla.read.configuration import Configuration, Setting, Word
from quorate.tla.read.java_overrides import overridden_definitions, overrides_in_any_model
from quorate.tla.read.modules import Module, Modules, text_of
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Instantiation, Level, Op, walk_reachable
from quorate.tla.resolve.hidden_names import ShadowingCheck
from quorate.tla.resolve.missing_operators import omitted_operators
from quorate.tla.resolve.nested import find_enclosing_scope, unsupported_use_error
from quorate.tla.resolve.reader import BUILT_IN, Reader, function_binder, literal, unsupported_expr
from quorate.tla.resolve.scopes import (
    Alias,
    Instance,
    Meaning,
    Parameter,
    Scope,
    child,
    children,
    definition_key,
    is_of_library,
    name_of,
)
from quorate.tla.resolve.tables import assume_entries, define_by_value
from quorate.tla.resolve.theorems import PropertyReader, theorem_error
from quorate.tla.values.forms import ModelValue, Order, Value, is_same

type _Declare = Callable[[Node, Scope, bool], Meaning]
"""Gives a meaning to a constant or, if the last argument is true, to a variable."""

_REPLACEABLE = ("Nat", "Int", "Real", "Seq", "IOEnv", "TLCGet", "TLCSet")
"""The operators of the library that can have a setting. For others, TLC's result depends on its own Java code."""
_SYMBOLS = {"Nat": "ℕ", "Int": "ℤ", "Real": "ℝ"}  # noqa: RUF001
_ARITHMETIC = "plus minus mul pow div mod negative lt gt leq geq dots_2"
_BUILT_IN_NAMES = {
    "Integers": ("Nat", "Int", *(f"\\{name}" for name in _ARITHMETIC.split())),
    "Sequences": ("Seq", "Len", "Head", "Tail", "Append", "SubSeq", "SelectSeq", "\\circ"),
    "FiniteSets": ("Cardinality",),
    "TLC": ("Assert", "ToString", "\\map_to", "\\compose"),
}


class Behaviour(NamedTuple):
    """The conjuncts of the initial predicate, `Next` and `vars` of `[][Next]_vars`, and the other conjuncts."""

    inits: list[Closure]
    next: Closure
    subscript: Closure | None
    others: list[Closure]
    names_of_others: Sequence[tuple[str, ...]] = ()
    """For each of the `others`, the definitions around it, from the outermost on."""


class Model(Reader):
    """The variables, the `settings` of constants and of replaced definitions, and the formulas of a model.

    `library_overrides` has the places of definitions that replace an operator of the library, and grows as expressions
    are read. `originals` has each setting with what it replaces. If it `is_open`, constants need no values.
    The `free` constants get these values in place of their settings, and `free_settings` has the meaning of each.
    """

    def __init__(
        self,
        modules: Modules,
        config: Configuration,
        order: Order,
        *,
        is_open: bool = False,
        free: Mapping[str, Value] | None = None,
    ) -> None:
        self.modules, self.config, self.order = modules, config, order
        self._free = free or {}
        self.free_settings: dict[Definition, Definition] = {}
        self.variables: dict[str, Span] = {}
        self.assumptions: list[Definition] = []
        self.other_assumptions: list[Definition] = []
        """The axioms, and the assumptions of instances. No check tests them, and no solver gets them."""
        self.conditional_assumptions: set[Definition] = set()
        """The `other_assumptions` of instances with parameters or in a `LET`, which hold only where these are used."""
        self.settings: list[Definition] = []
        self.originals: dict[Definition, tuple[Setting, Meaning]] = {}
        self.library_overrides = dict.fromkeys(overrides_in_any_model(modules))
        self._overridden = overridden_definitions(modules)
        self._given: dict[Span | str, tuple[Value | None, str | None]] = {}
        self._constants: dict[str, Definition] = {}
        self._replaced: dict[Span | str, Definition] = {}
        self._module_settings: set[Definition] = set()
        self._statements: set[Span | str] = set()
        self._theorems: set[Span | None] = set()
        self.root = self._load_module(modules.root, self._declare, {}, None)
        check_hidden_names(modules)
        for setting in config.settings:
            self._apply_setting(setting)
        for word in filter(None, (each.replacement for each in config.settings)):
            self._resolve_config_name(word)
        for name, constant in self._constants.items():
            if constant.span not in self._replaced and not is_open:
                hint = f"add `CONSTANT {name} = …` to `{config.source.name}`"
                raise BadConfiguration(f"the constant `{name}` has no value", constant.span, hint)
        for table, operator in self.free_settings.items():
            self.assumptions[:0] = assume_entries(table, operator, self.assumptions) if operator.parameters else []

    def check_constants(self) -> None:
        """Raise BadConfiguration if the setting of a constant reads a variable.

        As in TLC, only an operator with parameters can be replaced by one that does.
        """
        for name, constant in self._constants.items():
            if not constant.parameters and constant.span and self._replaced[constant.span].facts.level:
                hint = "replace it by a definition without variables"
                raise BadConfiguration(f"the setting of the constant `{name}` reads a variable", constant.span, hint)

    def check_names_in_assumptions(self) -> None:
        """Raise the error for a misspelt name or a wrong call in an `ASSUME`, which would leave it unchecked."""
        mistakes = BadModule if self.modules.has_unknown_operators else (BadModule, UnknownName)
        refusals = list[Refusal]()
        for assumption in self.assumptions:
            with suppress(Unsupported):
                parts = (each for each in walk_reachable([assumption]) if isinstance(each, Expr))
                refusals += (each.data for each in parts if isinstance(each.data, mistakes))
        if refusals:
            raise refusals[0]

    def sizes(self) -> tuple[tuple[str, str], ...]:
        """Return the settings for reports. A set of model values is shown by its size. `a = a` is left out."""
        config, rows = self.config, list[tuple[str, str]]()
        for name, value, replacement in (
            (setting.name.written, setting.value, setting.replacement) for setting in config.settings
        ):
            if replacement is not None:
                rows.append((name, f"<- {replacement.written}"))
            elif isinstance(value, frozenset) and value and all(isinstance(each, ModelValue) for each in value):
                rows.append((name, str(len(value))))
            elif value is not None and (text := self.order.text(value)) != name:
                rows.append((name, text))
        return *rows, *(("constraint", each.text) for each in (*config.constraints, *config.action_constraints))

    def has_definition(self, name: str) -> bool:
        return isinstance(self.root.find(name), Definition)

    def add_definition(self, module: Module, values: Iterable[ModelValue]) -> None:
        """Adds the only definition of a module to the root. Raises a Refusal if it has an unknown name."""
        names = {each.name: literal(each, None) for each in values if not self.root.find(each.name)}
        scope = Scope(module, None, self.root, {**names})
        definition = self.root.names[module.name] = self._read_definition(children(module.node)[3], scope)
        assert isinstance(definition, Definition)
        todo, seen = [definition.body], {definition}
        for each in todo:
            if each.op is Op.UNSUPPORTED and not isinstance(each.data, UntranslatedLevel | UntranslatedEffect):
                raise each.data
            todo += each.args
            if isinstance(local := each.data, Definition) and local.local and local not in seen:
                seen.add(local)
                todo.append(local.body)

    def formula_named(self, word: Word) -> Closure:
        """Return a formula that the configuration names."""
        name = word.text
        if "!" in name and word.span.source is not self.config.source:  # as in TLC, the user cannot write this
            return self._formula_in_instance(*name.split("!"))
        if not isinstance(meaning := self._resolve_config_name(word), Definition | Expr):
            hint = did_you_mean(name, self.root.names) or "define it there, or delete it here"
            raise BadConfiguration(f"`{name}` is not defined in `{self.root.module.name}`", word.span, hint)
        if isinstance(meaning, Definition) and meaning.parameters:
            raise BadConfiguration(f"`{name}` has parameters", word.span, "name a definition without parameters")
        if meaning.span in self._theorems and word in self.config.invariants:
            raise theorem_error(name, word.span)
        use = self.read_use(name, (), self.root, meaning.span)
        if word in self.config.properties:
            specification = self.formula_named(self.config.specification) if self.config.specification else None
            use = PropertyReader(specification, self._theorems, word.span).read(use)
        return Closure(use, {})

    def _formula_in_instance(self, *path: str) -> Closure:
        scope = self.root
        for name in path[:-1]:
            instance = scope.find(name)
            assert isinstance(instance, Instance)
            scope = instance.scope_without_arguments
        definition = scope.find(path[-1])
        assert isinstance(definition, Definition)
        return Closure(self.read_use(path[-1], (), scope, definition.span, is_copy=True), {})

    def behaviour(self) -> Behaviour:
        config = self.config
        if config.init and config.next:
            return Behaviour([self.formula_named(config.init)], self.formula_named(config.next), None, [])
        if not config.specification:
            hint = "to explore states, add `SPECIFICATION Spec`, or `INIT Init` and `NEXT Next`"
            start = Span(config.source, 1, 1, 1, 1)
            raise BadConfiguration("the assumptions are true, but the configuration has no behaviour", start, hint)
        inits, steps, others = list[Closure](), list[Closure](), list[Closure]()
        names_of_others = list[tuple[str, ...]]()
        for part, names in _named_conjuncts(self.formula_named(config.specification)):
            whole = part.unfold()
            if part.level <= Level.STATE:
                inits.append(part)
            elif whole.op is Op.ALWAYS and (box := whole.parts[0].unfold()).op is Op.BOX:
                steps.append(box)
            elif part.level is Level.TEMPORAL:
                others.append(part)
                names_of_others.append(names)
            else:
                message = "this conjunct of the specification has an action outside of `[][…]_vars`"
                raise Unsupported(message, part.expr.span, "move it there, or write it directly after `ENABLED`")
        if len(steps) != 1 or not inits:
            message = f"`{config.specification.text}` does not have the form `Init /\\ [][Next]_vars`"
            raise BadConfiguration(message, config.specification.span, "name such a formula, with one `[][…]_vars`")
        action, unchanged = steps[0].parts
        return Behaviour(inits, action, unchanged.parts[0], others, names_of_others)

    @property
    def replaced_definitions(self) -> list[Definition]:
        """The settings that are not those of declared constants."""
        declared = {each.span for each in self._constants.values()}
        return [setting for place, setting in self._replaced.items() if place not in declared]

    def unsubscripted_variables(self) -> list[str]:
        """Return the variables that `[][Next]_vars` may let change without `Next`. As in TLC, they do not."""
        if (subscript := self.behaviour().subscript) is None:
            return []
        named = {each.variable_name() for each in subscript.tuple_items()}
        return [name for name in self.variables if name not in named]

    # --- the configuration --------------------------------------------------------------------------

    def resolve(self, name: str, scope: Scope, *, is_copy: bool = False) -> Meaning:
        original = scope.find(name) or name
        if isinstance(original, Alias):
            return self.resolve(original.name, original.scope)
        if isinstance(original, Definition) and (span := original.span):
            is_contested = name in scope.declaring_scope(name).contested
            self.library_overrides |= {span: None} if is_contested or span in self._overridden else {}
        replaced = (
            self._replaced.get(definition_key(original, name)) if isinstance(original, Definition | str) else None
        )
        if replaced and is_copy and is_of_library(original):
            message = f"`{name}` of the library has a setting, and is also used as `…!{name}` of an instance"
            raise Unsupported(message, replaced.span, f"extend its module, and write `{name}` without the instance")
        if replaced is None or scope.module.in_library:
            return original
        if replaced in self._module_settings:
            return replaced
        holder = scope.declaring_scope(name)
        if is_copy or (name in holder.private and holder.module is not self.root.module):
            if isinstance(original, Definition) and original.at:  # a recursion in the copy would get the setting
                hint = f"name the module in the setting: `{name} <- [Module] Other`"
                raise Unsupported(f"the function `{name}` has a setting, and is also copied", original.span, hint)
            return original
        here, meant = holder.copies.get(name), self.root.copies.get(name)
        mixed = holder.mixed.get(name) or self.root.mixed.get(name)
        if holder is not self.root and (here != meant or mixed):
            message = f"this copies `{name}`, so TLC may not apply its setting in `{scope.module.name}`"
            hint = f"name the module in the setting: `{name} <- [Module] Other`"
            raise Unsupported(message, mixed or here or meant, hint)
        return replaced

    def _resolve_config_name(self, word: Word) -> Meaning:
        if isinstance(meaning := self.resolve(word.text, self.root), Definition) and meaning in self._module_settings:
            hint = f"remove `[…]` from the setting, or define `Other == {word.text}` and write `Other` here"
            raise BadConfiguration(f"TLC ignores the setting of `{word.text}` here", word.span, hint)
        return meaning

    def scope_of(self, module: Module) -> Scope:
        """Return the names within a module, also the `LOCAL` ones."""
        return self._load_module(module, self._unset_constant, {}, Instantiation(None))

    def _apply_setting(self, setting: Setting) -> None:
        name, home = setting.name.text, self.root
        if setting.module is not None:
            if setting.module not in self.modules.by_name:
                raise BadConfiguration(f"there is no module `{setting.module}`", setting.name.span, "correct its name")
            home = self.scope_of(self.modules.by_name[setting.module])
        old = home.find(name) or name
        if is_of_library(old) and (name in home.names or name in BUILT_IN or name in _REPLACEABLE):
            self._check_library_setting(setting, home)
        elif not isinstance(old, Definition):
            is_option = setting.name.span.source is not self.config.source
            if setting.replacement or old != name or "!" in name or is_option:
                hint = did_you_mean(name, self._constants) or "delete this setting"
                raise BadConfiguration(f"`{name}` is not a constant or a definition", setting.name.span, hint)
            return  # TLC allows a value for an unknown name, which declares a model value
        if definition_key(old, name) in self._statements:
            raise BadConfiguration(f"`{name}` is an assumption or a theorem", setting.name.span, "delete this setting")
        span = old.span if isinstance(old, Definition) and old.span else setting.name.span
        if setting.module and not is_of_library(old) and home.copies.get(name):
            message = f"`{setting.module}` has `{name}` from an instance, where it cannot be replaced"
            raise BadConfiguration(message, setting.name.span, "name the module that defines it")
        given = self._final_meaning(setting)
        if not is_same(self._given.setdefault(definition_key(old, name), given), given):
            raise BadConfiguration(f"`{name}` has two settings", setting.name.span, "delete one of them")
        if setting.replacement is None:
            assert setting.value is not None
            parameters, body = old.parameters if isinstance(old, Definition) else (), literal(setting.value, span)
        elif isinstance(new := self.root.find(setting.replacement.text), Definition):
            if isinstance(old, Definition) and len(old.parameters) != len(new.parameters):
                message = f"`{name}` and `{new.name}` have different numbers of parameters"
                raise BadConfiguration(message, setting.replacement.span, "name another definition")
            parameters = tuple(Binder(each.name) for each in new.parameters)
            body = Expr(Op.CALL, tuple(Expr(Op.BOUND, (), span, each) for each in parameters), span, new)
        elif new is not None:
            hint = f"define `Other == {setting.replacement.text}` in the module, and write `Other` here"
            raise Unsupported("only a definition of a module can replace a name", setting.replacement.span, hint)
        else:
            hint = did_you_mean(setting.replacement.text, self.root.names) or "define it in the module"
            raise BadConfiguration(f"`{setting.replacement.text}` is not defined", setting.replacement.span, hint)

        def read() -> Expr:
            if body.op is Op.CALL and body.data is not old:  # the replacement can be replaced, too
                return self.read_use(body.data.name, body.args, self.root, span)
            return body

        definition = meaning = Definition(name, parameters, read, span, setting=True)
        if name in self._free:
            definition, meaning = define_by_value(definition, self._free[name])
            self.free_settings[definition] = meaning
        if self._replaced.get(key := definition_key(old, name)) not in self._module_settings:  # that one reaches copies
            self._replaced[key] = meaning
        self._module_settings |= {meaning} if setting.module else set()
        self.settings.append(definition)
        self.originals[definition] = setting, old

    def _final_meaning(self, setting: Setting) -> tuple[Value | None, str | None]:
        """Return the value that a setting gives, also by naming a constant with a value, or else its replacement."""
        if setting.replacement is None:
            return setting.value, None
        name = setting.replacement.text
        values = (x.value for x in self.config.settings if x.name.text == name and not (x.module or x.replacement))
        return next(((value, None) for value in values), (None, name))

    def _check_library_setting(self, setting: Setting, home: Scope) -> None:
        name, span = setting.name.text, setting.name.span
        if name not in _REPLACEABLE:
            hint = f"use an operator of your own in the module; only {', '.join(_REPLACEABLE)} can be replaced"
            raise Unsupported(f"a setting for `{name}` of the library is not supported", span, hint)
        if setting.replacement is None:
            hint = f"define the value in the module, and write `{name} <- Name`"
            raise BadConfiguration(f"TLC can ignore a value for `{name}` of the library", span, hint)
        if setting.module and not home.find(name):
            raise BadConfiguration(f"`{setting.module}` has no `{name}`", span, "name its module")
        instances = [span for span in self.modules.local_instances if self._may_hide_setting(span, name)]
        if not setting.module and instances:
            message = f"with this `LOCAL INSTANCE`, TLC may not apply the setting of `{name}` in every module"
            hint = f"remove `LOCAL`, or name the library module that defines `{name}`: `{name} <- [Module] Other`"
            raise Unsupported(message, instances[0], hint)

    def _may_hide_setting(self, instance: Span, name: str) -> bool:
        """Whether a `LOCAL INSTANCE` is in the root, or its module or one that it brings mentions an operator."""
        users = {each.name: each for each in self.modules.by_name.values() if not each.in_library}
        holder = next(each for each in users.values() if each.contains(instance))
        words, todo = set[str](), re.findall(r"\w+", instance.text)
        for word in todo:  # the list grows
            todo += re.findall(r"\w+", users[word].text.code) if word in users and word not in words else ()
            words.add(word)
        words.update(re.findall(r"\w+", holder.text.code))
        return holder is self.modules.root or not words.isdisjoint((name, _SYMBOLS.get(name)))

    # --- modules ------------------------------------------------------------------------------------

    def _declare(self, node: Node, scope: Scope, is_variable: bool) -> Meaning:
        name, span = name_of(node), scope.module.span(node)
        if is_variable:
            self.variables[name] = span
            return Expr(Op.VARIABLE, (), span, name)
        self._constants[name] = self._unset_constant(node, scope)
        return self._constants[name]

    def _unset_constant(self, node: Node, scope: Scope, _: bool = False) -> Definition:
        name, span = name_of(node), scope.module.span(node)
        error = BadConfiguration(f"the constant `{name}` is replaced by itself", span, "give it a value")
        return _failing_definition(node, span, error)

    def _load_module(
        self,
        module: Module,
        declare: _Declare,
        loaded: dict[str, Scope],
        mapped: Instantiation | None,
        enclosing: Scope | None = None,
    ) -> Scope:
        if module.is_nested and enclosing is None:
            raise unsupported_use_error(module)
        if module.name in loaded:
            return loaded[module.name]
        names = (*_BUILT_IN_NAMES.get(module.name, ()), *(omitted_operators(module.name) if module.in_library else ()))
        loaded[module.name] = scope = Scope(module, mapped, enclosing, names={name: name for name in names})
        recursive = set[str]()
        for unit in children(module.node):
            match unit.type:
                case "extends":
                    for base in (self.modules.by_name[text_of(each)] for each in children(unit)):
                        self._check_redefinitions(
                            scope, (inner := self._load_module(base, declare, loaded, mapped)).public, is_base=True
                        )
                        scope.include(inner)
                case "constant_declaration" | "variable_declaration":
                    for item in children(unit):
                        arity = sum(part.type == "placeholder" for part in children(item))
                        parameter = Parameter(unit.type == "variable_declaration", arity)
                        if scope.parameters.get(name_of(item)) != parameter:  # SANY ignores an equal declaration
                            _add_name(scope, item, declare(item, scope, parameter.is_variable))
                            scope.parameters[name_of(item)] = parameter
                case "recursive_declaration" if not module.in_library:
                    recursive.update(map(name_of, children(unit)))
                case "local_definition":
                    self.define(children(unit)[0], scope, private=True)
                    scope.private -= recursive & {*map(name_of, children(children(unit)[0], "name"))}  # as in TLC
                case "assumption" | "theorem":
                    self._read_statement(
                        unit,
                        scope,
                        is_assumed=unit.type == "assumption" and mapped is None and unit.children[0].type != "AXIOM",
                    )
                case _:
                    self.define(unit, scope)
        return scope

    def _read_statement(self, node: Node, scope: Scope, *, is_assumed: bool) -> None:
        body = (children(node, "statement") or children(node))[-1]
        names = children(node, "name")
        name = text_of(names[0]) if names else ""
        definition = Definition(name, (), lambda: self.read_expr(body, scope), scope.span(node))
        if is_assumed:
            self.assumptions.append(definition)
        elif node.type == "assumption" and not scope.module.in_library:
            self.other_assumptions.append(definition)
            if scope.mapped and scope.mapped.is_conditional:
                self.conditional_assumptions.add(definition)
        if names:
            scope.names.setdefault(name, definition)
            self._statements.add(definition_key(definition, name))
        if names and node.type == "theorem" and definition.span:
            self._theorems.add(definition.span)

    def define(self, node: Node, scope: Scope, *, private: bool = False) -> None:
        if node.type == "instance":
            inner = self._read_instance(node, scope)
            self._check_redefinitions(
                scope, {name: each for name, each in inner.public.items() if name not in inner.parameters}
            )
            scope.include(inner, node, private=private)
        elif node.type in ("module_definition", "operator_definition", "function_definition"):
            name = child(node, "name")
            meaning = self._read_definition(node, scope)
            self._check_redefinitions(scope, {name_of(name): meaning})
            _add_name(scope, name, meaning)
            scope.private |= {name_of(name)} if private else set()

    def _check_redefinitions(self, scope: Scope, added: Mapping[str, Meaning], *, is_base: bool = False) -> None:
        """Record the new names that replace an operator of the library. Raises Unsupported for an ambiguous one.

        A base that lacks the library is not affected by its operators.
        """
        for name, meaning in added.items():
            if not (isinstance(meaning, Definition | Instance) and meaning.span and (old := scope.find(name))):
                continue
            is_operator = isinstance(old, Definition) and isinstance(meaning, Definition) and meaning.parameters
            if is_of_library(old) and is_base and is_operator and name not in self.config.code:
                scope.contested.add(name)
            elif is_of_library(old):
                self.library_overrides[meaning.span] = None
            elif isinstance(old, Instance) and isinstance(meaning, Instance):
                if not old.span or old.span.text != meaning.span.text:
                    raise Unsupported(f"two instances have the name `{name}`", meaning.span, "rename one of them")
            elif isinstance(old, Definition) and old.span and old.span.text != meaning.span.text:
                for each in (each for each in self.modules.used_by_library if each.contains(old.span)):
                    raise Unsupported(f"`{each.name}` defines `{name}`, too", meaning.span, "rename one of them")

    def _read_definition(self, node: Node, scope: Scope) -> Meaning:
        name = name_of(child(node, "name"))
        body = child(node, "definition")
        names = [name_of(each) for each in children(node, "parameter")]
        span, local = scope.span(node), scope.parent is not None
        if node.type == "module_definition":

            def load(arguments: Sequence[Expr]) -> Scope:
                if len(arguments) != len(names):
                    message = f"the instance `{name}` takes {count(len(names), 'argument')}"
                    raise BadModule(message, span, "correct its use")
                with_arguments = scope.child_scope(dict(zip(names, arguments, strict=True)))
                return self._read_instance(body, with_arguments, is_conditional=bool(names) or local)

            return Instance(load, span)
        if node.type == "operator_definition":
            binders = {each: Binder(each) for each in names}
            inner = scope.child_scope(binders)
            is_list = body.type in ("conj_list", "disj_list")
            parameters = (*binders.values(),)
            read = partial(self.read_expr, body, inner)
            return Definition(name, parameters, read, span, local, is_list=is_list, is_in_java=scope.module.is_in_java)
        return self._read_function(name, node, scope)

    def _read_function(self, name: str, node: Node, scope: Scope) -> Definition:
        """Return the definition of `f[x \\in S] == e`, with an operator for one entry, which can be recursive."""
        bounds = [each for each in children(node) if each.type == "quantifier_bound"]
        span, local = scope.span(node), scope.parent is not None
        parameter = function_binder(bounds)

        def value() -> Expr:
            domain, inner = self.read_function_domain(parameter, bounds, scope)
            entry = self.read_expr(child(node, "definition"), inner)
            is_key = entry.derive(Op.IN, Expr(Op.BOUND, (), span, parameter), domain)
            return entry.derive(Op.IF, is_key, entry, entry.derive(Op.UNDEFINED))

        def whole() -> Expr:
            domain, inner = self.read_function_domain(key := function_binder(bounds), bounds, scope)
            return Expr(Op.FUNCTION, (domain, self.read_expr(child(node, "definition"), inner)), span, binds=(key,))

        at = Definition(name, (parameter,), value, span, local, is_entry=True)
        return Definition(name, (), whole, span, local, at=at)

    def _read_instance(self, node: Node, scope: Scope, *, is_conditional: bool = False) -> Scope:
        name, *substitutions = children(node)
        given = {name_of(children(each)[0]): children(each)[-1] for each in substitutions}
        module = self.modules.by_name[text_of(name)]
        bases = self.modules.bases
        around = scope.mapped.modules if scope.mapped else bases(self.modules.root)
        is_conditional |= bool(scope.mapped and scope.mapped.is_conditional)
        mapped = Instantiation(scope.mapped, around | bases(module), is_conditional)

        def declare(item: Node, home: Scope, is_variable: bool) -> Meaning:
            word, base = name_of(item), home.module
            if base in around and (base not in bases(scope.module) or name_of(given.get(word, item)) != word):
                message = f"TLC can confuse the `{word}` of this instance with that of `EXTENDS {base.name}`"
                hint = f"replace that `EXTENDS` by an `INSTANCE`, or extend a copy of `{base.name}` with another name"
                raise Unsupported(message, scope.span(node), hint)
            if is_variable:
                span = scope.span(given.get(word, name))
                mapped.variables.append(
                    Definition(
                        word,
                        (),
                        lambda: (
                            self.read_expr(given[word], scope)
                            if word in given
                            else self.read_use(word, (), scope, span)
                        ),
                        span,
                        is_variable=True,
                    )
                )
                return mapped.variables[-1]
            if (new := given.get(word)) is None or new.type == "identifier_ref" or new.type.endswith("_op_symbol"):
                return Alias(word if new is None else name_of(new), scope)
            if new.type == "lambda":
                return self.read_expr(new, scope).data  # type: ignore[no-any-return]
            if item.type == "operator_declaration":
                message = f"only a plain name or a `LAMBDA` is supported for the operator `{text_of(item)}`"
                error = Unsupported(message, scope.span(new), "write it in the form `LAMBDA a : I!F(a)`")
                return _failing_definition(item, scope.span(new), error)
            return Definition(word, (), lambda: self.read_expr(new, scope), scope.span(new))

        inner = self._load_module(module, declare, {}, mapped, find_enclosing_scope(module, node, scope))
        for target, *_, value in map(children, substitutions):
            if name_of(target) not in inner.parameters:
                message = f"`{text_of(target)}` is not a constant or a variable of `{text_of(name)}`"
                hint = did_you_mean(text_of(target), inner.parameters) or "delete this substitution"
                raise BadModule(message, scope.span(target), hint)
            if given[name_of(target)] != value:
                raise BadModule(f"`{text_of(target)}` is substituted twice", scope.span(target), "delete one of them")
        return inner


def check_hidden_names(modules: Modules) -> None:
    ShadowingCheck(modules, _BUILT_IN_NAMES).check_modules()


def _failing_definition(declaration: Node, span: Span | None, error: Refusal) -> Definition:
    """Return a constant or an operator that is an error if the model needs it."""
    parameters = tuple(Binder("argument") for each in children(declaration) if each.type == "placeholder")
    return Definition(name_of(declaration), parameters, lambda: unsupported_expr(error), span)


def _add_name(scope: Scope, node: Node, meaning: Meaning) -> None:
    name = name_of(node)
    if name in scope.names and not is_of_library(scope.names[name]):
        raise BadModule(f"`{text_of(node)}` is declared twice", scope.span(node), "rename one of them")
    scope.names[name] = meaning
    scope.private.discard(name)


def conjuncts(formula: Closure) -> Iterator[Closure]:
    return (part for part, _ in _named_conjuncts(formula))


def _named_conjuncts(formula: Closure, names: tuple[str, ...] = ()) -> Iterator[tuple[Closure, tuple[str, ...]]]:
    """Yield the conjuncts of a temporal formula, each with the names of the definitions around it."""
    if formula.level is not Level.TEMPORAL or formula.unfold().op is not Op.AND:
        yield formula, names
        return
    while (inner := formula.unfold_once()) is not None:
        if isinstance(called := formula.expr.data, Definition) and called.name not in names:  # a setting can recur
            names += (called.name,)
        formula = inner
    for part in formula.parts:
        yield from _named_conjuncts(part, names)
