"""Keeps the summary of each repository's manifests in the state."""

from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES, ManifestSummary
from bot.state.fold.facts import FactFold
from bot.state.model import State


@kind("manifests-read")
class ManifestsRead(FeatureInbound):
    """The inbound that brings a new summary of a repository's manifests."""

    item: IssueId
    """An item with the number 0, which stands for the repository."""
    summary: ManifestSummary


@kind("manifests-observed")
class ManifestsObserved(Fact):
    repo: RepoId
    summary: ManifestSummary


def record_manifests(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, ManifestsRead):
        return EMPTY_DECISION
    return Decision((ManifestsObserved(inbound.item.repo, inbound.summary),))


def _store_summary(branch: State, fact: ManifestsObserved, index: Index, now: Instant) -> None:
    MANIFEST_SUMMARIES.put(branch, fact.repo, fact.summary, None)


def _describe_inbound(inbound: ManifestsRead, log: LogFormatter) -> str:
    return f"the manifests of {log.format_repository(inbound.item.repo)} were read"


def _describe_fact(fact: ManifestsObserved, log: LogFormatter) -> str:
    return f"the packages and libraries of {log.format_repository(fact.repo)} are known"


FOLD = FactFold(ManifestsObserved, _store_summary)
DESCRIPTIONS = (LogDescription(ManifestsRead, _describe_inbound), LogDescription(ManifestsObserved, _describe_fact))
