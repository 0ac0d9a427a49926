"""Lets ``ecos doctor --trial`` stand between this process and GitHub's API. At other times nobody watches."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Protocol

if TYPE_CHECKING:
    from httpx import AsyncBaseTransport


class GitHubWatcher(Protocol):
    """Sees the requests of the bot and the runner, and the answers that they cannot read."""

    def wrap_transport(self, transport: "AsyncBaseTransport") -> "AsyncBaseTransport": ...

    def note_unreadable(self, body: object, flaw: str, *, is_skipped: bool) -> None: ...


_watchers: list[GitHubWatcher] = []


@contextmanager
def watch_github(watcher: GitHubWatcher) -> Iterator[None]:
    """Let ``watcher`` see the clients that are opened within the block."""
    _watchers.append(watcher)
    try:
        yield
    finally:
        _watchers.remove(watcher)


def add_watchers(transport: "AsyncBaseTransport") -> "AsyncBaseTransport":
    for watcher in _watchers:
        transport = watcher.wrap_transport(transport)
    return transport


def report_unreadable(body: object, flaw: str, *, is_skipped: bool = False) -> None:
    """Report an answer, or a part of one, in an unknown form. ``is_skipped`` says that ecos goes on without it."""
    for watcher in _watchers:
        watcher.note_unreadable(body, flaw, is_skipped=is_skipped)
