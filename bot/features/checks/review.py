"""Builds the data that a person needs to review the pull requests of a plan, without the diffs.

The dashboard and ``ecos plan`` both show it. The functions are pure.
"""

from typing import Any

from bot.features.checks.rendering import describe_dependency_state, find_head_commit
from bot.features.merging.check_summary import summarize_stored_checks
from bot.features.merging.harms import describe_harmful_landings
from bot.features.merging.pin_texts import announce_pins, describe_pin_stage
from bot.features.merging.selection import MergePreview, list_pulls_in_cycle, preview_merge
from bot.features.merging.tested_texts import announce_test
from bot.features.merging.testers import preview_merge_test
from bot.features.merging.texts import describe_stage, explain_cycle, explain_merging_alone
from bot.features.runs.turns.finder import TurnFinder
from bot.features.runs.turns.live_facts import LiveFacts
from bot.features.runs.turns.texts import describe_turn
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.dependency_findings import DependencyFinding
from bot.orchestrator.say.merge_ordering import MergeStep
from bot.record.plain import to_plain
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.deliveries import RUNNER_DELIVERIES, Delivery
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.state.feature_tables.merges import find_merge_request
from bot.state.feature_tables.pull_tests import (
    CommitResult,
    find_commit_result,
    find_pin_stage,
    get_pull_tests,
    list_stand_ins,
)
from bot.state.feature_tables.repairs import (
    RepairReason,
    find_issue_for_repair,
    is_agent_pull,
    list_open_repair_requests,
    name_pull_maker,
)
from bot.state.model import State
from bot.text.agent_reports import read_agent_report
from bot.text.markdown.strip import strip_markdown
from bot.vocabulary import IssueId, Language, TextId
from bot.work.endings import get_end_reason
from bot.work.plan import compute_progress, find_contained_work, list_unticked_tasks_by_plan
from bot.work.pulls import list_issues_worked_on
from bot.work.reasons import TAKEN_STATUSES, ReasonKind
from bot.work.texts import render_reason

Json = dict[str, Any]


def describe_review(plan: IssueId, audience: Audience, language: Language, live: LiveFacts) -> Json:
    """Return the open pull requests of ``plan`` in merge order, and the work that none of them covers, as JSON data."""
    preview = preview_merge(plan, audience)
    steps = (*preview.order.free, *preview.order.stopped)
    pulls = [_describe_pull(step, preview, audience, language) for step in steps]
    covered = {step.item for step in steps}
    covered |= {issue for pull in covered for issue in _list_issues_of_pull(pull, audience)}
    work = audience.work
    missing = [
        item
        for item in find_contained_work(plan, work)
        if work.is_open(item) and item not in covered and not work.find_open_child_work_items(item)
    ]
    finder = TurnFinder(work, live)
    unchanged = {
        issue: question
        for issue in missing
        if (question := find_unconfirmed_no_change(issue, audience.state))
    }
    progress = compute_progress(plan, work)
    return {
        "item": audience.describe_as_json(plan),
        "done": progress.done,
        "total": progress.total,
        "uncounted": len(progress.uncounted_tasks),
        "uncounted_ticked": len(progress.ticked_uncounted_tasks),
        "pull_requests": pulls,
        "harmed_branches": describe_harmful_landings(plan, audience, language),
        "decisions": _list_decisions(pulls),
        "unchanged": [
            {
                "item": audience.describe_as_json(issue),
                "agent_reason": _read_text(question.text, audience),
            }
            for issue, question in unchanged.items()
        ],
        "missing": [
            _describe_issue_without_pull(issue, audience, language, finder)
            for issue in missing
            if issue not in unchanged
        ],
        "dropped": [
            audience.describe_as_json(issue)
            for issue in find_contained_work(plan, work)
            if get_end_reason(issue, audience.state) is ReasonKind.NOT_PLANNED
        ],
        "lines_without_issue": [
            words
            for parent, tasks in list_unticked_tasks_by_plan(plan, work).items()
            for words in audience.get_entry_texts(parent, tasks)
        ],
    }


