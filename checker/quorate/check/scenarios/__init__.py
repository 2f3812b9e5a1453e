"""The scenarios that an instance declares: tests that list steps.

The entry point is `verdicts.check_with_scenarios`. Only the interpreter runs them, so no engine knows about them.
The runs that `quorate generate` writes for other programs are in `quorate.scenarios`.
"""
