"""The native search with its states in files, on one machine or on a cluster. `engine` is the interface."""