def _list_decisions(pulls: list[Json]) -> list[Json]:
    """List the agents' decisions for each issue. One that a repair repeats is listed once, with its first commit."""
    rows: dict[tuple[str, str], Json] = {}
    issues = (issue for pull in pulls for issue in pull["issues"])
    for issue in issues:
        item = issue["item"]
        for delivery in issue["deliveries"]:
            for decision in delivery["agent_decisions"]:
                row = {"item": item, "commit": delivery["commit"], "agent_decision": decision}
                rows.setdefault((item["url"], decision), row)
    return list(rows.values())


def _explain_omission(
    pull: IssueId, preview: MergePreview, audience: Audience, language: Language
) -> str | None:
    """Say why a merge leaves ``pull`` out, unless the list of its dependencies says it all."""
    if why := preview.alone.get(pull):
        return strip_markdown(explain_merging_alone(pull, why, audience, language))
    if cycle := list_pulls_in_cycle(pull, preview.order, audience):
        return strip_markdown(explain_cycle(cycle, audience, language))
    return None


def _describe_pull(
    step: MergeStep, preview: MergePreview, audience: Audience, language: Language
) -> Json:
    """Return the review data of one pull request: its author, checks, dependencies and issues."""
    pull = step.item
    state = audience.state
    branches = BRANCHES.of(state).get(pull)
    head = find_head_commit(pull, state)
    flaws = {request.flaw for request in list_open_repair_requests(pull, state)}
    delivered = _list_delivered_commits(pull, state)
    is_tested = any(head in commits for commits in delivered) or bool(
        head and find_commit_result(pull, head, state)
    )
    return {
        "item": audience.describe_as_json(pull),
        "by": name_pull_maker(pull, state),
        "head": head or None,
        "has_untested_commits": bool(head and delivered) and not is_tested,
        "head_tested": _describe_test_result(find_commit_result(pull, head, state), audience),
        "has_unread_push": any(head in commits and head != commits[-1] for commits in delivered),
        "merge": _describe_merge_request(pull, audience, language),
        "merge_test": strip_markdown(announce_test(preview_merge_test(pull, state), language)),
        "pins": _describe_pins(pull, head, audience, language),
        "pin_commits": [
            _describe_pin_commit(result)
            for result in get_pull_tests(pull, state).results
            if result.moved_pins
        ],
        "side_branch": bool(branches and branches.base),
        "checks": to_plain(summarize_stored_checks(pull, audience)),
        "stopped": step in preview.order.stopped,
        "left_out": _explain_omission(pull, preview, audience, language),
        "waits_for": [_describe_dependency(wait, audience) for wait in step.waits],
        "unknown_dependencies": step.unread,
        "changes_requested": bool(flaws & {RepairReason.CHANGES, RepairReason.ASKED}),
        "has_conflict": RepairReason.CONFLICTS in flaws,
        "needs_retest": RepairReason.DEPENDENCY_CHANGED in flaws,
        "repairable": is_agent_pull(pull, state) and find_issue_for_repair(pull, state) is not None,
        "issues": [
            _describe_issue(issue, pull, audience) for issue in _list_issues_of_pull(pull, audience)
        ],
    }


def _list_delivered_commits(pull: IssueId, state: State) -> list[list[str]]:
    """Return the commits that runners pushed to ``pull``, as one list for each issue that has any, oldest first."""
    by_issue = (
        [delivery.commit for delivery in deliveries if delivery.pull == pull]
        for deliveries in RUNNER_DELIVERIES.of(state).values()
    )
    return [commits for commits in by_issue if commits]


def _describe_merge_request(pull: IssueId, audience: Audience, language: Language) -> Json | None:
    """Return who asked to merge ``pull`` and how far that has got, or ``None`` if nobody asked.

    The value of ``words`` is meant to be shown after the name of the pull request.
    """
    merge = find_merge_request(pull, audience.state)
    if merge is None:
        return None
    request, pinned = merge
    words = strip_markdown(describe_stage(pinned, audience, language))
    return {"by": request.by.login, "stage": pinned.stage.value, "words": words}


def _describe_pins(
    pull: IssueId, head: str | None, audience: Audience, language: Language
) -> Json | None:
    """Return what must still happen to the pins of ``pull``, or ``None`` if it needs no stand-in."""
    stage = find_pin_stage(pull, head or "", audience.state)
    if stage is None:
        return None
    if words := describe_pin_stage(pull, head or "", audience, language):
        sentences = f"{audience.render_short_name(pull)} {words}"
    else:
        pins = (stand_in.pin for stand_in in list_stand_ins(pull, head or "", audience.state))
        sentences = announce_pins(pins, audience, language)
    return {"stage": stage.value, "words": strip_markdown(sentences)}


