"""The key steps of a long run: those whose writes and messages reach the clause that fails.

`key_steps` computes this dynamic slice for a trace in any language, with the `writes` that its states show. It asks a
reader what each step has read. That of specs is in `step_reads`, and `results` adds the key steps to a result.
"""
