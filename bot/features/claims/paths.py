"""The paths that the holder of a claim changes, and where they overlap with those of other claims.

The state has only digests of them. Their words are a text, which is erased with the issue.
"""

from collections.abc import Iterator, Sequence
from hashlib import sha256

from bot.frozen import dataclass
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.record.fact import OperatorAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.claims import CLAIMS
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Index, IssueId, TextId

WIDTH = 8
"""Characters of a digest for each part of a path."""


@dataclass(frozen=True, slots=True)
class Paths:
    """``token``: that of their claim. ``text`` has a line for each of the ``digests``."""

    token: Index
    text: TextId
    digests: tuple[str, ...]


PATHS = FeatureTable("paths", IssueId, Paths)
"""A row ends with its claim."""


@kind("paths-reported")
class PathsReported(FeatureInbound):
    item: IssueId
    paths: Paths


@kind("paths-set")
class PathsSet(Fact):
    item: IssueId
    paths: Paths


def digest(parts: Sequence[str]) -> str:
    """That of a folder begins those of all that is in it."""
    return "".join(sha256(part.encode()).hexdigest()[:WIDTH] for part in parts)


def overlapping(own: Paths, other: Paths) -> list[int]:
    """The positions of the ``own`` paths that are, contain or lie in one of the ``other``."""
    theirs = {*other.digests}
    above = {folder for path in theirs for folder in _folders(path)}
    return [
        nth
        for nth, path in enumerate(own.digests)
        if path in above or not theirs.isdisjoint(_folders(path))
    ]


def _folders(path: str) -> Iterator[str]:
    """From the root to ``path`` itself."""
    return (path[:end] for end in range(0, len(path) + 1, WIDTH))


def neighbours(item: IssueId, state: State) -> list[tuple[IssueId, Paths]]:
    """The paths of the other holders in the repository of the claimed ``item``."""
    claims = CLAIMS.of(state)
    rows = (
        (other, paths)
        for other, paths in PATHS.of(state).items()
        if other.repo == item.repo and other in claims
        if not claims[other].holder.is_same(claims[item].holder)
    )
    return sorted(rows, key=lambda row: row[0])


def reported(inbound: Inbound, situation: Situation) -> Decision:
    """The paths of a claim that has ended meanwhile are dropped."""
    if not isinstance(inbound, PathsReported):
        return EMPTY_DECISION
    claim = CLAIMS.of(situation.known).get(inbound.item)
    held = claim is not None and claim.token == inbound.paths.token
    facts = (PathsSet(inbound.item, inbound.paths),) if held else ()
    return Decision((*facts, OperatorAnswered(())))


FOLD = Fold(PathsSet, lambda state, fact, index, _: PATHS.put(state, fact.item, fact.paths, index))
SENTENCES = (
    LogDescription(
        PathsReported, lambda one, log: f"the holder of {log.format_item(one.item)} named its paths"
    ),
    LogDescription(
        PathsSet,
        lambda one, log: (
            f"the work on {log.format_item(one.item)} changes {log.quote_text(one.paths.text)}"
        ),
    ),
)
