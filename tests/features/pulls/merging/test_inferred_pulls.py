"""A merge takes no pull request that only its title or branch ties to the plan, and every view says so."""

import pytest

from bot.basics.vocabulary import Language
from bot.cli.plans.merge import describe_merge_list
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import list_needs
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.wording import describe_step
from bot.features.oversight.awareness.ranking import list_signals, render_signal
from bot.features.oversight.review.builder import describe_review
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from tests.features.pulls.merging.desk import PULLS, MergeHarness
from tests.features.pulls.merging.views_harness import build_audience, read_plan, read_reply
from tests.replica.harness import parse_issue_name

INFERRED = "WAZAA#920"
WAITING = "WAZAA#910"


def open_pull(desk, name, title, body=""):
    ref = parse_issue_name(name)
    desk.act(acts.OpenPull("anna", ref.repo, title, body, ref.number, {f"{ref.number}.py": "1"}))
    desk.settle()


def add_issue_with_inferred_pull(desk, body=""):
    """Add an issue to the plan, and a pull request whose title names it. Return the issue's number."""
    issue = desk.create_issue("anna", "WAZAA", "Print labels", f"Part of gerivdb/{desk.plan}")
    number = parse_issue_name(issue).number
    open_pull(desk, INFERRED, f"Print the labels (#{number})", body)
    return number


def read_step(desk, item, language=Language.ENGLISH):
    audience = build_audience(desk)
    return describe_step(StepFinder(audience, NO_LIVE_FACTS).find_step(desk.get_item_id(item)), audience, language)


def read_review(desk):
    return describe_review(desk.get_item_id(desk.plan), build_audience(desk), Language.ENGLISH, NO_LIVE_FACTS)


def test_merge_leaves_out_an_inferred_pull_request_and_the_views_say_how_to_include_it():
    desk = MergeHarness()
    number = add_issue_with_inferred_pull(desk)
    advice = f"write `Closes #{number}` in its description"

    listed = "\n".join(describe_merge_list(desk.ask(ListMerge(desk.plan))))
    assert f"Left out: gerivdb/{INFERRED} is tied to" in listed
    assert advice in listed
    assert "none of the pull requests" not in listed
    shown = read_plan(desk, desk.plan)
    assert f"{advice}. Or merge it with a request of its own." in shown.partition("Left out of the merge of")[2]
    assert "cannot yet" not in shown
    assert advice in read_step(desk, desk.plan).reason
    assert f"`Closes #{number}`" in read_step(desk, desk.plan, Language.FRENCH).reason
    review = read_review(desk)
    assert [row.item.name for row in review.pull_requests if row.left_out] == [INFERRED]
    assert not review.missing

    desk.end_checks(*PULLS, INFERRED)
    desk.merge()
    assert desk.list_merged() == [*PULLS]
    assert read_step(desk, desk.plan).words == f"Next: review {INFERRED}.\nMerge: `ecos merge '{INFERRED}'`"
    assert advice in read_reply(desk, "/ecos merge")

    desk.edit_body("anna", INFERRED, f"Closes #{number}")
    desk.settle()
    listed = desk.ask(ListMerge(desk.plan))
    assert ([row.item for row in listed.pulls], listed.left_out) == ([f"gerivdb/{INFERRED}"], ())


@pytest.mark.slow
def test_replies_name_an_omission_once_and_the_merge_still_asks_before_it_leaves_the_issue_undone():
    desk = MergeHarness()
    add_issue_with_inferred_pull(desk)
    desk.end_checks(*PULLS, INFERRED)

    for command in ("/ecos plan", "/ecos merge"):
        reply = read_reply(desk, command)
        assert "only by its title or branch" in reply
        assert "none of the pull requests" not in reply
    assert desk.list_merged() == []

    read_reply(desk, "/ecos merge")
    assert desk.list_merged() == [*PULLS]


@pytest.mark.slow
def test_review_lists_a_pull_request_for_the_plan_and_one_of_its_issues_only_with_that_issue():
    desk = MergeHarness()
    issue = desk.create_issue("anna", "WAZAA", "Print labels", f"Part of gerivdb/{desk.plan}")
    open_pull(desk, INFERRED, "Print them", f"Closes gerivdb/{issue}\nImplements gerivdb/{desk.plan}")

    assert [row.item.name for row in read_review(desk).verdicts if row.pull_request.name == INFERRED] == [issue]


