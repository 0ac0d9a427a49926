"""Splits a long list into pages. The URL has the page number in a query parameter that is named after the list."""

from collections.abc import Callable, Sequence
from typing import TypedDict
from urllib.parse import urlencode

from bot.basics.errors import UserMistake
from bot.dashboard.page import Request
from bot.dashboard.translation import message

ROWS_PER_PAGE = 50


class FirstRows[Row](TypedDict):
    """The first rows of a list, and the number of the others."""

    rows: list[Row]
    more: int


class PagedRows[Row](TypedDict):
    """One page of a list, with the links to its neighbours."""

    name: str
    total: int
    rows: list[Row]
    previous: str | None
    next: str | None


def parse_page_number(request: Request, name: str, default: int) -> int:
    """Return the positive number in the query parameter ``name``, or ``default``. Raises UserMistake if it is
    invalid.
    """
    text = request.query.get(name) or str(default)
    if not (text.isdecimal() and len(text) < 16 and int(text)):
        raise UserMistake(message("The number of a page must be a whole number, 1 or more. Check the address."))
    return int(text)


def paginate[Source, Row](
    request: Request, name: str, rows: Sequence[Source], describe_row: Callable[[Source], Row]
) -> PagedRows[Row]:
    """Return the requested page of ``rows``, as data for the macro ``paged`` in ``paging.html``.

    A number after the last page means the last page.
    """
    last_page = max(1, -(-len(rows) // ROWS_PER_PAGE))
    page = min(parse_page_number(request, name, 1), last_page)

    def build_page_link(target_page: int) -> str | None:
        return f"?{urlencode({**request.query, name: target_page})}#{name}" if 1 <= target_page <= last_page else None

    return {
        "name": name,
        "total": len(rows),
        "rows": [describe_row(row) for row in rows[(page - 1) * ROWS_PER_PAGE : page * ROWS_PER_PAGE]],
        "previous": build_page_link(page - 1),
        "next": build_page_link(page + 1),
    }


def replace_rows[Source, Row](page: PagedRows[Source], rows: list[Row]) -> PagedRows[Row]:
    """Return ``page`` with other rows. It is for rows that have to be awaited, which ``paginate`` cannot do."""
    return PagedRows(name=page["name"], total=page["total"], rows=rows, previous=page["previous"], next=page["next"])