def _describe_pin_commit(result: CommitResult) -> Json:
    return {
        "commit": result.commit,
        "moved": [{"package": pin.package, "to": pin.target} for pin in result.moved_pins],
        "only_in_workspace": result.only_in_workspace,
    }


def _describe_test_result(result: CommitResult | None, audience: Audience) -> Json | None:
    """Return the base and the siblings with which a commit passed its tests, or ``None`` if that is not known."""
    if result is None:
        return None
    repositories = audience.state.repositories
    packages = {stand_in.pin.repo: stand_in.pin.package for stand_in in result.stand_ins}
    siblings = [
        {
            "repository": str(repositories[repo].snapshot.name),
            "commit": commit,
            "stands_in_for": packages.get(repo),
        }
        for repo, commit in result.siblings
        if repo in repositories and audience.can_name_repo(repo)
    ]
    return {
        "base": result.base,
        "siblings": siblings,
        "only_in_workspace": result.only_in_workspace,
    }


def _describe_dependency(dependency: DependencyFinding, audience: Audience) -> Json:
    closers = sorted(audience.work.get_neighbours(dependency.item).closed_by)
    return {
        "item": audience.describe_as_json(dependency.item),
        "closed_by": [
            audience.describe_as_json(pull)["name"]
            for pull in closers
            if audience.is_open(pull) and audience.is_open(dependency.item)
        ],
        "state": describe_dependency_state(dependency, audience) or "unknown",
    }


def _list_issues_of_pull(pull: IssueId, audience: Audience) -> list[IssueId]:
    """Return the issues that ``pull`` closes or implements, as far as the readers may see them."""
    return [
        issue
        for issue in sorted(list_issues_worked_on(pull, audience.state, with_inferred=True))
        if audience.can_see_item(issue) and issue in audience.state.items
    ]


def _describe_issue(issue: IssueId, pull: IssueId, audience: Audience) -> Json:
    deliveries = [
        row for row in RUNNER_DELIVERIES.of(audience.state).get(issue, ()) if row.pull == pull
    ]
    last_start = max(
        (position for position, row in enumerate(deliveries) if not row.is_repair), default=0
    )
    return {
        "item": audience.describe_as_json(issue),
        "criteria": audience.get_entry_texts(
            issue, compute_progress(issue, audience.work).criteria
        ),
        "deliveries": [
            _describe_delivery(delivery, audience) | {"redone": position < last_start}
            for position, delivery in enumerate(deliveries)
        ],
    }


def _describe_delivery(delivery: Delivery, audience: Audience) -> Json:
    report = read_agent_report(_read_text(delivery.summary, audience))
    return {
        "commit": delivery.commit,
        "agent_summary": report.summary,
        "agent_decisions": list(report.decisions),
        "tests_passed": _read_text(delivery.tests, audience).splitlines(),
        "tested": _describe_test_result(
            find_commit_result(delivery.pull, delivery.commit, audience.state), audience
        ),
        "repair": delivery.is_repair,
        "broke_off": delivery.broke_off,
    }


def _describe_issue_without_pull(
    issue: IssueId, audience: Audience, language: Language, finder: TurnFinder
) -> Json:
    standing = audience.work.explain_status(issue)
    reasons = (
        render_reason(reason, audience.render_short_name, language) for reason in standing.reasons
    )
    agent_run = AGENT_RUNS.of(audience.state).get(issue)
    is_unread = bool(agent_run and agent_run.pull and agent_run.pull not in audience.state.items)
    return {
        "item": audience.describe_as_json(issue),
        "status": standing.status.value,
        "reasons": [strip_markdown(reason) for reason in reasons],
        "has_unread_pull": is_unread and standing.status in TAKEN_STATUSES,
        "turn": describe_turn(issue, finder, audience, language),
    }


def _read_text(text: TextId | None, audience: Audience) -> str:
    """Return the content of the stored ``text``, or an empty string if there is none or it was erased."""
    return (audience.words(text) if text else None) or ""
