"""A bug in work that no event waits for, such as rendering a comment or reading a page of a list."""

from bot.frozen import dataclass
from bot.record.kind import kind
from bot.vocabulary import IssueId, RepoId


@kind("work-failed")
@dataclass(frozen=True, slots=True)
class WorkFailed:
    """It is parked when it is received, so that a person sees it. ``reason`` contains nobody's words.

    A retry checks again what ecos keeps at ``item``, and imports ``repo`` again.
    """

    reason: str
    item: IssueId | None = None
    repo: RepoId | None = None
