"""The larger instances of one that holds. They keep each size and limit that may be a claim of the design."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from quorate.check.beyond.dependence import has_fixed_count, observed_types
from quorate.hunt.growing import AllowedSizes
from quorate.interpret.overrides import with_overrides
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.sizes import all_sizes
from quorate.language.analyses.unbounded_orders import node_orders, unbounded_orders
from quorate.language.analyses.unbounded_types import instance_type_bounds
from quorate.language.canonical import canonical_form
from quorate.language.passes.limits import ACTION_KINDS_BY_LIMIT, counts_action, with_stop_limit
from quorate.search.agenda import open_results
from quorate.support.frozen import frozen

BOUND_INCREMENT = 3
"""What is added to each order and limit. One hunt with all of them finds more than one hunt for each."""

type Settings = Mapping[str, int | None]
"""Values for `--set`. None removes a limit."""


def setting_texts(settings: Settings) -> dict[str, str]:
    return {name: "none" if value is None else str(value) for name, value in settings.items()}


def setting_words(settings: Settings) -> tuple[str, ...]:
    return tuple(f"{name}={text}" for name, text in setting_texts(settings).items())


@frozen
class LargerSettings:
    """Chooses settings for the instance `decl`."""

    allowed: AllowedSizes
    decl: ir.InstanceDecl

    @property
    def spec(self) -> ir.Spec:
        return self.allowed.spec

    @property
    def searched_spec(self) -> ir.Spec:
        """The spec in which no more nodes stop for good than the instance allows, whatever the limit on crashes."""
        most = dict(self.decl.limits).get("crashes")
        return self.spec if most is None else with_stop_limit(self.spec, most)

    @property
    def declared_values(self) -> dict[str, int]:
        """The sizes, bounds and limits of the instance."""
        bounds = {each.name: each.most for each in instance_type_bounds(self.spec, self.decl)}
        return all_sizes(self.spec, self.decl) | bounds | dict(self.decl.limits)

    def instance(self, settings: Settings, only: Collection[str] | None = None) -> ir.InstanceDecl:
        """Return the instance with these settings, and without its expectations. It checks `only` these properties."""
        decl = replace(
            with_overrides(self.spec, self.decl, setting_texts(settings)), expected=(), engine=None, view=None
        )
        return decl if only is None else replace(decl, only=tuple(only))

    def higher_bounds(self, *, keep_observed: bool = False) -> Settings:
        """Return longer orders and higher limits, and no limit on restarts. A limit of 0 excludes its steps.

        With `keep_observed`, an order whose end the steps can see keeps its length.
        """
        limits = {
            name: most + BOUND_INCREMENT for name, most in self.decl.limits if most and self._limit_has_effect(name)
        }
        settings: dict[str, int | None] = {name: most for name, most in limits.items() if name != "crashes"}
        if "crashes" in limits and any(action.kind == "crash" for action in self.spec.actions):
            settings["crashes"] = None
        kept = observed_types(self.spec, self.spec.actions) if keep_observed else set()
        return self._longer(settings, filter(self._may_grow, self._orders - kept))

    def with_room(self, settings: Settings, sorts: Collection[str] = ()) -> Settings:
        """Return settings in which a run no longer meets the end of an order, of a number or of these `sorts`.

        They only serve to test a run, so they need not keep the claims of the design.
        """
        return self._grow_sizes(self._longer(settings, self._orders), dict.fromkeys({*sorts} - self._orders, 1))

    def _longer(self, settings: Settings, orders: Iterable[str]) -> Settings:
        """Return the settings with longer orders and higher bounds of numbers, where the spec allows them."""
        for bound in instance_type_bounds(self.spec, self.instance(settings)):
            if self.allowed.is_allowed(self.instance(higher := {**settings, bound.name: bound.most + BOUND_INCREMENT})):
                settings = higher
        return self._grow_sizes(settings, dict.fromkeys(orders, BOUND_INCREMENT))

    def more_elements(self, settings: Settings) -> Settings:
        """Return the settings with one more element of each sort, where the spec allows it."""
        sorts = all_sizes(self.spec, self.decl).keys() - self._orders - self._single_node_roles
        return self._grow_sizes(settings, dict.fromkeys(filter(self._may_grow, sorts), 1))

    def notes(self, settings: Settings) -> Iterator[str]:
        """Yield the reasons why the largest of the settings leave something as it is."""
        if any(action.kind == "stop" for action in self.spec.actions) and dict(self.decl.limits).get("crashes"):
            yield "the limit on crashes was kept for the nodes that stop for good"
        sizes = [name for name in all_sizes(self.spec, self.decl) if name not in {*settings, *self.spec.fixed_sizes}]
        if lone := [name for name in sizes if name in self._single_node_roles]:
            yield f"a role with one node may be meant to have only one; to try two, add `--set {lone[0]}=2`"
        unchanged = [name for name in sizes if name not in lone]
        if unchanged:
            yield f"the size of {', '.join(unchanged)} was kept: a quorum, count, constant or assumption depends on it"

    def _grow_sizes(self, settings: Settings, more: Mapping[str, int]) -> Settings:
        before = self.instance(settings)
        after = self.allowed.grow_instance(
            before, {name: n for name, n in more.items() if name not in self.spec.fixed_sizes}
        )
        sizes = all_sizes(self.spec, before)
        return {**settings, **{name: n for name, n in all_sizes(self.spec, after).items() if n != sizes[name]}}

    @property
    def _orders(self) -> set[str]:
        """The orders whose elements are not nodes."""
        return {order.name for order in self.spec.orders} - node_orders(self.spec)

    @property
    def _single_node_roles(self) -> set[str]:
        """The roles with one node, such as the leader."""
        return {role.name for role in self.spec.roles if dict(self.decl.sizes).get(role.name) == 1}

    def _limit_has_effect(self, limit: str) -> bool:
        if limit in ACTION_KINDS_BY_LIMIT:
            return any(counts_action(limit, action) for action in self.spec.actions)
        return bool(self.spec.messages)

    def _may_grow(self, name: str) -> bool:
        """Whether the quorums of a sort follow its size. Two of three are a majority, but two of four are not.

        A count of elements can be a fixed quorum too.
        """
        spec, types = self.spec, (ty.Sort(name), ty.Order(name))
        given = dict(self.decl.quorums)
        families = (given.get(quorum.name, ir.Majorities()) for quorum in spec.quorums if quorum.of in types)
        if not all(isinstance(each, ir.Majorities) for each in families):
            return False
        return name in unbounded_orders(spec) or not has_fixed_count(spec, name)


def left_out_claims(spec: ir.Spec, decl: ir.InstanceDecl, known: Collection[str]) -> dict[str, str]:
    """Return the properties whose violation in a larger instance would be no news, each with the reason."""
    alike = [*(each for each in spec.instances if _design_constants(spec, each) == _design_constants(spec, decl)), decl]
    reasons = {
        name: f"instance {each.name} expects its violation" for each in alike for name in each.expected_violations
    }
    return dict.fromkeys(known, "its violation is known") | reasons


def refutable_claims(spec: ir.Spec, decl: ir.InstanceDecl, *, deadlock: bool) -> dict[str, str]:
    """Return the kind of each property of an instance that a run can violate."""
    return {p.name: p.kind for p in open_results(spec, decl, deadlock=deadlock) if p.kind != "reachable"}


def _design_constants(spec: ir.Spec, decl: ir.InstanceDecl) -> object:
    """Return the constants of an instance that are neither sizes nor bounds."""
    sizes = {*all_sizes(spec, decl), *(each.name for each in instance_type_bounds(spec, decl))}
    quorums = [(name, family) for name, family in decl.quorums if not isinstance(family, ir.Majorities)]
    return {name: canonical_form(value) for name, value in (*decl.constants, *quorums) if name not in sizes}
