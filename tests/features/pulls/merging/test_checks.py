"""Merges, repairs, the review page and ``ecos plan`` judge the checks of a commit alike, and name them."""

from copy import replace
from dataclasses import dataclass, field

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import HOUR, Language
from bot.cli.plans.review import show_review
from bot.features.pulls.merging.request.arguments import CheckSummary, JudgeChecks, ListMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.journal import Requested
from bot.record.plain import from_plain
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.feature_tables.repair_causes import list_repairable_failures
from tests.dashboard.visitor import Visitor
from tests.features.pulls.merging.desk import FIRST, MERGE_ENABLED_POLICY, PULLS, SECOND, THIRD, MergeHarness
from tests.replica.harness import parse_issue_name

REPO = parse_issue_name(FIRST).repo
NUMBER = parse_issue_name(FIRST).number
EARLIER = 910
OPEN_EARLIER = acts.OpenPull("anna", REPO, "Earlier", "", EARLIER, {"e": "1"}, head="earlier")
REQUIRE_TESTS = acts.RequireCheck("anna", REPO, "tests")
INVALID_FILE = ".github/workflows/nightly.yml"
REVIEW_PAGE = f"/review/{REPO}/{NUMBER}"


def end_run(name, conclusion="success", number=NUMBER, **more):
    return acts.EndWorkflow("anna", REPO, name, conclusion, number, **more)


def publish_report(conclusion):
    return acts.EndCheck("anna", REPO, "Report", conclusion, NUMBER, by_step=True)


def set_status(name, state):
    return acts.SetStatus("anna", REPO, name, state, NUMBER)


def read_note(desk, item=FIRST, position=0):
    return desk.ask(ListMerge(item, only_request=True)).request[position].note


LINT = end_run("lint")
USUAL_TESTS = [OPEN_EARLIER, end_run("tests", number=EARLIER), LINT]


@dataclass
class Story:
    """What happens in CI, and what all parts of ecos must make of it."""

    acts: list
    cause: str | None = None
    """Why it is not merged."""
    shown: dict = field(default_factory=dict)
    """The one check in each list of the review that is not empty."""
    needs_repair: bool = False
    is_draft: bool = False
    hides_check_runs: bool = False
    is_quick: bool = False


