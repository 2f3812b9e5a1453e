"""The parts of `quorate tlc`: TLC's command line, the files that it reads, and those that it writes."""
