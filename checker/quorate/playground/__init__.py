"""The Python side of the playground. The page itself is in the directory `playground/` of the repository.

A web worker runs the interpreter and the prover with Pyodide. There, solvers run in the same process, and jobs run one
after the other. The page ends the worker to stop it, and when its memory reaches the limit. The page keeps all
downloads, so a new worker starts without the network.
"""
