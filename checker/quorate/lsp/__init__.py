"""The language server. Only `server`, `requests` and `protocol` depend on the Language Server Protocol.

It uses the elaborator's scopes, which record the meaning of each name, also in a spec with errors. For completion, the
server inserts an unknown name and reads which names are allowed there. After a renaming, it elaborates all affected
specs again and compares the meanings. Quick fixes are edits in the `Diagnostic`.
"""