STORIES = {
    "red check of a step": Story(
        [LINT, publish_report("failure")], "checks-failed", {"failed": "Report"}, needs_repair=True, is_quick=True
    ),
    "check of a step turns neutral": Story([LINT, publish_report("failure"), publish_report("neutral")]),
    "continue-on-error": Story([end_run("tests", "continued_on_error")], is_quick=True),
    "run without jobs": Story(
        [LINT, end_run("nightly", "invalid_file")], "workflow-invalid", {"failed": INVALID_FILE}, needs_repair=True
    ),
    "workflow file was mended": Story([OPEN_EARLIER, end_run("nightly", "invalid_file", EARLIER), LINT]),
    "skipped on the draft": Story(
        [*USUAL_TESTS, end_run("tests", "skipped")], "checks-skipped", {"skipped": "tests"}, is_draft=True
    ),
    "job skipped on the draft": Story(
        [
            OPEN_EARLIER,
            end_run("CI", number=EARLIER, other_jobs={"tests": "success"}),
            end_run("CI", other_jobs={"tests": "skipped"}),
        ],
        "checks-skipped",
        {"skipped": "tests"},
        is_draft=True,
        is_quick=True,
    ),
    "usual check skipped when ready": Story(
        [*USUAL_TESTS, end_run("tests", "skipped")], "checks-skipped", {"skipped": "tests"}
    ),
    "always skipped": Story(
        [OPEN_EARLIER, end_run("deploy", "skipped", EARLIER), LINT, end_run("deploy", "skipped")], is_draft=True
    ),
    "usual check is missing": Story(USUAL_TESTS, "checks-missing", {"missing": "tests"}),
    "only one of two had it": Story(
        [replace(OPEN_EARLIER, number=905, head="older"), end_run("lint", number=905), *USUAL_TESTS]
    ),
    "runs only after closing": Story(
        [OPEN_EARLIER, acts.CloseIssue("anna", REPO, EARLIER), end_run("cleanup", number=EARLIER), LINT]
    ),
    "required check is missing": Story([REQUIRE_TESTS, LINT], "required-checks-open", {"missing": "tests"}),
    "required check fails": Story(
        [REQUIRE_TESTS, end_run("tests", "failure")], "required-checks-failed", {"failed": "tests"}, needs_repair=True
    ),
    "required check skipped on the draft": Story(
        [REQUIRE_TESTS, LINT, end_run("tests", "skipped")],
        "checks-skipped",
        {"skipped": "tests"},
        is_draft=True,
        is_quick=True,
    ),
    "required check skipped when ready": Story([REQUIRE_TESTS, LINT, end_run("tests", "skipped")]),
    "running": Story([LINT, set_status("ci", "pending")], "checks-running", {"running": "ci"}),
    "cancelled": Story([end_run("tests", "cancelled")], "checks-unfinished", {"failed": "tests"}),
    "cancelled and run again": Story([end_run("tests", "cancelled"), end_run("tests")]),
    "skipped after a failure": Story(
        [end_run("tests", "failure"), end_run("tests", "skipped")],
        "checks-failed",
        {"failed": "tests"},
        needs_repair=True,
        is_quick=True,
    ),
    "matrix": Story(
        [end_run("CI", "failure", job="test (1)", other_jobs={"test (2)": "cancelled", "test (3)": "success"})],
        "checks-failed",
        {"failed": "CI"},
        needs_repair=True,
    ),
    "unreadable required check passes": Story(
        [REQUIRE_TESTS, LINT, acts.EndCheck("anna", REPO, "tests", number=NUMBER)], hides_check_runs=True
    ),
    "unreadable check fails": Story(
        [end_run("tests", "continued_on_error"), publish_report("failure")],
        "checks-unreadable",
        hides_check_runs=True,
        is_quick=True,
    ),
}


@pytest.mark.parametrize(
    ("name", "polls"),
    [
        pytest.param(name, polls, marks=() if story.is_quick and polls == story.hides_check_runs else pytest.mark.long)
        for name, story in STORIES.items()
        for polls in (False, True)
        if polls or not story.hides_check_runs
    ],
)
def test_merge_repairs_and_reviews_agree_on_the_checks_of_a_commit(name, polls, capsys):
    story = STORIES[name]
    desk = MergeHarness(polls=polls, draft=story.is_draft)
    if story.hides_check_runs:
        desk.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(404), "GET", "/check-runs$", times=10_000),))
    for act in story.acts:
        desk.act(act)
        desk.wait(2_000)
    desk.settle()

    review = Visitor(desk, "anna").json(REVIEW_PAGE)
    checks = review["pull_requests"][0]["checks"]
    names = {key: checks[key] for key in ("running", "skipped", "missing")}
    names["failed"] = [check["name"] for check in checks["failed"]]
    assert {key: ", ".join(names[key]) for key in names if names[key]} == story.shown
    assert checks["is_unstable"] == (story.cause == "checks-unreadable")
    assert desk.ask(JudgeChecks((FIRST,))).summaries[0] == from_plain(CheckSummary, checks)
    assert bool(list_repairable_failures(desk.get_item_id(FIRST), desk.state)) == story.needs_repair

    desk.merge(FIRST)
    (requested,) = MERGE_REQUESTS.of(desk.state)[desk.get_item_id(FIRST)].pulls
    assert desk.list_merged() == ([] if story.cause else [FIRST])
    assert not story.cause or requested.note.cause == story.cause
    assert requested.has_stopped == ("failed" in story.shown)
    show_review(review)
    for check in story.shown.values():
        assert f"`{check}`" in read_note(desk)
        assert f"Checks: {check} " in capsys.readouterr().out


