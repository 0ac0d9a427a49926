"""An approved script or copy is repeated each week, in virtual time."""

import pytest

from bot.basics.vocabulary import HOUR, Permission, Visibility
from bot.features.agents.runs.turn import TurnCause
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.record.previews import COPY_PROFILE
from bot.runner_api import runs
from bot.state.feature_tables.recurring_changes import OmissionReason
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from tests.dashboard.visitor import sign_in_with_key
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.recurring_changes.harness import COPY, SCRIPT, TITLE, WEEK, OrderHarness, name_repo
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.oversight.awareness.needs_harness import find_turn, read_needs

pytestmark = pytest.mark.slow


def start_in_step(option=COPY, **more):
    """Start with a first round that is done."""
    harness = OrderHarness(option, changes={"shop-0": "first"}, **more)
    harness.finish_issues()
    return harness


def get_title(harness, issue):
    return harness.history.get_text(harness.state.items[harness.get_item_id(issue)].title)


@pytest.mark.guard
def test_quiet_weeks_write_nothing_and_a_changed_source_gives_one_round_without_the_edited_copy():
    harness = start_in_step(edited={"shop-2"})
    harness.act_and_settle(acts.CloseIssue, "anna", harness.plan)
    writes, looks = harness.count_writes(), len(harness.looks)
    harness.pass_weeks(3)
    assert (harness.count_writes(), len(harness.looks), harness.read_brief()) == (writes, looks + 3, "")

    harness.changes, harness.source_commit = {"shop-0": "second", "shop-1": "second"}, "b" * 40
    harness.pass_weeks()

    [master] = harness.list_rounds()
    assert harness.list_open_issues() == ["shop-0#2", "shop-1#1"]
    request = RUN_REQUESTS.of(harness.state)[harness.get_item_id("shop-1#1")]
    assert (request.by.login, request.profile, request.is_script) == ("anna", COPY_PROFILE, True)
    assert (request.copy.source.commit, request.copy.overwrites) == ("b" * 40, "")
    assert ("shop-1#1", "part-of", master) in harness.list_links()
    assert harness.list_labels("shop-1#1") == []
    assert "Changed locally, and left alone: shop-2." in harness.tell("/ecos orders")
    harness.finish_issues()
    harness.pass_weeks()
    assert (harness.list_rounds(), harness.jobs) == ([master], [])


def test_round_has_the_approved_words_and_not_later_edits():
    harness = start_in_step(SCRIPT)
    repo, number = name_repo("WAZAA"), harness.get_item_id(harness.plan).number
    harness.act(acts.EditIssue("anna", repo, number, title="Delete all", body="Delete all"))
    harness.changes = {"shop-1": "second"}
    harness.pass_weeks()

    [issue] = harness.list_open_issues()
    assert get_title(harness, issue) == TITLE
    assert harness.get_body(issue).startswith("Use the shared hook.")
    assert harness.looks[-1].question.task.startswith(TITLE)
    assert RUN_REQUESTS.of(harness.state)[harness.get_item_id(issue)].profile == PROFILE


def test_order_without_a_first_issue_has_rounds():
    harness = OrderHarness()
    harness.changes = {"shop-1": "second"}
    harness.pass_weeks()

    assert [get_title(harness, issue) for issue in harness.list_open_issues()] == [TITLE]


def test_laptop_that_polls_reads_what_it_missed_before_it_judges_the_last_round():
    harness = OrderHarness(changes={"shop-0": "first"}, polls=True)
    harness.act(acts.CloseIssue("anna", name_repo("shop-0"), 1))
    harness.changes = {"shop-1": "second"}
    harness.pass_weeks()

    assert (len(harness.list_rounds()), harness.list_open_issues()) == (1, ["shop-1#1"])


def test_long_sleep_is_made_up_once():
    harness = start_in_step()
    harness.changes = {"shop-1": "second"}
    looks = len(harness.looks)
    harness.now = harness.order.due + 5 * WEEK - HOUR
    harness.work(2 * HOUR)

    assert (len(harness.looks), len(harness.list_rounds()), harness.read_brief()) == (looks + 1, 1, "")


