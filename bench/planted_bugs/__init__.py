"""`quorate test` on the Raft library PySyncObj, with the corrections of its case study and with planted bugs."""
