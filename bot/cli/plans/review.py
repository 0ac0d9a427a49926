"""Prints what ``ecos plan`` says below the merge order: the review's sections, and what each pull request brings."""

from collections.abc import Collection, Iterator, Mapping, Sequence

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.basics.vocabulary import IssueId, Language
from bot.cli.client.remote import call_as_operator
from bot.cli.client.service import read_live_facts
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.markdown import is_stdout_terminal, show_sentences
from bot.cli.plans.feedback import format_feedback
from bot.cli.plans.merge_summary import describe_shared_lines, format_pin_side_effect
from bot.cli.plans.sections import format_item, format_reasons, format_section
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.oversight.review.builder import describe_review
from bot.features.oversight.review.data import (
    IssueReview,
    MergeProgress,
    PassConditions,
    PullReview,
    PushedCommitReview,
    Review,
)
from bot.features.oversight.review.groups import remove_from_groups
from bot.features.oversight.review.plan_command import SHORT_SHA_LENGTH
from bot.features.oversight.review.sections import SectionKind, list_sections
from bot.features.pulls.merging.comments.report import CommentReport
from bot.features.pulls.merging.findings.listing import foresee_scope
from bot.features.pulls.merging.observed.observed_findings import ObservedFinding, list_comment_findings
from bot.features.pulls.merging.operations import CHECKS_OPERATION
from bot.features.pulls.merging.predicting.prediction import predict_from_state
from bot.features.pulls.merging.request.arguments import CheckSummary, FailedCheckRow, JudgeChecks, JudgedChecks
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.features.pulls.merging.request.selection import MAX_UNPACED_PULLS
from bot.findings.detail import FindingDetail
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind, Verdict
from bot.findings.wording import WordedVerdict, word_finding
from bot.github.writes.check_run import TESTS_CHECK_NAME
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.why.bot_report import BotReport
from bot.orchestrator.why.waits import STOPPED_BOT_REPORT
from bot.record.log_text import OPERATOR_IN_WORDS
from bot.record.plain import from_plain
from bot.state.feature_tables.merges import MergeStage
from bot.state.views import get_issue_ref

CHECKS_TIMEOUT_SECONDS = 15


def fetch_current_review(
    item: IssueId, audience: Audience, report: BotReport, environment: Mapping[str, str]
) -> tuple[Review, MergePrediction | None]:
    """Describe the review of ``item``. A running bot asks GitHub for its checks, and predicts its merge."""
    live = read_live_facts(report)
    review = describe_review(item, audience, audience.language, live, with_feedback=True)
    if report is STOPPED_BOT_REPORT or len(review.pull_requests) > MAX_UNPACED_PULLS:
        return review, None
    pulls = tuple(f"{row.item.repository}#{row.item.number}" for row in review.pull_requests)
    arguments = JudgeChecks(pulls, str(get_issue_ref(audience.state, item)))
    environment = {**environment, "ECOS_REQUEST_DEADLINE": str(CHECKS_TIMEOUT_SECONDS)}
    try:
        judged = call_as_operator(environment, CHECKS_OPERATION, arguments)
    except Outage, Misconfigured, UserMistake:
        return review, None  # The stored results stay, and are marked as such.
    return describe_judged_review(item, audience, live, pulls, judged)


def describe_judged_review(
    item: IssueId, audience: Audience, live: LiveFacts, pulls: Sequence[str], judged: JudgedChecks
) -> tuple[Review, MergePrediction | None]:
    """Describe the review of ``item`` with what the bot has read on GitHub about it and its ``pulls``."""
    summaries = dict(zip(pulls, judged.summaries, strict=True))
    prediction = from_plain(MergePrediction, judged.prediction) if judged.prediction else None
    comments = None if judged.comments is None else from_plain(CommentReport, judged.comments)
    observed = list_comment_findings(comments) if comments else []
    observed += (from_plain(ObservedFinding, finding) for finding in judged.findings)
    scope = foresee_scope(item, prediction or predict_from_state(item, audience), audience, observed, comments)
    review = describe_review(item, audience, audience.language, live, prediction, scope=scope, with_feedback=True)
    for row in review.pull_requests:
        row.checks = summaries[f"{row.item.repository}#{row.item.number}"] or row.checks
    moved = {row.item for row in review.pull_requests if row.checks.judged_head not in (None, row.head)}
    review.equal_diffs = remove_from_groups(review.equal_diffs, moved)
    return review, prediction


def show_review(document: object) -> None:
    """Print the JSON of a ``Review``: its sections, and then each pull request."""
    review = from_plain(Review, document)
    # An issue with no problems found has its verdict below its pull request.
    for text in describe_sections(review, without=(SectionKind.NOTHING_FOUND,)):
        print_safe_text(text)
    pulls = {pull.item: pull for pull in review.pull_requests}
    groups = [[pulls.pop(item) for item in group] for group in review.equal_diffs]
    for pull in pulls.values():
        show_sentences(("", *_describe_pull(pull)))
    for group in groups:
        show_sentences(("", *_describe_equal_pulls(group)))
    if review.left_out_repositories:
        print_safe_text(f"\nRepositories: {'; '.join(review.left_out_repositories)}.")