@pytest.mark.parametrize("nth", [0, 1, 2, 3, *(pytest.param(nth, marks=pytest.mark.long) for nth in range(4, 24))])
def test_kill_during_a_round_loses_and_doubles_nothing(nth):
    harness = start_in_step()
    harness.changes = {"shop-0": "second", "shop-1": "second"}
    harness.has_runner = False
    harness.now += WEEK
    harness.work(2 * MINUTE)
    harness.crash_and_restart()
    harness.has_runner = True
    harness.crash_after_look = nth
    harness.work(HOUR)

    assert harness.crashes == 2
    assert (len(harness.list_rounds()), harness.list_open_issues()) == (1, ["shop-0#2", "shop-1#1"])
    assert sum(issue.title == TITLE for issue in harness.world.store.issues.values()) == 4


def test_round_is_skipped_while_the_last_is_open_and_the_brief_says_so_until_that_ends():
    harness = OrderHarness(changes={"shop-0": "first"})
    harness.work(HOUR)
    writes, looks = harness.count_writes(), len(harness.looks)
    harness.pass_weeks()

    assert (harness.count_writes(), len(harness.looks)) == (writes, looks)
    assert f"{harness.plan} was still open" in harness.read_brief()
    assert "Skipped on" in sign_in_with_key(harness).html("/")
    harness.finish_issues()
    assert not harness.read_brief()


def test_round_without_a_runner_fails_in_the_brief_and_is_tried_again():
    harness = start_in_step()
    harness.changes, harness.has_runner = {"shop-1": "second"}, False
    harness.pass_weeks()
    assert "no runner is there" in harness.read_brief()
    assert "no runner is there" not in harness.tell("/ecos orders")

    harness.has_runner = True
    harness.work(HOUR)

    assert (len(harness.list_rounds()), harness.read_brief()) == (1, "")


def test_fault_in_one_repository_is_in_the_brief_and_holds_up_no_other():
    harness = start_in_step(SCRIPT)
    harness.changes, harness.faults = {"shop-1": "second"}, {"shop-2": "exit code 3"}
    harness.pass_weeks()

    assert len(harness.list_open_issues()) == 1
    assert "It failed in shop-2. The cause: `exit code 3`." in harness.read_brief()


def test_script_that_always_fails_is_tried_three_more_times_and_then_once_a_week():
    harness = start_in_step(SCRIPT)
    harness.faults = {"shop-2": "exit code 3"}
    first_due = harness.order.due
    while harness.order.due < first_due + WEEK:
        harness.now = max(harness.now, harness.order.due)
        harness.work(10 * MINUTE)
    assert (len(harness.looks), harness.order.due) == (4, first_due + WEEK)

    harness.now = harness.order.due
    harness.work(HOUR)

    assert (len(harness.looks), harness.order.due) == (5, first_due + 2 * WEEK)


def test_master_issue_that_github_refuses_is_tried_again():
    harness = start_in_step()
    harness.changes = {"shop-1": "second"}
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(410), "POST", "/issues$", times=10**6),))
    harness.pass_weeks()
    assert "master issue could not be opened" in harness.read_brief()

    harness.world.faults = FaultSchedule()
    harness.work(HOUR)

    assert (len(harness.list_rounds()), harness.list_open_issues()) == (1, ["shop-1#1"])


def reject_by_closing_pull(harness):
    harness.act_and_settle(acts.CloseIssue, "anna", harness.open_pull())


def reject_as_not_planned(harness):
    harness.act_and_settle(acts.CloseIssue, "anna", *harness.list_open_issues(), False)


def reject_by_drop(harness):
    harness.tell("/ecos drop --yes", *harness.list_open_issues())


def reject_by_drop_of_plan(harness):
    harness.tell("/ecos drop --yes", *harness.list_rounds()[-1:])


@pytest.mark.parametrize(
    "reject", [reject_by_closing_pull, reject_as_not_planned, reject_by_drop, reject_by_drop_of_plan]
)
@pytest.mark.parametrize("is_first_round", [True, False])
def test_rejected_change_is_not_proposed_again_until_it_differs(reject, is_first_round):
    harness = OrderHarness(changes={"shop-1": "unwanted"}) if is_first_round else start_in_step()
    if not is_first_round:
        harness.changes = {"shop-1": "unwanted"}
        harness.pass_weeks()
    reject(harness)
    harness.work(HOUR)
    writes, rounds = harness.count_writes(), len(harness.list_rounds())
    harness.pass_weeks(2)
    assert (harness.count_writes(), harness.read_brief()) == (writes, "")

    harness.changes = {"shop-1": "better"}
    harness.pass_weeks()

    assert len(harness.list_rounds()) == rounds + 1


