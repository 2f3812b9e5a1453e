"""Passes: functions from one spec in the typed form to another. `pipelines` has their order."""
