"""The subcommands that work on the text of specs, and run no engine."""
