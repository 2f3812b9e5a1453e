"""Reports as self-contained web pages. The entry point is `page`."""
