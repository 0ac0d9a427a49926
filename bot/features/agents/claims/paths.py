"""Tracks the file paths that the holder of a claim changes, and finds where they overlap with those of other claims.

The state has only digests of the paths. The paths themselves are stored as a text, which is erased with the
issue.
"""

from collections.abc import Iterator, Sequence
from hashlib import sha256

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.claims import CLAIMS
from bot.state.model import State
from bot.state.tables import FeatureTable

DIGEST_CHARS_PER_SEGMENT = 8
"""The number of characters that each segment of a path contributes to the path's digest."""


class ClaimPaths(Record):
    """The file paths that the holder of one claim changes."""

    token: Index
    """The token of the claim to which the paths belong."""
    text: TextId
    """The stored text with the paths, one line for each of the ``digests``."""
    digests: tuple[str, ...]


CLAIMED_PATHS = FeatureTable("paths", IssueId, ClaimPaths)
"""The table of the paths that the holder of each issue changes. An entry is removed when its claim ends."""


@kind("paths-reported")
class PathsReported(FeatureInbound):
    """The inbound with which the holder of ``item`` names the file paths that it changes."""

    item: IssueId
    paths: ClaimPaths

    def describe(self, log: LogFormatter) -> str:
        return f"the holder of {log.format_item(self.item)} named its paths"


@kind("paths-set")
class PathsSet(Fact):
    """The fact that the work on ``item`` changes these file paths."""

    item: IssueId
    paths: ClaimPaths

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        CLAIMED_PATHS.put(branch, self.item, self.paths, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the work on {log.format_item(self.item)} changes {log.quote_text(self.paths.text)}"


def digest_path(segments: Sequence[str]) -> str:
    """Return the digest of a path, such that a folder's digest is a prefix of the digests of everything in it."""
    return "".join(sha256(segment.encode()).hexdigest()[:DIGEST_CHARS_PER_SEGMENT] for segment in segments)


def find_overlapping_positions(own: ClaimPaths, other: ClaimPaths) -> list[int]:
    """Return the positions of those ``own`` paths that equal, contain or lie inside one of the ``other`` paths."""
    other_digests = {*other.digests}
    other_prefixes = {folder for path in other_digests for folder in _list_path_prefixes(path)}
    return [
        position
        for position, path in enumerate(own.digests)
        if path in other_prefixes or not other_digests.isdisjoint(_list_path_prefixes(path))
    ]


def _list_path_prefixes(path: str) -> Iterator[str]:
    """Return the digests of all folders that contain the digested ``path``, from the root down to ``path`` itself."""
    return (path[:end] for end in range(0, len(path) + 1, DIGEST_CHARS_PER_SEGMENT))


def list_paths_of_other_holders(item: IssueId, state: State) -> list[tuple[IssueId, ClaimPaths]]:
    """Return the issues that other holders have claimed in the repository of the claimed ``item``, with their paths."""
    claims = CLAIMS.of(state)
    rows = (
        (other, paths)
        for other, paths in CLAIMED_PATHS.of(state).items()
        if other.repo == item.repo and other in claims
        if not claims[other].holder.is_same(claims[item].holder)
    )
    return sorted(rows, key=lambda row: row[0])


def record_reported_paths(inbound: Inbound, situation: Situation) -> Decision:
    """Record the paths that a holder has reported. They are ignored if the claim has ended meanwhile."""
    if not isinstance(inbound, PathsReported):
        return EMPTY_DECISION
    claim = CLAIMS.of(situation.known).get(inbound.item)
    is_claim_current = claim is not None and claim.token == inbound.paths.token
    facts = (PathsSet(inbound.item, inbound.paths),) if is_claim_current else ()
    return Decision((*facts, TerminalCommandAnswered(())))
