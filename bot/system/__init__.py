"""The operating system and the Python runtime: clocks, private files, child processes, the event loop and its tasks."""
