"""Decides what a review shows only once: equal diffs, and equal verdicts. Pure."""

from collections.abc import Collection, Hashable, Iterable, Mapping
from dataclasses import dataclass

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.oversight.review.data import NamedItem, VerdictRow
from bot.features.oversight.review.issue_review import name_item
from bot.findings.finding import decide_verdict
from bot.findings.kinds import Verdict
from bot.findings.stored import list_issue_findings, read_proof
from bot.findings.wording import WordedVerdict
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.branches import goes_into_side_branch
from bot.state.feature_tables.pushed_commits import list_commits_pushed_to_pull
from bot.text.equal_diffs import group_equal, group_repeated


@dataclass(frozen=True)
class VerdictGroup:
    """Issues with one verdict. If they are several, it has only the reasons for doubt, which they share."""

    verdict: WordedVerdict
    issues: list[list[VerdictRow]]
    """Those with the same title are together."""


def _find_equal_diffs(heads: Mapping[IssueId, str], audience: Audience) -> list[list[IssueId]]:
    """Find the groups of pull requests that have the same diff at their ``heads``, the smallest group first."""
    groups = group_equal(heads, lambda pull: _find_digest(pull, heads[pull], audience))
    return sorted((group for group in groups if len(group) > 1), key=len)


def name_equal_diffs(heads: Mapping[IssueId, str], audience: Audience) -> list[list[NamedItem]]:
    return [[name_item(pull, audience) for pull in group] for group in _find_equal_diffs(heads, audience)]


def remove_from_groups(groups: list[list[NamedItem]], pulls: Collection[NamedItem]) -> list[list[NamedItem]]:
    remaining = ([pull for pull in group if pull not in pulls] for group in groups)
    return [group for group in remaining if len(group) > 1]


def _find_digest(pull: IssueId, head: str, audience: Audience) -> str:
    """Return the digest of the diff at ``head``, or "" if the pull request must be read by itself."""
    state = audience.state
    if goes_into_side_branch(pull, state) or not audience.may_read_code(pull.repo):
        return ""
    newest = dict(list_commits_pushed_to_pull(pull, state))
    for issue in newest:
        if decide_verdict(list_issue_findings(issue, pull, state, audience.words)) is Verdict.WORTH_A_LOOK:
            return ""
    proofs = (read_proof(pushed, audience.words) for pushed in newest.values() if pushed.commit == head)
    return next((proof.diff_digest for proof in proofs if proof), "")


def _make_verdict_key(verdict: WordedVerdict, title: str) -> Hashable:
    """Return what the verdicts of issues must share to be shown once. One that is worth a look has no key."""
    if verdict.result is Verdict.WORTH_A_LOOK:
        return None
    return tuple((reason.words, reason.details) for reason in keep_doubts(verdict).reasons) or title


def keep_doubts(verdict: WordedVerdict) -> WordedVerdict:
    doubts = tuple(reason for reason in verdict.reasons if reason.cause.weight.verdict is not Verdict.NOTHING_FOUND)
    return replace(verdict, reasons=doubts)


def group_verdicts(rows: Iterable[VerdictRow]) -> list[VerdictGroup]:
    """Group the verdicts that many issues share. The most doubtful comes first."""
    groups = (
        VerdictGroup(
            verdict=keep_doubts(group[0].verdict) if len(group) > 1 else group[0].verdict,
            issues=group_equal(group, lambda row: row.item.title),
        )
        for group in group_repeated(rows, lambda row: _make_verdict_key(row.verdict, row.item.title))
    )
    return sorted(groups, key=lambda group: group.verdict.result.rank)
