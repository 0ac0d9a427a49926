"""A long list, one page at a time. The URL has the number of the page under the name of the list."""

from collections.abc import Callable, Sequence
from typing import TypeVar
from urllib.parse import urlencode

from bot.dashboard.page import Data, Request
from bot.dashboard.translation import message
from bot.errors import UserMistake

ROWS = 50
Row = TypeVar("Row")


def number(request: Request, name: str, default: int) -> int:
    """Raises UserMistake."""
    text = request.query.get(name) or str(default)
    if not (text.isdecimal() and len(text) < 16 and int(text)):
        raise UserMistake(
            message("The number of a page must be a whole number, 1 or more. Check the address.")
        )
    return int(text)


def paged(request: Request, name: str, rows: Sequence[Row], shown: Callable[[Row], Data]) -> Data:
    """For the macro ``paged`` in ``paging.html``. A number after the last page means the last."""
    last = max(1, -(-len(rows) // ROWS))
    page = min(number(request, name, 1), last)

    def link(to: int) -> str | None:
        return f"?{urlencode({**request.query, name: to})}#{name}" if 1 <= to <= last else None

    return {
        "name": name,
        "total": len(rows),
        "rows": [shown(one) for one in rows[(page - 1) * ROWS : page * ROWS]],
        "previous": link(page - 1),
        "next": link(page + 1),
    }
