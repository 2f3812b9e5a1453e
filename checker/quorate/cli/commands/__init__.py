"""One module for each command, with its options in `command`. `cli.app` imports it when it is used."""
