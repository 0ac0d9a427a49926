"""The part of the preflight that needs the runner's machine, and the terminal's way to the whole."""
