"""From the typed form to `code_tree`, without regard to speed. Start at `expressions` and `functions`."""
