"""Provides the helpers with which a record describes itself in one sentence, which ``ecos why`` shows."""

from datetime import UTC, datetime
from typing import Protocol

from bot.basics.vocabulary import OPERATOR, Instant, IssueId, Permission, RepoId, TextId
from bot.record.link import Link, Origin, Provenance
from bot.record.snapshots import GHOST, Actor
from bot.record.text import Span

OPERATOR_IN_WORDS = "whoever runs ecos"


class LogFormatter(Protocol):
    """Turns the ids in a record into names and texts, which only the state and the side table know."""

    def format_item(self, item: IssueId) -> str: ...

    def format_repository(self, repo: RepoId) -> str: ...

    def format_origin(self, origin: Origin) -> str: ...

    def format_link(self, link: Link) -> str: ...

    def quote_text(self, text: TextId | None) -> str: ...

    def quote_span(self, span: Span) -> str: ...


def format_timestamp(instant: Instant) -> str:
    """Format ``instant`` in UTC with milliseconds, such as ``2026-11-05 20:00:00.000Z``."""
    stamp = datetime.fromtimestamp(instant / 1000, UTC)
    return f"{stamp:%Y-%m-%d %H:%M:%S}.{instant % 1000:03}Z"


def format_permission(right: Permission) -> str:
    """Return the name of ``right`` as it is written before the word "rights", such as "admin" or "no"."""
    return "no" if right is Permission.NONE else right.name.lower()


def hide_ghost_login(login: str) -> str:
    """Return ``login``, or an empty string if it only stands in for an account that GitHub did not name."""
    return "" if login == GHOST.login else login


def name_actor(actor: Actor) -> str:
    """Return the login of ``actor``, or words for whoever runs ecos, who has no account."""
    return OPERATOR_IN_WORDS if actor.is_operator else actor.login


def format_provenance(provenance: Provenance) -> str:
    """Format a person and their right as ``anna (admin rights)``, or as ``somebody`` if GitHub did not say
    who it was. The operator has no login.
    """
    if provenance.by == OPERATOR and provenance.right is Permission.ADMIN:
        return OPERATOR_IN_WORDS
    if not hide_ghost_login(provenance.login):
        return "somebody"
    return f"{provenance.login} ({format_permission(provenance.right)} rights)"
