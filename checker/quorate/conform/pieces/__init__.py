"""Long traces in pieces, each with a small instance. The entry point is `piece_check`."""
