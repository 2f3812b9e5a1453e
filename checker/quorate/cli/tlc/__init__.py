"""The parts of `quorate tlc`: TLC's command line, the files that it reads, and those that it writes.

**`quorate tlc` passes by lists.** It reads no settings, refuses each option that it does not know, and passes only a
complete search or finished walks whose warnings cannot change TLC's result.
"""
