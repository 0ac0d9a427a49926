"""Defines the prediction of a merge. It is sent to the terminal, and stored with the reply to ``/ecos plan``."""

from collections.abc import Iterable
from enum import StrEnum

from msgspec import field

from bot.basics.record import Record, replace
from bot.basics.vocabulary import ChangeReach, IssueId
from bot.state.feature_tables.merges import (
    MergeCause,
    MergeNote,
    MergeStage,
    MethodSubstitute,
    RequestedPull,
    UnawaitedChecks,
)


class OmissionReason(StrEnum):
    """Why a pull request of a plan is left out."""

    OUTSIDER = "outsider"
    JOINED_LATER = "joined-later"
    WAITS = "waits"
    DROPPED_WORK = "dropped-work"
    BRANCH_RED = "branch-red"
    """Unused. It is in the published format of the log."""


class LeftOut(Record):
    """A pull request of a plan that a request to merge leaves out, with the reason."""

    pull: IssueId
    why: OmissionReason
    waits_for: tuple[IssueId, ...] = ()
    """The pull requests that it needs first, and the issues that it needs and that have no pull request."""
    dropped: tuple[IssueId, ...] = ()
    """The dropped issues whose work it still has."""
    unreadable: IssueId | None = None
    """The pull request for which GitHub keeps failing: this one, or one that depends on it."""
    inferred_issue: IssueId | None = None
    """The issue of the plan to which only its title or branch ties it. It waits for a stated link."""

    @property
    def needs_own_request(self) -> bool:
        """Whether a request for this pull request alone may merge it, although that for its plan does not."""
        return self.why is OmissionReason.OUTSIDER or self.inferred_issue is not None


class HaltedPull(Record):
    """A pull request whose merge will wait, or stop in another ``stage``."""

    pull: IssueId
    stage: MergeStage
    note: MergeNote | None = None

    @property
    def is_notable(self) -> bool:
        """Whether the halt is more than a wait for its turn, which the order shows."""
        return self.note is None or self.note.cause is not MergeCause.TURN or self.note.github_only is not None

    def is_stage_of(self, requested: RequestedPull) -> bool:
        """Return whether a request has stopped or waits at ``requested`` for just this reason."""
        note = replace(self.note, is_tested_again=False) if self.note else None
        return (self.pull, self.stage, note) == (requested.pull, requested.stage, requested.note)


class MergePrediction(Record):
    """What a request to merge would do if somebody made it now."""

    listed: tuple[IssueId, ...]
    """The pull requests that the request would have, in order."""
    left_out: tuple[LeftOut, ...]
    halted: tuple[HaltedPull, ...] = field(name="held")
    """Those of them that would wait or stop. For a single pull request, also those around it."""
    asked_github: bool = False
    reaches: tuple[tuple[IssueId, ChangeReach], ...] = ()
    """Whom each listed pull request can reach at the head commit that GitHub showed, if it was asked."""
    unawaited: tuple[tuple[IssueId, UnawaitedChecks], ...] = ()
    """The checks that the merge of a listed pull request would do without."""
    other_methods: tuple[tuple[IssueId, MethodSubstitute], ...] = ()
    """The listed pull requests that would not be merged with the policy's method."""

    def add_announcements(self, pulls: Iterable[RequestedPull]) -> tuple[RequestedPull, ...]:
        """Return ``pulls`` with what a list says of their checks and their methods."""
        unawaited = dict(self.unawaited)
        other_methods = dict(self.other_methods)
        return tuple(
            replace(requested, unawaited=unawaited.get(requested.pull), other_method=other_methods.get(requested.pull))
            for requested in pulls
        )

    def will_stop(self, pull: IssueId) -> bool:
        return any(halted.pull == pull and halted.stage is not MergeStage.WAITING for halted in self.halted)

    def will_test_again(self, pull: IssueId) -> bool:
        """Return whether the stop of ``pull`` rests on a failed test that a request runs again before it decides."""
        return any(halted.pull == pull and halted.note and halted.note.is_tested_again for halted in self.halted)