def test_first_round_that_is_dropped_before_any_look_or_push_stays_rejected():
    harness = OrderHarness(SCRIPT, changes={"shop-0": "unwanted"})
    harness.act_and_settle(acts.CloseIssue, "anna", "shop-0#1", False)
    harness.act_and_settle(acts.CloseIssue, "anna", "shop-1#1")
    harness.act_and_settle(acts.CloseIssue, "anna", "shop-2#1")
    harness.pass_weeks()
    assert not harness.list_rounds()
    harness.changes = {"shop-0": "better"}
    harness.pass_weeks()
    assert harness.list_open_issues() == ["shop-0#2"]


@pytest.mark.guard
def test_order_ends_when_its_approver_loses_their_rights_but_not_in_an_outage():
    harness = start_in_step()
    harness.changes = {"shop-1": "second"}
    looks = len(harness.looks)
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "GET", "/permission$", times=10**6),))
    harness.pass_weeks()
    assert "GitHub did not tell" in harness.read_brief()

    harness.world.faults = FaultSchedule()
    harness.set_role("WAZAA", Permission.READ)
    harness.pass_weeks()
    assert "`anna` has lost the access" in harness.read_brief()
    harness.set_role("WAZAA", Permission.ADMIN)
    harness.pass_weeks()

    assert (len(harness.looks), harness.list_rounds()) == (looks, [])
    harness.run_terminal_command("orders", "--end", harness.plan)
    assert (harness.order, harness.read_brief()) == (None, "")


@pytest.mark.guard
def test_repository_that_is_forbidden_or_archived_is_not_even_looked_at():
    harness = start_in_step(SCRIPT)
    harness.changes = dict.fromkeys(("shop-0", "shop-1", "shop-2"), "second")
    harness.set_role("shop-0", Permission.TRIAGE)
    harness.act(acts.ArchiveRepository("anna", name_repo("shop-1")))
    harness.settle()
    harness.pass_weeks()

    assert [target.name for target in harness.looks[-1].targets] == ["gerivdb/shop-2"]
    assert harness.list_open_issues() == ["shop-2#2"]


@pytest.mark.guard
def test_source_that_has_become_private_is_not_copied_or_named_in_public():
    harness = start_in_step(home="Vault")
    harness.changes = {"shop-1": "second"}
    harness.act(acts.ChangeVisibility("anna", name_repo("WAZAA"), Visibility.PRIVATE))
    harness.settle()
    looks = len(harness.looks)
    harness.pass_weeks()

    assert (len(harness.looks), harness.list_rounds()) == (looks, [])
    assert "none of its repositories" in harness.read_brief()
    assert "No recurring changes" in harness.tell("/ecos orders", "shop-0#1")
    assert "pre-commit" not in harness.tell("/ecos orders")


@pytest.mark.guard
def test_list_in_a_public_thread_hides_a_repository_that_has_become_private():
    harness = start_in_step(edited={"shop-2"})
    harness.pass_weeks()
    harness.act(acts.ChangeVisibility("anna", name_repo("shop-2"), Visibility.PRIVATE))

    listing = harness.tell("/ecos orders", by="rita")

    assert "copies `WAZAA:hooks/pre-commit` each week to shop-0, shop-1, as approved by `anna`" in listing
    assert "shop-2" not in listing
    assert "locally" not in listing


@pytest.mark.guard
def test_words_that_name_a_repository_which_has_become_private_are_not_filed():
    harness = start_in_step(SCRIPT, text="Do as gerivdb/FLUENCE does.")
    harness.act(acts.ChangeVisibility("anna", name_repo("FLUENCE"), Visibility.PRIVATE))
    harness.settle()
    harness.changes = {"shop-1": "second"}
    harness.pass_weeks()

    [issue] = harness.list_open_issues()
    assert get_title(harness, issue) == f"Run the script `{PROFILE}`"
    assert "FLUENCE" not in harness.get_body(issue)


