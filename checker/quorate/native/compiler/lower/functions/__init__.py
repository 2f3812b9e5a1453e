"""The C functions of a model: its steps, properties, initial states and symmetries. Start at `actions`."""
