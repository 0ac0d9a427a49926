"""Helpers that ``test_request.py`` shares with other tests."""

import io


class FakeTerminalInput(io.StringIO):
    """A standard input with prepared answers that claims to be a terminal."""

    def isatty(self):
        return True
