"""Defines the pull request that the guards of a merge judge, and the next steps that they can name."""

from collections.abc import Iterable

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeRequest, MergeStage, RequestedPull


class Halt(Record):
    """The answer that a pull request is not merged now. It waits in the stage ``WAITING``, and stops in any other."""

    stage: MergeStage
    note: MergeNote | None = None

    @property
    def is_wait(self) -> bool:
        return self.stage is MergeStage.WAITING


WAIT = Halt(MergeStage.WAITING)
"""A wait that ends by itself in a moment, and so needs no explanation."""
WAIT_FOR_GITHUB = Halt(MergeStage.WAITING, MergeNote(MergeCause.BRANCH_UNREAD, awaits_github=True))
"""The wait for GitHub to say whether a pull request can be merged. It mostly takes a moment, but nothing bounds it."""


class Merged(Record):
    """The answer that the pull request is merged already, which left ``commit`` on its base."""

    commit: str


class MarkReady(Record):
    """The step that marks a draft as ready for review."""


class ReadyToMerge(Record):
    """The step that merges the pull request, while ``base_commit`` is the newest commit of its base."""

    base_commit: str


class AnnouncedCommit(Record):
    """The step that lets a request cover a new head, which only moves the announced pins or merges the base."""

    commit: str
    merges_base: bool = False


class UpdateBranch(Record):
    """The step that has GitHub merge the base into a branch that must be up to date."""


NextMove = Halt | Merged | MarkReady | ReadyToMerge | AnnouncedCommit | UpdateBranch


class MergeCandidate(Record):
    """One pull request of a request to merge, with all that is needed to judge it."""

    request: MergeRequest
    requested: RequestedPull
    audience: Audience
    """An audience that may see everything."""
    now: Instant

    def list_merged_pulls(self) -> list[IssueId]:
        """List the pull requests of the request that are merged, unless into a side branch."""
        return _select_finishing_pulls(self.request.pulls, MergeStage.MERGED)

    def list_waiting_ahead(self) -> list[IssueId]:
        """List the pull requests before this one in the request that still wait to merge into no side branch."""
        ahead = self.request.pulls[: self.request.pulls.index(self.requested)]
        return _select_finishing_pulls(ahead, MergeStage.WAITING)


def _select_finishing_pulls(pulls: Iterable[RequestedPull], stage: MergeStage) -> list[IssueId]:
    return [requested.pull for requested in pulls if requested.stage is stage and not requested.is_for_side_branch]
