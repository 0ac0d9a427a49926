"""Prints what ``ecos plan`` says below the merge order: what each pull request brings, and what is missing."""

from collections.abc import Iterator, Mapping, Sequence

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.basics.vocabulary import IssueId, Language
from bot.cli.client.remote import call_as_operator
from bot.cli.client.service import read_live_facts
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.markdown import is_stdout_terminal, show_sentences
from bot.cli.plans.conversation import format_conversation
from bot.cli.plans.merge_summary import describe_shared_lines, format_item_names, format_pin_side_effect
from bot.cli.plans.remarks import format_remarks
from bot.cli.plans.verdicts import format_plan_review, format_reasons, format_review_cost
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.oversight.review.builder import describe_review
from bot.features.oversight.review.data import (
    IssueReview,
    MergeProgress,
    NamedItem,
    PassConditions,
    PullReview,
    PushedCommitReview,
    Review,
    ReviewWarning,
    UnchangedIssue,
)
from bot.features.oversight.review.groups import group_verdicts, remove_from_groups
from bot.features.oversight.review.plan_command import SHORT_SHA_LENGTH
from bot.features.pulls.merging.comments.report import CommentReport
from bot.features.pulls.merging.findings.listing import foresee_scope
from bot.features.pulls.merging.observed.observed_findings import ObservedFinding, list_comment_findings
from bot.features.pulls.merging.operations import CHECKS_OPERATION
from bot.features.pulls.merging.predicting.prediction import predict_from_state
from bot.features.pulls.merging.request.arguments import CheckSummary, FailedCheckRow, JudgeChecks, JudgedChecks
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.features.pulls.merging.request.selection import MAX_UNPACED_PULLS
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind, Verdict
from bot.findings.remark import Remark
from bot.findings.wording import WordedVerdict, word_finding
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.why.bot_report import BotReport
from bot.orchestrator.why.waits import STOPPED_BOT_REPORT
from bot.record.plain import from_plain
from bot.state.feature_tables.merges import MergeStage
from bot.state.views import get_issue_ref
from bot.text.equal_diffs import group_equal, group_repeated

CHECKS_TIMEOUT_SECONDS = 15


def fetch_current_review(
    item: IssueId, audience: Audience, report: BotReport, environment: Mapping[str, str]
) -> tuple[Review, MergePrediction | None]:
    """Describe the review of ``item``. A running bot asks GitHub for its checks, and predicts its merge."""
    live = read_live_facts(report)
    review = describe_review(item, audience, audience.language, live)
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
    review = describe_review(item, audience, audience.language, live, prediction, scope=scope)
    for row in review.pull_requests:
        row.checks = summaries[f"{row.item.repository}#{row.item.number}"] or row.checks
    moved = {row.item for row in review.pull_requests if row.checks.judged_head not in (None, row.head)}
    review.equal_diffs = remove_from_groups(review.equal_diffs, moved)
    return review, prediction


def show_review(document: object) -> None:
    """Print the JSON of a ``Review``: what is doubtful, each pull request, and the work that is missing."""
    review = from_plain(Review, document)
    for text in describe_doubts(review):
        print_safe_text(text)
    pulls = {pull.item: pull for pull in review.pull_requests}
    groups = [[pulls.pop(item) for item in group] for group in review.equal_diffs]
    for pull in pulls.values():
        show_sentences(("", *_describe_pull(pull)))
    for group in groups:
        show_sentences(("", *_describe_equal_pulls(group)))
    _show_work_left_out(review)


def describe_doubts(review: Review, max_names: int | None = None) -> Iterator[str]:
    """Yield all that needs a look. A verdict's reason names at most ``max_names`` tests or files."""
    for row in review.reverts:
        yield f"\n{row.words}"
    for harm in review.harmed_branches:
        yield f"\n{harm}"
    yield from _describe_warnings(review)
    yield from format_conversation(review.conversation)
    for wish in review.wishes:
        yield f"\nA wish of {_name_person(wish.by)}: {' '.join(wish.text.split())}\n  {wish.outcome}"
        if wish.planner_reply:
            yield f"  The planner, in the model's words > {' '.join(wish.planner_reply.split())}"
    if review.plan_review:
        yield "\n".join(("", *format_plan_review(review.plan_review)))
    yield from _describe_verdicts(review, Verdict.WORTH_A_LOOK, max_names)
    if review.decisions:
        yield "\nDecisions to review, in the agents' own words:"
    for decision in review.decisions:
        when = ", in a repair" if decision.is_from_repair else ""
        yield f"  {decision.item.name}{when} > {decision.agent_decision}"
    yield from _describe_verdicts(review, Verdict.NOT_CHECKED, max_names)
    names_unread_threads = any(warning.kind is FindingKind.UNREAD_COMMENTS for warning in review.warnings)
    if not (review.conversation.is_complete or names_unread_threads):
        yield "\nGitHub could not be asked for all comments, so some may have reached no agent."


