"""Builds the review of one issue in a pull request: its verdict, its criteria and its commits. Pure."""

from collections.abc import Iterable, Sequence
from itertools import takewhile

from bot.basics.vocabulary import IssueId, Language, TextId
from bot.features.agents.claims.full_texts import read_full_text
from bot.features.oversight.review.data import (
    IssueReview,
    NamedItem,
    PassConditions,
    PullReview,
    PushedCommitReview,
    SiblingCommit,
    UnchangedIssue,
    VerdictRow,
)
from bot.findings.command_results import split_checking_commands, word_command_results, word_test_limitation
from bot.findings.judged_commit import JudgedCommit
from bot.findings.of_commits import add_commit
from bot.findings.stored import list_issue_findings, list_judged_commits, read_judged_commit
from bot.findings.wording import WordedVerdict, word_copy_facts, word_review, word_test_facts, word_verdict
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.batches import find_accepted_no_change
from bot.state.feature_tables.merge_tests import list_finished_tests
from bot.state.feature_tables.pull_tests import CommitResult, find_commit_result
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit, find_item_of_pushed_commits
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.feature_tables.run_requests import find_script
from bot.text.agent_reports import read_agent_report
from bot.text.criteria import list_criteria
from bot.work.plan import find_contained_work, is_pull_request
from bot.work.status import WorkModel


def describe_issues(
    issues: Iterable[IssueId], pull: IssueId, audience: Audience, language: Language
) -> dict[IssueId, IssueReview]:
    """Review the ``issues`` of ``pull``, without a plan whose review would only repeat that of one of its issues."""
    reviews = {issue: describe_issue(issue, pull, audience, language) for issue in issues}

    def repeats_part(plan: IssueId) -> bool:
        return _is_share_of_plan(pull, plan, audience.work) and any(
            (review.verdict, review.deliveries) == (reviews[plan].verdict, reviews[plan].deliveries)
            for issue, review in reviews.items()
            if issue in find_contained_work(plan, audience.work)
        )

    return {issue: review for issue, review in reviews.items() if not repeats_part(issue)}


def describe_issue(issue: IssueId, pull: IssueId, audience: Audience, language: Language) -> IssueReview:
    state = audience.state
    item = name_item(issue, audience)
    body = read_text(state.items[issue].body, audience)
    pushed_commits = PUSHED_COMMITS.of(state).get(find_item_of_pushed_commits(issue, pull, state), ())
    pushed_commits = tuple(row for row in pushed_commits if row.pull == pull)
    last_start = max((position for position, row in enumerate(pushed_commits) if not row.is_repair), default=0)
    # A repair of a person's pull request follows their commits.
    commits = [*takewhile(lambda row: row.is_foreign, list_judged_commits(issue, pull, state, audience.words))]
    rows = []
    for position, pushed in enumerate(pushed_commits):
        judged = read_judged_commit(issue, pushed, state, audience.words)
        commits = add_commit([] if pushed.starts_over else commits, judged)
        rows.append(_describe_pushed_commit(pushed, commits, audience, language, is_redone=position < last_start))
    _mark_outdated(rows, is_persons=is_persons_pull(pull, state))
    copies = [row.proof for row in commits if row.overwritten_paths is not None]
    criteria = list_criteria(item.title, read_full_text(issue, body, state, audience.words) or body)
    return IssueReview(
        item=item,
        verdict=word_verdict(list_issue_findings(issue, pull, state, audience.words), language),
        criteria=[] if _is_share_of_plan(pull, issue, audience.work) else [*criteria],
        deliveries=rows,
        copy_facts=[*word_copy_facts(copies[-1], language)] if copies else [],  # Each copy replaces the earlier ones.
    )


def _is_share_of_plan(pull: IssueId, issue: IssueId, work: WorkModel) -> bool:
    """Return whether ``pull`` implements ``issue`` beside other issues, and so need not meet its criteria alone."""
    neighbours = work.get_neighbours(pull)
    if issue not in neighbours.implements or issue in neighbours.closes:
        return False
    return any(not is_pull_request(part, work) for part in work.find_child_work_items(issue))


def _mark_outdated(rows: Sequence[PushedCommitReview], *, is_persons: bool) -> None:
    """Mark what later commits have replaced in ``rows``, which has the oldest first."""
    # In a person's pull request, each summary is only about its own repair.
    with_summary = [row for row in rows if row.agent_summary and not is_persons]
    for row in with_summary[:-1]:
        row.has_outdated_summary = True
    with_words = [row for row in rows if (row.agent_summary or row.agent_decisions) and not is_persons]
    for row in with_words[:-1]:
        row.has_outdated_decisions = True
    reviewed = [row for row in rows if row.proof and row.proof.review and row.proof.review.failure is None]
    for row in reviewed[:-1]:
        row.has_outdated_review = True