def test_missing_check_is_named_while_another_runs_and_the_merge_follows_when_it_passes():
    desk = MergeHarness()
    newer_draft = replace(OPEN_EARLIER, number=920, head="draft", draft=True)
    for act in (*USUAL_TESTS, newer_draft, set_status("ci", "pending")):
        desk.act(act)
    desk.merge(FIRST)
    assert "has not come: `tests`. Still running: `ci`." in read_note(desk)
    advice = f"`ecos merge 'gerivdb/{FIRST}' --without-ci`"
    assert "`--despite-checks`" in read_note(desk).partition(advice)[2]

    desk.act(set_status("ci", "success"))
    desk.act(end_run("tests"))
    desk.settle()
    assert desk.list_merged() == [FIRST]


def test_checks_are_overridden_only_for_the_named_pull_requests():
    desk = MergeHarness()
    desk.end_checks(FIRST)
    desk.end_checks(SECOND, THIRD, conclusion="failure")
    with pytest.raises(UserMistake, match="not among the pull requests to merge"):
        desk.merge(despite_checks_of=(desk.issues[0],))

    desk.merge(despite_checks_of=(SECOND,))
    assert desk.list_stages()[-1] == "checks-failed"
    assert f"`ecos merge 'gerivdb/{desk.plan}' --without-ci`" in read_note(desk, desk.plan, -1)

    command = f"/ecos merge --despite-checks-of {SECOND} --despite-checks-of {THIRD}"
    desk.comment_and_settle("anna", desk.plan, command)
    desk.settle()
    desk.settle()
    assert "despite its checks" in desk.read_thread()
    assert desk.list_merged() == list(PULLS)


def test_comment_that_overrides_the_checks_of_no_listed_pull_request_merges_nothing():
    desk = MergeHarness()
    for words in ("", "later", "#9999", f"{SECOND} --cancel", desk.issues[0]):
        desk.comment_and_settle("anna", desk.plan, f"/ecos merge --despite-checks-of {words}")
    desk.settle()
    assert not MERGE_REQUESTS.of(desk.state)
    assert "not among the pull requests to merge" in desk.read_thread()


@pytest.mark.long
@pytest.mark.parametrize("language", Language)
def test_name_of_a_check_stays_text_in_the_report_and_on_the_review_page(language):
    desk = MergeHarness(policy=replace(MERGE_ENABLED_POLICY, language=language))
    name = "a`\n\n/ecos merge @tom <img>\x1b"
    desk.act(set_status(name, "pending"))
    assert "@tom &lt;img&gt;</bdi>" in Visitor(desk, "anna").html(REVIEW_PAGE)

    desk.act(set_status(name, "failure"))
    desk.merge(FIRST)
    assert "`a' /ecos merge @tom <img>`" in desk.read_last_comment(FIRST)


@pytest.mark.long
def test_hour_of_waiting_for_a_missing_check_takes_a_bounded_number_of_requests():
    desk = MergeHarness()
    for number in range(EARLIER, EARLIER + 6):
        desk.act(replace(OPEN_EARLIER, number=number, head=f"earlier-{number}"))
        desk.act(end_run("tests", number=number))
    desk.merge(FIRST)
    desk.wait(HOUR)
    began = desk.now
    desk.wait(HOUR)

    requests = [entry for entry in desk.world.journal if isinstance(entry, Requested) and entry.at > began]
    assert desk.list_stages(FIRST) == ["waiting"]
    assert len(requests) < 700


def test_merge_waits_while_the_required_job_of_ecos_action_has_not_passed():
    desk = MergeHarness()
    desk.act(acts.RequireCheck("anna", REPO, "ecos / dependencies"))
    desk.act(end_run("ecos", "failure", job="ecos / dependencies"))
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == ["waiting"]
    assert "requires: `ecos / dependencies`" in read_note(desk)
