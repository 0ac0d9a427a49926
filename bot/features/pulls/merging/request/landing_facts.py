"""The log entries about base branches after merges, and how they change the state. Pure."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.landings import LANDINGS, OWN_MERGES, BranchObservation, Landing, OwnMerge
from bot.state.feature_tables.merges import MERGE_REQUESTS, RequestedPull
from bot.state.model import State


@kind("landing-inspected")
class LandingInspected(FeatureInbound):
    """Reports what ecos has found on the base branch into which the pull request ``item`` was merged."""

    item: IssueId
    findings: BranchObservation | None
    """``None`` if the merge no longer matters."""

    def describe(self, log: LogFormatter) -> str:
        return f"ecos looked at the base branch after the merge of {log.format_item(self.item)}"


@kind("landing-observed")
class LandingObserved(Fact):
    """Records the content of a :class:`LandingInspected`."""

    item: IssueId
    findings: BranchObservation | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.findings is None:
            LANDINGS.drop(branch, self.item, index)
            return
        landing = LANDINGS.of(branch).get(self.item) or Landing(now, index, self.findings)
        LANDINGS.put(branch, self.item, replace(landing, observation=self.findings), index)

    def describe(self, log: LogFormatter) -> str:
        health = self.findings.health if self.findings else "no longer watched"
        return f"the base branch after the merge of {log.format_item(self.item)} is {health}"


def decide_landing(inbound: Inbound, situation: Situation) -> Decision:
    if isinstance(inbound, LandingInspected):
        return Decision((LandingObserved(inbound.item, inbound.findings),))
    return EMPTY_DECISION


def store_landing(branch: State, asked: IssueId, requested: RequestedPull, index: Index, now: Instant) -> None:
    """Record the merge and begin to watch the base, if ``requested`` of the request for ``asked`` was just merged."""
    if requested.merge_commit:
        # A new version of the pull request would supersede decisions in the logs of earlier releases.
        OWN_MERGES.put(
            branch, requested.pull, OwnMerge(requested.merge_commit, MERGE_REQUESTS.of(branch)[asked].by), None
        )
    known = LANDINGS.of(branch).get(requested.pull)
    if not requested.merge_commit or requested.is_for_side_branch or (known and known.judged_base):
        return
    observation = BranchObservation(branch=requested.base, commit=requested.merge_commit)
    landing = Landing(
        now, index, observation, requested.judged_base, without_ci=MERGE_REQUESTS.of(branch)[asked].without_ci
    )
    # A library that is named alone after its plan's request has stopped leaves that plan half merged too.
    for item, request in sorted(MERGE_REQUESTS.of(branch).items(), key=lambda row: row[1].entry):
        others = tuple(other.pull for other in request.pulls if other.pull != requested.pull)
        if 0 < len(others) < len(request.pulls):
            landing = replace(landing, plan=item, others=others)
    LANDINGS.put(branch, requested.pull, landing, index)
