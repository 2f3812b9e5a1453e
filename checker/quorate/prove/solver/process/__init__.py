"""Solver processes: `worker_pool` starts them and sends `requests`, and `worker` answers these with Z3."""
