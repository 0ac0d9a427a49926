"""Which command lines an edit added: only those run, with the right of the editor.

Somebody else wrote the other lines, perhaps without the right to run them.
"""

from bot.commands.parser import Placed
from bot.text.address import visible


def added(placed: tuple[Placed, ...], source: str, before: str) -> tuple[Placed, ...]:
    """The commands in ``placed`` that have a line in ``source`` which is not in ``before``.

    Lines are compared as written, wherever they are: removing a code fence adds no command.
    """
    stood = {_plain(line) for line in before.splitlines()}
    return tuple(
        one
        for one in placed
        if any(_plain(line) not in stood for line in source[one.start : one.end].splitlines())
    )


def _plain(line: str) -> str:
    """``line`` without hidden characters, case and extra blanks."""
    return " ".join(visible(line).casefold().split())