def map_standing_decisions(issue: IssueReview) -> dict[str, PushedCommitReview]:
    """Map each decision that holds for the work as it is now to the first commit that has reported it."""
    standing = (words for row in issue.deliveries if not row.has_outdated_decisions for words in row.agent_decisions)
    return {words: next(row for row in issue.deliveries if words in row.agent_decisions) for words in standing}


def judge_pull_without_issue(
    pull: IssueId, asked_about: IssueId, audience: Audience, language: Language
) -> WordedVerdict | None:
    """Return the verdict on ``pull`` itself, if it has had a test or is the item that a person has ``asked_about``."""
    state = audience.state
    if pull != asked_about and not any(test.proof for test in list_finished_tests(pull, state)):
        return None
    return word_verdict(list_issue_findings(pull, pull, state, audience.words), language)


def list_verdicts(pulls: Iterable[PullReview]) -> list[VerdictRow]:
    """List the verdict of each issue, the most doubtful first, and otherwise in merge order."""
    rows: list[VerdictRow] = []
    for pull in pulls:
        rows += (VerdictRow(issue.item, pull.item, issue.verdict) for issue in pull.issues)
        if pull.verdict:
            rows.append(VerdictRow(pull.item, pull.item, pull.verdict))
    return sorted(rows, key=lambda row: row.verdict.result.rank)


def describe_needless_issues(plan: IssueId, audience: Audience) -> dict[IssueId, UnchangedIssue]:
    """Describe the issues of ``plan`` whose repositories needed no change. A script gives no reason."""
    return {
        issue: UnchangedIssue(
            name_item(issue, audience), "" if find_script(issue, audience.state) else read_text(report.text, audience)
        )
        for issue in sorted(find_contained_work(plan, audience.work))
        if (report := find_accepted_no_change(issue, audience.state))
    }


def _describe_pushed_commit(
    pushed: PushedCommit, commits: list[JudgedCommit], audience: Audience, language: Language, *, is_redone: bool
) -> PushedCommitReview:
    """Describe ``pushed``, which is the last of ``commits``."""
    report = read_agent_report(read_text(pushed.summary, audience))
    judged = commits[-1]
    commands = read_text(pushed.tests, audience).splitlines()
    passed, with_old_failures = split_checking_commands(commands, judged)
    return PushedCommitReview(
        commit=pushed.commit,
        agent_summary=report.summary,
        agent_decisions=list(report.decisions),
        tests_passed=passed,
        tests_with_old_failures=with_old_failures,
        tests_caveat=word_test_limitation(commits, language),
        results=word_command_results(commands, commits, language),
        tested=describe_test_result(find_commit_result(pushed.pull, pushed.commit, audience.state), audience),
        repair=pushed.is_repair,
        broke_off=judged.broke_off,
        redone=is_redone,
        proof=judged.proof,
        remarks=[*word_test_facts(judged, language), *word_review(judged.review, language)],
    )


def describe_test_result(result: CommitResult | None, audience: Audience) -> PassConditions | None:
    """Return the base and other checkouts with which a commit passed its tests, or ``None`` if that is not known."""
    if result is None:
        return None
    repositories = audience.state.repositories
    packages = {stand_in.pin.repo: stand_in.pin.package for stand_in in result.unmerged_libraries}
    siblings = [
        SiblingCommit(str(repositories[repo].snapshot.name), commit, packages.get(repo))
        for repo, commit in result.siblings
        if repo in repositories and audience.can_name_repo(repo)
    ]
    return PassConditions(result.base, siblings, result.only_in_workspace)


def name_item(item: IssueId, audience: Audience) -> NamedItem:
    """Return the name, title, state and URL of a visible ``item``."""
    repository = audience.state.repositories[item.repo].snapshot.name
    state = audience.get_item_state(item)
    return NamedItem(
        name=f"{repository.name}#{item.number}",
        repository=str(repository),
        number=item.number,
        title=audience.get_title_text(item) or "",
        state=state.value if state else None,
        url=audience.format_item_url(item),
    )


def read_text(text: TextId | None, audience: Audience) -> str:
    """Return the content of the stored ``text``, or an empty string if there is none or it was erased."""
    return (audience.words(text) if text else None) or ""
