"""Lets ``ecos doctor --trial`` stand between this process and GitHub's API. At other times nobody watches."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Protocol

Transport = Any
"""An ``AsyncBaseTransport`` of httpx2, which the readers of answers may not import."""


class GitHubWatcher(Protocol):
    """Sees the requests of the bot and the runner, and the answers that they cannot read."""

    def wrap_transport(self, transport: Transport) -> Transport: ...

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


def add_watchers(transport: Transport) -> Transport:
    for watcher in _watchers:
        transport = watcher.wrap_transport(transport)
    return transport


def report_unreadable(body: object, flaw: str, *, is_skipped: bool = False) -> None:
    """Report an answer, or a part of one, in an unknown form. ``is_skipped`` says that ecos goes on without it."""
    for watcher in _watchers:
        watcher.note_unreadable(body, flaw, is_skipped=is_skipped)
