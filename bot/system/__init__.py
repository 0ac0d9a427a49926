"""The operating system and the Python runtime: clocks, files, locks, signals, child processes and the event loop.

Whatever differs between Linux, macOS and Windows is here.
"""
