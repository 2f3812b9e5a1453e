"""Checks instances of specs and of modules. Every caller gets a `checker.Checker`, from `specs` or from `modules`.

**Only long searches are compiled** (`engines.py`). The interpreter begins, then the evaluator, then generated code.
Each starts again, and counted work decides when. States of several kilobytes stay in the evaluator, which shares their
parts. In an instance with many messages, another engine runs before the plain search is compiled
(`portfolio/head_start.py`). With several threads, one also runs while the compiler does. Its results wait until the
plain search has had a second, so a short check has the same report with any cache. The reduced search, hunts and the
samples of `infer` have models of their own. They read the bits of a state and take single steps, and the evaluator
offers neither. These models are smaller, and most compile in a third of a second.
"""
