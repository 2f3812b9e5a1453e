"""The language: from text to the typed form that all engines share. The entry point is `load.load`."""