def _has_own_section(warning: ReviewWarning) -> bool:
    """Return whether the review says more of ``warning`` among its verdicts or its missing work."""
    return warning.is_in_verdict or warning.kind in (FindingKind.MISSING, FindingKind.MANUAL_STEP)


def _describe_warnings(review: Review) -> Iterator[str]:
    shown = (warning for warning in review.warnings if not _has_own_section(warning))
    for group in group_repeated(shown, lambda row: (row.words, row.url, row.details)):
        warning = group[0]
        lines = [f"\nWarning: {format_item_names([row.item.name for row in group])} {warning.words}"]
        lines += format_remarks(warning.details, indent=2)
        lines += [f"  {warning.url}"] if warning.url else []
        yield "\n".join(lines)


def _describe_verdicts(review: Review, result: Verdict, max_names: int | None) -> Iterator[str]:
    rows = [row for row in review.verdicts if row.verdict.result is result]
    if rows:
        yield f"\n{rows[0].verdict.words.capitalize()}:"
    for group in group_verdicts(rows):
        for alike in group.issues:
            if len(alike) == 1:
                where = "" if alike[0].item == alike[0].pull_request else f", in {alike[0].pull_request.name}"
                yield f"  {_format_item(alike[0].item)}{where}"
            else:
                yield f"  {alike[0].item.title}: {', '.join(row.item.name for row in alike)}"
        yield "\n".join(format_reasons(group.verdict, max_names))


def describe_no_change_reasons(issues: Sequence[UnchangedIssue]) -> Iterator[str]:
    if issues:
        yield "\nNeeded no change:"
    for alike in group_equal(issues, lambda issue: (issue.agent_reason,)):
        yield f"  {', '.join(issue.item.name for issue in alike)}"
        yield from (f"    > {line}" for line in alike[0].agent_reason.splitlines())


def _show_work_left_out(review: Review) -> None:
    for text in describe_no_change_reasons(review.needed_no_change):
        print_safe_text(text)
    if review.dropped:
        print_safe_text("\nDropped:")
    for item in review.dropped:
        print_safe_text(f"  {_format_item(item)}")
    if review.left_out_repositories:
        print_safe_text(f"\nRepositories: {'; '.join(review.left_out_repositories)}.")
    if review.missing or review.lines_without_issue:
        print_safe_text("\nStill missing:")
    for issue in review.missing:
        reasons = "; ".join(issue.reasons) or "nobody has begun it"
        if issue.has_unread_pull:
            reasons = "ecos has not read its pull request yet"
        print_safe_text(f"  {_format_item(issue.item)}: {issue.status} ({reasons})")
        if issue.turn and not issue.has_unread_pull:
            print_safe_text(f"    {issue.turn['words']}")
    for line in review.lines_without_issue:
        print_safe_text(f"  {line}: no issue yet")


def _describe_equal_pulls(pulls: Sequence[PullReview]) -> Iterator[str]:
    first = pulls[0].item
    yield f"The same diff in {len(pulls)} pull requests: {', '.join(pull.item.name for pull in pulls)}"
    yield f"  Read it once: {format_diff_address(first)}"
    yield from describe_shared_lines({pull.item.name: [*_list_facts(pull)] for pull in pulls})
    option = " --all" if is_stdout_terminal() else ""
    yield f"  `ecos plan '{first.name}'{option}` shows one of them in full."


def format_diff_address(pull: NamedItem) -> str:
    return f"{pull.url.rsplit('/', 2)[0]}/pull/{pull.number}/files"