@pytest.mark.guard
def test_round_of_an_archived_private_plan_opens_elsewhere_without_naming_it():
    harness = start_in_step(home="Vault")
    harness.act(acts.ArchiveRepository("anna", name_repo("Vault")))
    harness.settle()
    harness.changes = {"shop-1": "second"}
    harness.pass_weeks()

    [master] = harness.list_rounds()
    assert (master, harness.list_open_issues()) == ("shop-0#2", ["shop-1#1"])
    assert "Vault" not in harness.get_body(master) + harness.get_body("shop-1#1")


def test_laptop_keeps_an_order_whose_closed_plan_is_archived():
    harness = start_in_step(SCRIPT, polls=True)
    harness.act_and_settle(acts.CloseIssue, "anna", harness.plan)
    harness.work(20 * MINUTE)
    for name in ("WAZAA", "shop-2"):
        harness.act(acts.ArchiveRepository("anna", name_repo(name)))
    harness.work(HOUR)
    harness.changes = {"shop-1": "second"}
    harness.pass_weeks()

    assert len(harness.list_rounds()) == 1
    assert len(harness.order.report.list_omitted(OmissionReason.UNUSABLE)) == 1


def test_deleted_plan_ends_its_order_as_its_proposal_has_said():
    harness = start_in_step()
    assert "but not if you delete it" in "".join(harness.list_reply_texts(harness.plan))
    harness.act(acts.DeleteIssue("anna", name_repo("WAZAA"), harness.get_item_id(harness.plan).number))
    harness.settle()
    harness.changes = {"shop-1": "second"}
    harness.pass_weeks()

    assert (harness.order, harness.list_rounds()) == (None, [])


@pytest.mark.guard
@pytest.mark.parametrize("command", ["/ecos orders --end", "/ecos undo"])
def test_only_somebody_with_write_rights_ends_an_order(command):
    harness = start_in_step()
    harness.tell(command, by="rita")
    assert harness.order

    harness.tell(command)
    harness.changes = {"shop-1": "second"}
    harness.pass_weeks()

    assert (harness.order, harness.list_rounds()) == (None, [])


def test_order_that_is_ended_during_its_look_opens_no_round():
    harness = start_in_step()
    harness.changes = {"shop-1": "second"}
    harness.now += WEEK
    while not harness.has_look():
        harness.step()
    harness.comment("anna", harness.plan, "/ecos orders --end")
    harness.wait(2_000)
    assert harness.has_look()
    harness.work(HOUR)

    assert not harness.list_rounds()


def test_same_order_in_another_plan_replaces_the_first():
    harness = start_in_step()
    first = harness.plan
    harness.plan = harness.create_issue("anna", "WAZAA", "Daily", "Use the shared hook.")
    harness.tell(f"/ecos split --repository shop-* {COPY} --every day")
    harness.tell("/ecos approve")

    listing = harness.tell("/ecos orders")

    assert "each day" in listing
    assert first not in listing


def test_drop_of_a_round_says_that_its_order_goes_on_and_the_list_shows_the_drop():
    harness = OrderHarness(changes={"shop-1": "unwanted"})
    assert "dropped" not in harness.tell("/ecos orders")

    assert "/ecos orders --end" in harness.tell("/ecos drop")
    harness.tell("/ecos drop --yes")

    listed = harness.tell("/ecos orders")
    assert "was dropped" in listed
    assert "approved by `anna`" in listed


@pytest.mark.parametrize("option", [COPY, SCRIPT])
def test_order_with_nothing_to_do_needs_nobody_until_a_round_finds_a_change(option):
    harness = OrderHarness(option)
    harness.ask(runs.Together(harness.plan))
    harness.work(10 * MINUTE)

    assert [entry for entry in read_needs(harness) if entry.item == harness.get_item_id(harness.plan)] == []
    assert find_turn(harness, harness.plan).cause is not TurnCause.UNSPLIT
    harness.changes["shop-0"] = "first"
    harness.pass_weeks()
    assert harness.list_open_issues()