def describe_sections(review: Review, without: Collection[SectionKind], max_names: int | None = None) -> Iterator[str]:
    """Yield the notices of ``review``, and its sections. A detail names at most ``max_names`` tests or files."""
    for row in review.reverts:
        yield f"\n{row.words}"
    for harm in review.harmed_branches:
        yield f"\n{harm}"
    for section in list_sections(review, Language.ENGLISH):
        if section.kind not in without:
            yield from format_section(section, max_names)
        if section.kind is SectionKind.PLAN_REVIEW and (report := review.plan_review) and report.seconds:
            yield f"  All reviews of this plan so far {_format_review_cost(report.seconds, report.dollars)}"
    names_unread_threads = any(warning.kind is FindingKind.UNREAD_COMMENTS for warning in review.warnings)
    if not (review.conversation.is_complete or names_unread_threads):
        yield "\nNot all comments on GitHub could be read, so one may still be unanswered."


def _format_review_cost(seconds: float, dollars: float | None) -> str:
    cost = "" if dollars is None else f" and cost ${dollars:.2f}"
    return f"took {seconds:.0f} s{cost}."


def _describe_equal_pulls(pulls: Sequence[PullReview]) -> Iterator[str]:
    first = pulls[0].item
    yield f"Pull requests {', '.join(pull.item.name for pull in pulls)}, with the same diff"
    yield from describe_shared_lines({pull.item.name: [*_list_facts(pull)] for pull in pulls})
    option = " --all" if is_stdout_terminal() else ""
    yield f"  One of them in full: `ecos plan '{first.name}'{option}`"


def _list_facts(pull: PullReview) -> Iterator[str]:
    """Yield what may differ between pull requests with the same diff, each as a line that can stand alone."""
    yield from map(str.strip, _describe_checks_and_state(pull))
    for issue in pull.issues:
        yield f"Verdict: {issue.verdict.words}"
        for pushed in issue.deliveries:
            if pushed.agent_summary and not pushed.has_outdated_summary:
                yield f"The agent says > {' '.join(pushed.agent_summary.split())}"
        for pushed in issue.deliveries[-1:]:
            yield from map(str.strip, _describe_test_commands(pushed))
    if pull.test_gap:
        yield pull.test_gap


def _describe_pull(pull: PullReview) -> Iterator[str]:
    yield f"{format_item(pull.item)}, by {pull.by}"
    yield from _describe_checks_and_state(pull)
    for issue in pull.issues:
        yield from _describe_issue(issue)
    if pull.verdict:
        yield from _describe_verdict(pull.verdict, indent="  ")
    yield from _describe_later_tests(pull)
    if pull.test_gap:
        yield f"  {pull.test_gap}"


def _describe_checks_and_state(pull: PullReview) -> Iterator[str]:
    if pull.own_check:
        yield f"  {TESTS_CHECK_NAME}: {pull.own_check}"
    if not pull.own_check or _list_check_results(pull.checks):
        yield f"  {'Other checks' if pull.own_check else 'Checks'}: {describe_checks(pull.checks)}"
    yield from describe_pull_state(pull)


def describe_pull_state(pull: PullReview) -> Iterator[str]:
    """Yield the lines on its merge, its pins, and its commits."""
    if pull.merge:
        yield f"  {_describe_merge(pull.merge, pull.item.name)}"
    if pull.pins and not (pull.merge and pull.merge.words in pull.pins.words):
        yield f"  {pull.pins.words}"
    if pull.pins:
        yield from (f"  {format_pin_side_effect(finding)}" for finding in pull.pins.findings)
    if pull.has_unread_push:
        yield "  A runner has pushed a newer commit, which ecos has not read yet."
    if pull.has_untested_commits or pull.foreign_commits:
        repository = pull.item.url.rsplit("/", 2)[0]
        address = f"{repository}/pull/{pull.item.number}/commits"
        commits = ", ".join(commit[:SHORT_SHA_LENGTH] for commit in pull.foreign_commits)
        words = "tested" if pull.has_untested_commits else f"pushed: {commits}"
        yield f"  It has commits that no runner {words}. Read them: {address}"
    if pull.has_conflict:
        yield "  It has a conflict with its base branch."


def _describe_verdict(verdict: WordedVerdict, indent: str) -> Iterator[str]:
    """Yield ``verdict`` with the reasons that lower none. The others are in the sections."""
    yield f"{indent}Verdict: {verdict.words}{'' if verdict.result is Verdict.NOTHING_FOUND else ' (see above)'}"
    notes = (reason for reason in verdict.reasons if reason.cause.weight.verdict is Verdict.NOTHING_FOUND)
    yield from (f"{indent[2:]}{line}" for line in format_reasons(notes))


