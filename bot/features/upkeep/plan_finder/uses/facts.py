"""Keeps the summary of each repository's manifests in the state."""

from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES, ManifestSummary
from bot.state.model import State


@kind("manifests-read")
class ManifestsRead(FeatureInbound):
    """The inbound that brings a new summary of a repository's manifests."""

    item: IssueId
    """An item with the number 0, which stands for the repository."""
    summary: ManifestSummary

    def describe(self, log: LogFormatter) -> str:
        return f"the manifests of {log.format_repository(self.item.repo)} were read"


@kind("manifests-observed")
class ManifestsObserved(Fact):
    repo: RepoId
    summary: ManifestSummary

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        MANIFEST_SUMMARIES.put(branch, self.repo, self.summary, None)

    def describe(self, log: LogFormatter) -> str:
        return f"the packages and libraries of {log.format_repository(self.repo)} are known"


def record_manifests(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, ManifestsRead):
        return EMPTY_DECISION
    return Decision((ManifestsObserved(inbound.item.repo, inbound.summary),))
