"""Tools without knowledge of specs: data classes (`frozen`), child processes (`processes`), and caches."""
