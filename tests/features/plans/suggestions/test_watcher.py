"""When an item is held against the open plans, and what that writes."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, HOUR, IssueId, RepoName, Visibility
from bot.features.plans.suggestions import comparison, watcher
from bot.features.plans.suggestions.facts import WorkCompared
from bot.lab.sandbox import acts
from bot.orchestrator.decide import decision_worker
from bot.record.payload import Received
from bot.record.text import read_span
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, ModelVerdict, Suggestion
from tests.features.plans.drafts.sections import strip_markup
from tests.features.plans.drafts.unlinked_work_harness import PLAN, TASKS, open_pull, say
from tests.features.plans.suggestions.watching_harness import PAUSE, plant_suggestion, read_suggestions
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

INVOICES = "Send invoices by mail as PDF"


def start_plan(**options):
    harness = ReplicaHarness(**options)
    harness.edit_body("anna", PLAN, TASKS)
    return harness.run_until_idle().wait(PAUSE)


def act_on(harness, act, item, *arguments, **fields):
    name = parse_issue_name(item)
    harness.act(act("anna", name.repo, name.number, *arguments, **fields))


def read_roll_up(harness):
    return strip_markup("".join(harness.list_roll_up_texts(PLAN)))


def count_comparisons(harness):
    received = (payload for payload in harness.list_payloads() if isinstance(payload, Received))
    return sum(isinstance(payload.inbound, WorkCompared) for payload in received)


def test_new_item_in_another_repository_is_in_the_roll_up_within_a_minute_and_gets_no_write():
    harness = start_plan()

    pull = open_pull(harness, "anna", "FLUENCE", INVOICES, merged=True)

    (suggestion,) = read_suggestions(harness, PLAN).values()
    assert "Send invoices by mail" in read_span(suggestion.passage, harness.history.get_text)
    assert pull in read_roll_up(harness)
    assert harness.list_own_comments(pull) == []
    assert harness.list_links(confirmed=False) == set()


def test_item_that_only_shares_words_with_a_task_is_not_suggested_as_its_work():
    harness = start_plan()
    harness.create_issue("anna", "WAZAA", "Sell gift cards", "Part of #29")

    issue = harness.create_issue("anna", "WAZAA", "Redeem gift cards")

    assert read_suggestions(harness, PLAN)[issue].passage is None


def test_item_is_compared_again_when_it_is_edited():
    harness = start_plan()
    issue = harness.create_issue("anna", "FLUENCE", "Tidy the attic")
    assert read_suggestions(harness, PLAN) == {}

    act_on(harness, acts.EditIssue, issue, title=INVOICES)
    assert list(read_suggestions(harness, PLAN)) == [issue]

    act_on(harness, acts.EditIssue, issue, title="Tidy the cellar")
    assert read_suggestions(harness, PLAN) == {}
    assert issue not in read_roll_up(harness)


def test_pull_request_that_is_closed_unmerged_leaves_the_roll_up():
    harness = start_plan()
    pull = open_pull(harness, "anna", "FLUENCE", INVOICES)
    assert list(read_suggestions(harness, PLAN)) == [pull]

    act_on(harness, acts.CloseIssue, pull)

    assert read_suggestions(harness, PLAN) == {}
    assert pull not in read_roll_up(harness)


def test_suggestion_stays_when_the_part_that_it_resembles_is_deleted():
    harness = start_plan()
    part = harness.create_issue("anna", "WAZAA", "Paint the fence", "Part of #29")
    issue = harness.create_issue("anna", "FLUENCE", "Feed the yak")
    read_suggestions(harness, PLAN)
    plant_suggestion(harness, PLAN, issue, part=harness.get_item_id(part))

    act_on(harness, acts.DeleteIssue, part)

    assert read_suggestions(harness, PLAN)[issue].part is None


def test_item_that_somebody_links_to_another_plan_leaves_the_roll_up():
    harness = start_plan()
    other_plan = harness.create_issue("anna", "FLUENCE", "Spring cleaning")
    say(harness, "/ecos track", other_plan)
    issue = harness.create_issue("anna", "FLUENCE", INVOICES)
    assert list(read_suggestions(harness, PLAN)) == [issue]

    say(harness, f"/ecos part of {other_plan}", issue)

    assert read_suggestions(harness, PLAN) == {}
    assert issue not in read_roll_up(harness)


@pytest.mark.guard
def test_outsiders_item_is_suggested_only_once_it_is_merged_or_approved():
    harness = start_plan()
    issue = harness.create_issue("stranger", "WAZAA", "Store gift cards")
    pull = open_pull(harness, "stranger", "WAZAA", INVOICES)
    assert read_suggestions(harness, PLAN) == {}

    act_on(harness, acts.MergePull, pull)
    assert list(read_suggestions(harness, PLAN)) == [pull]

    say(harness, "/ecos approve-text", issue)
    assert list(read_suggestions(harness, PLAN)) == [pull, issue]

    harness.edit_body("stranger", issue, "Store gift cards, and visit my shop.")
    assert list(read_suggestions(harness, PLAN)) == [pull]


@pytest.mark.guard
@pytest.mark.parametrize("verdict", [None, ModelVerdict.CONFIRMED])
def test_title_that_an_outsider_writes_after_the_approval_never_reaches_the_roll_up(verdict):
    harness = start_plan()
    issue = harness.create_issue("stranger", "WAZAA", "Store gift cards")
    harness.wait(HOUR)
    say(harness, "/ecos approve-text", issue)
    judged = replace(read_suggestions(harness, PLAN)[issue], verdict=verdict)
    harness.propose(Received(WorkCompared(harness.get_item_id(PLAN), (judged,), (judged.item,))), "judged")
    harness.wait(HOUR)
    assert issue in read_roll_up(harness)

    name = parse_issue_name(issue)
    harness.act(acts.EditIssue("stranger", name.repo, name.number, title="Store gift cards at my shop"))

    for _ in range(60):
        assert "my shop" not in read_roll_up(harness.wait(1_000))
    assert issue not in read_roll_up(harness)


def test_suggestion_and_rejection_follow_a_transferred_item():
    harness = start_plan()
    issues = [harness.create_issue("anna", "FLUENCE", title) for title in (INVOICES, "Store gift cards")]
    assert list(read_suggestions(harness, PLAN)) == issues
    say(harness, f"/ecos unlink {issues[1]}")

    for issue in issues:
        act_on(harness, acts.TransferIssue, issue, RepoName("gerivdb", "DevTools"))

    (moved,) = read_suggestions(harness, PLAN)
    assert moved.startswith("DevTools#")
    assert "1 suggestion to check" in read_roll_up(harness)
    assert moved in read_roll_up(harness)


def test_item_that_was_suggested_before_the_news_of_its_transfer_is_listed_once():
    old, new = IssueId(1, 7), IssueId(2, 9)
    rows = (Suggestion(old, 1, verdict=ModelVerdict.CONFIRMED), Suggestion(new, 2))

    assert PLAN_SUGGESTIONS.moved(rows, old, new) == (replace(rows[0], item=new),)


def test_suggestion_outlasts_the_time_in_which_its_repository_is_hidden():
    harness = start_plan()
    issue = harness.create_issue("anna", "FLUENCE", INVOICES)
    assert list(read_suggestions(harness, PLAN)) == [issue]
    repo = parse_issue_name(issue).repo

    harness.act(acts.ChangeVisibility("anna", repo, Visibility.PRIVATE))
    other = harness.create_issue("anna", "WAZAA", "Store gift cards")
    assert list(read_suggestions(harness, PLAN)) == [other]
    harness.act(acts.ChangeVisibility("anna", repo, Visibility.PUBLIC))

    assert list(read_suggestions(harness, PLAN)) == [issue, other]
    assert issue in read_roll_up(harness)


def test_deleted_item_leaves_the_roll_up():
    harness = start_plan()
    issue = harness.create_issue("anna", "FLUENCE", INVOICES)
    assert list(read_suggestions(harness, PLAN)) == [issue]

    act_on(harness, acts.DeleteIssue, issue)

    assert read_suggestions(harness, PLAN) == {}
    assert INVOICES not in read_roll_up(harness)


def test_issue_that_became_a_plan_just_before_a_crash_gets_suggestions_after_it():
    harness = ReplicaHarness()
    pull = open_pull(harness, "anna", "FLUENCE", INVOICES, merged=True)
    harness.wait(2 * DAY)
    plan = harness.create_issue("anna", "WAZAA", "Winter release", TASKS)
    harness.run_until_idle().wait(PAUSE)
    harness.comment("anna", plan, "/ecos track")
    while harness.get_item_id(plan) not in comparison.find_watched_plans(harness.state):
        harness.step()

    harness.crash_and_restart()

    assert list(read_suggestions(harness, plan)) == [pull]


def test_issue_that_becomes_a_plan_gets_suggestions_among_the_existing_items():
    harness = ReplicaHarness()
    pull = open_pull(harness, "anna", "FLUENCE", INVOICES, merged=True)
    harness.wait(2 * DAY)
    plan = harness.create_issue("anna", "WAZAA", "Winter release", TASKS)
    harness.run_until_idle().wait(PAUSE)

    say(harness, "/ecos track", plan)

    assert list(read_suggestions(harness, plan)) == [pull]


def test_item_that_arrived_just_before_a_crash_is_suggested_after_it():
    harness = start_plan()
    issue = harness.create_issue("anna", "FLUENCE", INVOICES)
    while not any(harness.format_issue_name(item) == issue for item in harness.state.items):
        harness.step()
    assert count_comparisons(harness) == 0

    harness.crash_and_restart()

    assert list(read_suggestions(harness, PLAN)) == [issue]


def test_restart_suggests_nothing_for_items_that_an_earlier_version_has_seen(monkeypatch):
    with monkeypatch.context() as earlier_version:
        earlier_version.setattr("bot.features.plans.suggestions.watcher.find_matches", lambda *_: {})
        harness = start_plan()
        harness.create_issue("anna", "FLUENCE", INVOICES)
        harness.run_until_idle().wait(2 * HOUR)
        harness.create_issue("anna", "FLUENCE", "Tidy the attic")
        harness.run_until_idle().wait(PAUSE)
    writes = list(harness.iter_app_writes())

    harness.crash_and_restart()

    assert read_suggestions(harness, PLAN) == {}
    assert list(harness.iter_app_writes()) == writes


def test_upgrade_suggests_nothing_for_the_last_items_that_the_earlier_version_has_seen(monkeypatch):
    with monkeypatch.context() as earlier_version:
        earlier_version.setattr(watcher, "find_matches", lambda *_: ())
        earlier_version.setattr(decision_worker, "RULES_VERSION", watcher.SUGGESTIONS_RULES_VERSION - 1)
        harness = start_plan()
        harness.create_issue("anna", "FLUENCE", INVOICES)
        harness.run_until_idle().wait(PAUSE)

    for _ in range(2):
        harness.crash_and_restart()
        assert read_suggestions(harness, PLAN) == {}

    issue = harness.create_issue("anna", "FLUENCE", "Store gift cards")
    while not any(harness.format_issue_name(item) == issue for item in harness.state.items):
        harness.step()
    harness.crash_and_restart()
    assert list(read_suggestions(harness, PLAN)) == [issue]


def test_restart_logs_nothing_for_a_suggestion_that_stands():
    harness = start_plan()
    harness.create_issue("anna", "FLUENCE", INVOICES)
    suggestions = read_suggestions(harness, PLAN)

    harness.crash_and_restart()

    assert read_suggestions(harness, PLAN) == suggestions != {}
    assert count_comparisons(harness) == 1


def test_oldest_suggestions_make_room_for_new_ones(monkeypatch):
    monkeypatch.setattr(comparison, "MAX_WAITING_SUGGESTIONS", 2)
    harness = start_plan()
    issues = []
    for title in (INVOICES, "Store gift cards", "Print a logo"):
        issues.append(harness.create_issue("anna", "FLUENCE", title))
        read_suggestions(harness, PLAN)

    assert list(read_suggestions(harness, PLAN)) == issues[1:]


def test_burst_of_500_items_edits_the_roll_up_only_a_few_times():
    harness = start_plan()
    writes_before = len(list(harness.iter_app_writes()))

    for number in range(500):
        harness.create_issue(
            "anna", "FLUENCE", f"{INVOICES} {number}" if number % 25 == 0 else f"Chore{number} of {number}"
        )
        harness.wait(100)

    assert len(read_suggestions(harness, PLAN)) == 20
    assert len(list(harness.iter_app_writes())) - writes_before <= 4


@pytest.mark.guard
def test_plan_gets_no_roll_up_for_a_suggestion_before_ecos_is_adopted():
    """The first plan has the proposal to adopt ecos."""
    plan = "FLUENCE#20"
    harness = ReplicaHarness(policy=build_test_policy(adopted=[], master_issues=[f"gerivdb/{PLAN}", f"gerivdb/{plan}"]))
    harness.edit_body("anna", plan, TASKS)

    issue = harness.create_issue("anna", "FLUENCE", INVOICES)

    assert list(read_suggestions(harness, plan)) == [issue]
    assert harness.list_own_comments(plan) == []


def suggest_issue_and_pull_for_one_task(harness):
    issue = harness.create_issue("anna", "WAZAA", "Send invoices by mail")
    pull = open_pull(harness, "anna", "FLUENCE", INVOICES)
    assert set(read_suggestions(harness, PLAN)) == {issue, pull}
    return issue, pull


@pytest.mark.parametrize("commands", [["all"], ["{issue}", "{pull}"], ["{pull}", "{issue}"]])
def test_pull_request_is_suggested_for_the_issue_of_the_same_task(commands):
    harness = start_plan()
    issue, pull = suggest_issue_and_pull_for_one_task(harness)
    assert f"seems to implement {issue}" in read_roll_up(harness)

    for words in commands:
        say(harness, f"/ecos confirm {words.format(issue=issue, pull=pull)}")
    act_on(harness, acts.MergePull, pull)

    assert read_suggestions(harness, PLAN) == {}
    assert "0 of 3 done" in read_roll_up(harness)
    assert "ready" not in read_roll_up(harness).lower()


def test_undo_and_rejection_part_a_pull_request_from_the_issue_of_the_same_task():
    harness = start_plan()
    issue, pull = suggest_issue_and_pull_for_one_task(harness)
    assert "seems to implement" in read_roll_up(harness)
    say(harness, "/ecos confirm all")

    say(harness, "/ecos undo")
    assert set(read_suggestions(harness, PLAN)) == {issue, pull}
    assert harness.list_links() == set()

    say(harness, f"/ecos unlink {issue}")
    assert list(read_suggestions(harness, PLAN)) == [pull]
    assert "seems to implement" not in read_roll_up(harness)


def test_status_of_a_suggested_item_names_its_plan_only_to_those_who_may_see_that():
    harness = start_plan()
    issue = harness.create_issue("anna", "FLUENCE", INVOICES)
    other = harness.create_issue("anna", "FLUENCE", "Tidy the attic")
    say(harness, "/ecos track", "Vault#7")
    plant_suggestion(harness, "Vault#7", other)
    assert list(read_suggestions(harness, PLAN)) == [issue]

    status = strip_markup(say(harness, "/ecos status", issue))

    assert f"Suggested for {PLAN}: matches “Send invoices by mail”" in status
    assert "no links yet" not in status
    assert "no links yet" in say(harness, "/ecos status", other)


def test_item_that_the_plan_lists_as_related_is_not_suggested():
    harness = start_plan()
    issue = harness.create_issue("anna", "WAZAA", "Untitled")
    harness.edit_body("anna", PLAN, f"{TASKS}\n## Related issues\n- {issue}\n- Rotate the signing keys\n")

    harness.edit_body("anna", issue, "Send invoices by mail. Store gift cards. Print a logo.")
    harness.wait(30 * DAY).create_issue("tom", "WAZAA", "Rotate the signing keys")

    assert read_suggestions(harness, PLAN) == {}


def test_waiting_pull_request_is_suggested_for_an_issue_that_is_confirmed_later():
    harness = start_plan()
    harness.create_issue("anna", "WAZAA", "Sell gift cards", "Part of #29")
    issue = harness.create_issue("anna", "WAZAA", "Expired gift cards crash the checkout")
    pull = open_pull(harness, "anna", "WAZAA", "fix: do not crash the checkout for expired gift cards")
    assert read_suggestions(harness, PLAN)[pull].solved_issue is None

    say(harness, f"/ecos confirm {issue}")

    assert read_suggestions(harness, PLAN)[pull].solved_issue == harness.get_item_id(issue)

    say(harness, "/ecos undo")

    assert read_suggestions(harness, PLAN)[pull].solved_issue is None


def test_roll_up_begins_with_the_newest_of_the_items_that_were_compared_together():
    harness = start_plan()
    for title in (INVOICES, "Store gift cards", "Print a logo"):
        harness.act(acts.OpenIssue("anna", RepoName("gerivdb", "FLUENCE"), title))

    suggestions = read_suggestions(harness, PLAN)

    assert len({row.listed_at for row in suggestions.values()}) == 1
    assert sorted(suggestions, key=read_roll_up(harness).index) == ["FLUENCE#23", "FLUENCE#22", "FLUENCE#21"]
