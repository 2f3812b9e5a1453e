"""What commands write: the terminal, progress and files. Start at `console`."""