@pytest.mark.slow
def test_pull_request_that_only_names_the_plan_is_told_to_be_a_part_of_it():
    desk = MergeHarness()
    read_reply(desk, "/ecos track")
    open_pull(desk, "DevTools#901", f"Tidy up (gerivdb/{desk.plan})")

    (row,) = desk.ask(ListMerge(desk.plan)).left_out

    assert f"write `Part of gerivdb/{desk.plan}` in its description" in row.note


@pytest.mark.slow
def test_merge_does_not_miss_an_issue_that_one_of_its_pull_requests_implements():
    desk = MergeHarness()
    add_issue_with_inferred_pull(desk, f"Part of gerivdb/{desk.plan}")

    listed = desk.ask(ListMerge(desk.plan))

    assert f"gerivdb/{INFERRED}" in [row.item for row in listed.pulls]
    assert not listed.left_out
    assert not [row for row in listed.warnings if "none of the pull requests" in row.note]


@pytest.mark.slow
def test_pull_request_that_implements_a_plan_with_issues_does_not_get_its_criteria():
    desk = MergeHarness()
    add_issue_with_inferred_pull(desk, f"Implements gerivdb/{desk.plan}")

    (row,) = (row for row in read_review(desk).pull_requests if row.item.name == INFERRED)

    assert [criterion for issue in row.issues for criterion in issue.criteria] == ["Print labels"]


@pytest.mark.slow
def test_step_of_a_waiting_pull_request_leads_to_the_work_on_the_awaited_issue():
    desk = MergeHarness()
    issue = desk.create_issue("anna", "WAZAA", "Print labels", "")
    number = parse_issue_name(issue).number
    open_pull(desk, WAITING, "Stick the labels on", f"Depends on #{number}")
    assert read_step(desk, WAITING).words == f"Your turn: {WAITING} waits for {issue}. Finish that first."

    open_pull(desk, INFERRED, f"Print the labels (#{number})")
    assert read_step(desk, WAITING).words == f"Next: review {INFERRED}.\nMerge: `ecos merge '{INFERRED}'`"

    desk.end_checks(INFERRED)
    desk.merge(INFERRED)
    assert f"{issue} is still open after {INFERRED} was merged: close it" in read_step(desk, WAITING).words


def read_review_row(desk, pull):
    audience = build_audience(desk)
    (entry,) = (entry for entry in list_needs(audience, NO_LIVE_FACTS) if entry.item == desk.get_item_id(pull))
    return describe_entry(entry, audience)


@pytest.mark.slow
def test_brief_says_why_the_step_of_a_waiting_pull_request_is_at_another():
    desk = MergeHarness()
    issue = desk.create_issue("anna", "WAZAA", "Print labels", "")
    number = parse_issue_name(issue).number
    open_pull(desk, WAITING, "Stick the labels on", f"Depends on #{number}")
    open_pull(desk, INFERRED, f"Print the labels (#{number})")
    open_pull(desk, "WAZAA#930", "Send the parcels", "Depends on #910")
    step = f"Next: review {INFERRED}"

    assert f"It waits for {issue}, which {INFERRED} implements. {step}" in read_review_row(desk, WAITING)
    assert f"It waits for {WAITING}. {step}" in read_review_row(desk, "WAZAA#930")
    assert "It waits" not in read_review_row(desk, INFERRED)


@pytest.mark.slow
@pytest.mark.parametrize("pull", [INFERRED, "DevTools#901"])
def test_critical_path_says_how_to_close_or_unlink_an_issue_whose_work_is_merged(pull):
    desk = MergeHarness()
    read_reply(desk, "/ecos track")
    issue = desk.create_issue("anna", "WAZAA", "Print labels", f"Part of gerivdb/{desk.plan}")
    last = issue
    for title in ("Stick", "Pack", "Send", "Bill"):
        last = desk.create_issue("anna", "WAZAA", title, f"Part of gerivdb/{desk.plan}\nDepends on gerivdb/{last}")
    open_pull(desk, pull, "Print the labels", f"Implements gerivdb/{issue}")
    desk.end_checks(pull)
    desk.merge(pull)

    def read_row():
        audience = build_audience(desk)
        (signal,) = (signal for signal in list_signals(audience) if signal.rule == "critical-path")
        return render_signal(signal, audience)

    command = f"/ecos unlink gerivdb/{issue} from gerivdb/{pull}"
    advice = f"close it, or if work is left, write `{command}` in {pull}"
    assert f"and is in review (still open after {pull} was merged: {advice})." in read_row()

    desk.comment_and_settle("anna", pull, command)
    desk.settle()
    assert "nobody works on it" in read_row()
