"""Recorded runs of the Raft library PySyncObj; see `docs/case-studies/pysyncobj.md`.

`python -m case_studies.pysyncobj` runs fixed schedules with the released and the corrected library, and checks their
traces. With `--processes`, three processes use the library's own TCP transport.
"""
