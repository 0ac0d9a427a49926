"""A fake standard input that claims to be a terminal."""

import io


class FakeTerminalInput(io.StringIO):
    """A standard input with prepared answers that claims to be a terminal."""

    def isatty(self):
        return True
