"""What GitHub remembers of past changes: issue events, the last edit of each text, and the pushes."""

from bot.basics.persistent_map import Map
from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, RepoId, UserId
from bot.lab.sandbox.model.records import Stamp


class IssueEvent(Record):
    """``other``: the other end of a relation. ``titles``: before and after a renaming."""

    id: int
    on: IssueId
    name: str
    made: Stamp
    label: str | None = None
    assignee: UserId | None = None
    other: IssueId | None = None
    titles: tuple[str, str] | None = None


class BranchMove(Record):
    """A push that has moved, made or deleted the branch with the whole name ``ref``."""

    ref: str
    before: str
    after: str
    is_forced: bool
    made: Stamp


class History(Record):
    """``events`` and ``moves``: oldest first. ``edits``: by node id."""

    events: Map[RepoId, tuple[IssueEvent, ...]] = Map()
    edits: Map[str, Stamp] = Map()
    pushed: Map[RepoId, Instant] = Map()
    last_event: int = 0
    moves: Map[RepoId, tuple[BranchMove, ...]] = Map()
