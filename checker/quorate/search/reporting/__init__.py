"""The parts of a verdict besides the results of its properties: expectations, notes and advice."""
