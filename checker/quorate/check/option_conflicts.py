"""Options of a check that exclude each other, for any instance of a spec or of a module."""

from typing import TYPE_CHECKING

from quorate.source import Diagnostic, SpecError

if TYPE_CHECKING:
    from quorate.check.steering.route import Route
    from quorate.language.ir import EngineChoice
    from quorate.native.disk.storage import Storage


def require_compatible(engine: EngineChoice, route: Route | None, storage: Storage | None, *, coverage: bool) -> None:
    """Raise SpecError (Q0713) if these arguments of `check_instance` exclude each other."""
    if route is not None and (storage is not None or engine == "bmc"):
        raise steering_conflict_error("--engine bmc" if storage is None else "--disk")
    if coverage:
        require_plain_search("--coverage", engine, route, storage)
    if storage is not None:
        from quorate.check import engines

        engines.with_storage(engines.engine(engine), storage)


def require_plain_search(
    option: str, engine: EngineChoice, route: Route | None, storage: Storage | None, *, hashed: bool = False
) -> None:
    """Raise SpecError (Q0713) unless the search is plain and keeps its states in memory, as the `option` needs."""
    if route is not None:
        raise steering_conflict_error(option)
    if other := obstacle_to_plain_search(engine, on_disk=storage is not None, hashed=hashed):
        hint = f"remove `{other}`: `{option}` needs a plain search with its states in memory"
        raise SpecError([Diagnostic("Q0713", f"`{option}` does not work with `{other}`", hint=hint)])


def obstacle_to_plain_search(engine: EngineChoice, *, on_disk: bool, hashed: bool) -> str:
    """Return the first option that prevents a plain search with its states in memory, or an empty text."""
    is_plain = engine in ("auto", "plain", "interpreter")
    obstacles = {"--disk": on_disk, f"--engine {engine}": not is_plain, "--hash-compact": hashed}
    return next(filter(obstacles.get, obstacles), "")


def steering_conflict_error(option: str) -> SpecError:
    """Return the error for an option that does not work with steering, as it needs a search of the whole instance."""
    message = f"`{option}` does not work with `--from` or waypoints"
    return SpecError([Diagnostic("Q0713", message, hint=f"remove `{option}`")])
