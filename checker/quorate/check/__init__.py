"""Checks instances of specs and of modules. Every caller gets a `checker.Checker`, from `specs` or from `modules`."""
