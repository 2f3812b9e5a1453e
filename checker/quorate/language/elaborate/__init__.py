"""From the syntax tree to the typed form. The entry point is `spec.elaborate`."""