def _list_facts(pull: PullReview) -> Iterator[str]:
    """Yield what may differ between pull requests with the same diff, each as a line that can stand alone."""
    yield from map(str.strip, _describe_checks_and_state(pull))
    for issue in pull.issues:
        yield f"Verdict: {issue.verdict.words}"
        yield from format_remarks(issue.copy_facts, indent=0)
        for pushed in issue.deliveries:
            if pushed.agent_summary and not pushed.has_outdated_summary:
                yield f"The agent says > {' '.join(pushed.agent_summary.split())}"
        for pushed in issue.deliveries[-1:]:
            yield from map(str.strip, _describe_test_commands(pushed))
    if pull.test_gap:
        yield pull.test_gap


def _describe_pull(pull: PullReview) -> Iterator[str]:
    yield f"{_format_item(pull.item)}, by {pull.by}"
    yield from _describe_checks_and_state(pull)
    for issue in pull.issues:
        yield from _describe_issue(issue)
    if pull.verdict:
        yield from _describe_verdict(pull.verdict, indent="  ")
    yield from _describe_later_tests(pull)
    if pull.test_gap:
        yield f"  {pull.test_gap}"


def _describe_checks_and_state(pull: PullReview) -> Iterator[str]:
    yield f"  Checks: {describe_checks(pull.checks)}"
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
    if pull.has_untested_commits:
        repository = pull.item.url.rsplit("/", 2)[0]
        address = f"{repository}/pull/{pull.item.number}/commits"
        yield f"  It has commits that no runner tested. Read them: {address}"
    if pull.has_conflict:
        yield "  It has a conflict with its base branch."


def _describe_verdict(verdict: WordedVerdict, indent: str) -> Iterator[str]:
    if verdict.result is Verdict.NOTHING_FOUND:
        yield f"{indent}Verdict: {verdict.words}"
        yield from (f"{indent[2:]}{line}" for line in format_reasons(verdict))
    else:
        yield f"{indent}Verdict: {verdict.words} (see above)"


def _describe_issue(issue: IssueReview) -> Iterator[str]:
    yield f"  {_format_item(issue.item)}"
    yield from _describe_verdict(issue.verdict, indent="    ")
    yield from format_remarks(issue.copy_facts, indent=4)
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
    return "the person who runs ecos" if login == DASHBOARD_OPERATOR.login else f"@{login}"


def _describe_merge(merge: MergeProgress, name: str) -> str:
    if merge.stage == MergeStage.MERGED:
        return "It is merged. ecos has not read the result yet."
    by = _name_person(merge.by)
    if merge.stage == MergeStage.WAITING:
        return f"{by[0].upper()}{by[1:]} asked to merge it: {name} {merge.words}"
    return f"The merge that {by} asked for has stopped: {name} {merge.words}"


def describe_checks(checks: CheckSummary) -> str:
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
    if results:
        return ", ".join(results)
    return "none from CI" if checks.judged_head else "none known (GitHub was not asked)"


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
    warning = " (the agent broke off)" if pushed.broke_off else ""
    if pushed.redone:
        warning += " (the issue was done again later)"
    yield f"    {kind} {pushed.commit[:SHORT_SHA_LENGTH]}{warning}"
    if pushed.agent_summary and not pushed.has_outdated_summary:
        yield "      The agent says:"
        yield from (f"      > {line}" for line in pushed.agent_summary.splitlines())
    yield from _describe_test_commands(pushed)
    if pushed.tested:
        yield from _describe_test_conditions(pushed.tested)
    if not pushed.has_outdated_review:
        yield from format_remarks(pushed.remarks, indent=6)
    if pushed.proof and (review := pushed.proof.review):
        yield f"      {format_review_cost(review.seconds, review.dollars)}"


def _describe_test_commands(pushed: PushedCommitReview) -> Iterator[str]:
    for results in pushed.results:
        yield from format_remarks([Remark(results.words, results.commands)], indent=6)


def _describe_test_conditions(tested: PassConditions) -> Iterator[str]:
    for sibling in tested.siblings:
        role = f"in place of {sibling.stands_in_for}" if sibling.stands_in_for else "beside it"
        yield f"      With {sibling.repository} at {sibling.commit[:SHORT_SHA_LENGTH]} {role}"


def _format_item(item: NamedItem) -> str:
    return f"{item.name} {item.title}".strip()
