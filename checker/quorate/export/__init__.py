"""Translation of specs into other languages. `tla.export` is the interface; the other modules are its parts.

An action of the TLA+ module has the same guards and updates as native code, because both use the control paths.
"""
