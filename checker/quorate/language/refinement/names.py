"""The names of the properties that a refinement generates."""


def name_in_refinement(refinement: str, name: str) -> str:
    """The name that a declaration of the abstract spec has in the refining spec."""
    return f"{refinement}.{name}"


def initial_property_name(refinement: str) -> str:
    """The invariant that the images of the initial states are initial. It holds if it is true in the initial states."""
    return name_in_refinement(refinement, "initially")