def _describe_issue(issue: IssueReview) -> Iterator[str]:
    yield f"  {format_item(issue.item)}"
    yield from _describe_verdict(issue.verdict, indent="    ")
    for criterion in issue.criteria:
        yield f"    Criterion: {criterion}"
    for pushed in issue.deliveries:
        yield from _describe_pushed_commit(pushed)


def _describe_later_tests(pull: PullReview) -> Iterator[str]:
    for pin_commit in pull.pin_commits:
        moved = ", ".join(f"{pin.package} to {pin.to}" for pin in pin_commit.moved)
        caveat = " (not tested: the base branch fails too)" if pin_commit.only_in_workspace else ""
        yield f"  Commit {pin_commit.commit[:SHORT_SHA_LENGTH]} updates {moved}{caveat}"
    head_tested = pull.head_tested
    shown = (row.tested for issue in pull.issues for row in issue.deliveries)
    if pull.head and head_tested and any(tested and tested.siblings != head_tested.siblings for tested in shown):
        yield f"  The test command last ran on the head {pull.head[:SHORT_SHA_LENGTH]}."
        if head_tested.only_in_workspace:
            yield f"      {word_finding(Finding(FindingKind.ONLY_IN_WORKSPACE), Language.ENGLISH).words}"
        yield from _describe_test_conditions(head_tested)


def _name_person(login: str) -> str:
    return OPERATOR_IN_WORDS if login == DASHBOARD_OPERATOR.login else f"@{login}"


def _describe_merge(merge: MergeProgress, name: str) -> str:
    if merge.stage == MergeStage.MERGED:
        return "It is merged. ecos has not read the result yet."
    by = _name_person(merge.by)
    if merge.stage == MergeStage.WAITING:
        return f"{by[0].upper()}{by[1:]} asked to merge it: {name} {merge.words}"
    return f"The merge that {by} asked for has stopped: {name} {merge.words}"


def describe_checks(checks: CheckSummary) -> str:
    if results := _list_check_results(checks):
        return ", ".join(results)
    return "none from CI" if checks.judged_head else "none known (GitHub was not asked)"


def _list_check_results(checks: CheckSummary) -> list[str]:
    results = [*map(_describe_failed_check, checks.failed)]
    results += (f"{name} is running" for name in checks.running)
    results += (f"{name} was skipped" for name in checks.skipped)
    results += (f"{name} has not come" for name in checks.missing)
    results += (f"{name} no longer runs" for name in checks.retired)
    if checks.is_unstable:
        results.append("one has not passed, and ecos cannot tell which")
    if checks.passed:
        caveat = "" if checks.judged_head else " (GitHub was not asked for others)"
        results.append(f"{checks.passed} passed{caveat}")
    return results


def _describe_failed_check(check: FailedCheckRow) -> str:
    name = check.name or "a check"
    if check.why_unstarted is None:
        return f"{name} failed"
    return (
        f"{name} never started (GitHub says: {check.why_unstarted})" if check.why_unstarted else f"{name} never started"
    )


def _describe_pushed_commit(pushed: PushedCommitReview) -> Iterator[str]:
    """Yield the lines about one commit that an agent delivered: its hash, the agent's summary and the passed tests."""
    kind = "Repair" if pushed.repair else "Commit"
    warning = " (the agent exited with an error)" if pushed.broke_off else ""
    if pushed.redone:
        warning += " (the issue was done again later)"
    yield f"    {kind} {pushed.commit[:SHORT_SHA_LENGTH]}{warning}"
    for feedback in pushed.feedback:
        yield f"      Feedback from {_name_person(feedback.by or 'an unknown account')}:"
        yield from (f"      > {line}" for line in feedback.text.splitlines())
    if pushed.agent_summary and not pushed.has_outdated_summary:
        yield "      The agent says:"
        yield from (f"      > {line}" for line in pushed.agent_summary.splitlines())
    yield from _describe_test_commands(pushed)
    if pushed.tested:
        yield from _describe_test_conditions(pushed.tested)
    if not pushed.has_outdated_review:
        yield from format_feedback(pushed.remarks, indent=6)
    if pushed.proof and (review := pushed.proof.review):
        yield f"      The review {_format_review_cost(review.seconds, review.dollars)}"


def _describe_test_commands(pushed: PushedCommitReview) -> Iterator[str]:
    for results in pushed.results:
        yield from format_feedback([FindingDetail(results.words, results.commands)], indent=6)


def _describe_test_conditions(tested: PassConditions) -> Iterator[str]:
    for sibling in tested.siblings:
        version = f"{sibling.repository} at {sibling.commit[:SHORT_SHA_LENGTH]}"
        if sibling.stands_in_for:
            yield f"      Tested against {version}, not the pinned version of {sibling.stands_in_for}"
        else:
            yield f"      With the checkout of {version}"
