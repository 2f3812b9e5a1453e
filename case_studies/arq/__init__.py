"""A race of the job queue arq, on a real Redis server; see `docs/case-studies/arq.md`.

`python -m case_studies.arq` runs fixed schedules with the released library, and again with the repair.
"""
