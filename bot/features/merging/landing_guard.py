"""Holds a pull request until the default branches into which its dependencies were merged are fine."""

from bot.features.merging.candidate import WAIT, Hold, MergeCandidate
from bot.features.merging.dependencies import select_prerequisites
from bot.features.merging.landing_inspection import inspect_landing
from bot.github.pulls import Send
from bot.state.feature_tables.landings import LANDINGS, BranchHealth, Landing
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage
from bot.vocabulary import IssueId


async def judge_landings(candidate: MergeCandidate, send: Send) -> Hold | None:
    """Return whether the candidate waits or stops for the merge of one of its dependencies. Raises Outage."""
    audience = candidate.audience
    landings = LANDINGS.of(audience.state)
    merged = select_prerequisites(candidate.pinned.pull, sorted(landings), audience)
    holds = [await _judge_landing(pull, landings[pull], candidate, send) for pull in merged]
    return min(filter(None, holds), key=lambda hold: hold.is_wait, default=None)


async def _judge_landing(pull: IssueId, landing: Landing, candidate: MergeCandidate, send: Send) -> Hold | None:
    findings = landing.findings
    if findings.health is BranchHealth.UNREAD:
        return WAIT
    if candidate.ignores_checks:
        return None
    if findings.health is BranchHealth.RED:  # It may have been mended just before this request.
        findings = await inspect_landing(pull, landing, candidate.audience.state, send, candidate.now)

    def build_hold(stage: MergeStage, cause: MergeCause) -> Hold:
        return Hold(stage, MergeNote(cause, findings.checks, (pull,), findings.commit))

    if findings.health is BranchHealth.RED:
        return build_hold(MergeStage.DEPENDENCY, MergeCause.BRANCH_RED)
    if landing.was_overtaken and candidate.request.entry < landing.entry:
        return build_hold(MergeStage.DEPENDENCY, MergeCause.BRANCH_UNTESTED)
    if findings.health is BranchHealth.PENDING:
        return build_hold(MergeStage.WAITING, MergeCause.BRANCH_PENDING)
    return None
