"""The search for initial states counts as work."""

import pytest
import quorate
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.metered import MeteredInterpreter
from quorate.support.work import Meter, TooCostly

SLOTS = """
spec Slots
sort Key
record Slot(is_used: Bool, value: 0..4)
state slots: Map[Key, Slot] = any
initially forall k in Key: not slots[k].is_used
instance seven
    Key = 7
"""
MEMBERS = SLOTS.replace("Map[Key, Slot]", "Map[Key, 0..4]").replace("not slots[k].is_used", "slots[k] in {0, 1, 2, 4}")


@pytest.mark.parametrize("text", [SLOTS, MEMBERS], ids=["fields", "members"])
def test_values_that_no_formula_tests_count_too(text):
    spec = quorate.loads(text).typed
    interpreter = MeteredInterpreter(Interpreter(instantiate(spec, spec.instances[0])), Meter(10_000))
    with pytest.raises(TooCostly):
        list(interpreter.initial())
