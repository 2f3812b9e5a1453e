"""From text to a syntax tree. The entry point is `compose.compose`; `parser.parse` reads one file."""
