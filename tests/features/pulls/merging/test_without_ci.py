"""Jobs that never start are shown as that, and ``--without-ci`` does without them after it has named them."""

import re
from copy import replace
from html import unescape

import pytest

from bot.basics.vocabulary import Language
from bot.cli.plans.merge import describe_merge_list
from bot.cli.plans.review import describe_checks
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.pulls.merging.request.arguments import JudgeChecks, ListMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.model.check_records import ACCOUNT_LOCKED, NEVER_STARTED, NO_RUNNER, WHY_UNSTARTED
from bot.state.feature_tables.merges import MERGE_REQUESTS
from tests.dashboard.visitor import Visitor
from tests.features.oversight.awareness.needs_harness import read_needs, view
from tests.features.pulls.merging.desk import FIRST, MERGE_ENABLED_POLICY, PULLS, SECOND, THIRD, MergeHarness
from tests.features.pulls.merging.pages_harness import locate
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

LIBRARY = parse_issue_name(FIRST).repo


def read_brief(desk):
    return "\n".join(describe_entry(entry, view(desk)) for entry in read_needs(desk))


def tell(desk, command):
    desk.comment_and_settle("anna", desk.plan, command)
    desk.settle()
    return desk.list_reply_texts(desk.plan)[-1]


@pytest.mark.parametrize(("ending", "polls"), [(NEVER_STARTED, False), (ACCOUNT_LOCKED, True), (NO_RUNNER, True)])
def test_job_that_never_started_holds_the_merge_and_each_view_gives_the_reason(ending, polls):
    desk = MergeHarness(polls=polls)
    desk.comment_and_settle("anna", desk.plan, "/ecos track")
    desk.end_checks(FIRST, conclusion=ending)
    desk.act(acts.EndWorkflow("anna", LIBRARY, "publish", ending))
    desk.settle()
    desk.wait(900_000)
    roll_up = desk.read_thread()
    desk.merge(FIRST)

    assert desk.list_stages(FIRST) == ["checks-failed"]
    anna = Visitor(desk, "anna")
    views = {
        "roll-up": roll_up,
        "list": desk.ask(ListMerge(FIRST)).pulls[0].note,
        "report": desk.read_last_comment(FIRST),
        "brief": read_brief(desk),
        "plan": describe_checks(desk.ask(JudgeChecks((FIRST,))).summaries[0]),
        "review": unescape(anna.html(locate("review", desk))),
    }
    for name, text in views.items():
        assert "never started" in text, name
        assert WHY_UNSTARTED[ending] in text, name
        assert not re.search("Repair it|despite-checks", text), name
    assert views["list"].endswith("--without-ci`.")


def test_token_that_may_read_no_annotations_still_shows_that_a_job_never_started():
    desk = MergeHarness(polls=True)
    desk.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(404), "GET", "/check-runs", times=10_000),))
    desk.end_checks(FIRST, conclusion=NEVER_STARTED)
    assert "never started: `build`. Its page on GitHub says why." in desk.ask(ListMerge(FIRST)).pulls[0].note


def test_list_without_ci_names_each_check_that_has_not_passed_and_says_that_there_is_no_test():
    desk = MergeHarness()
    desk.end_checks(FIRST, conclusion=NEVER_STARTED)
    desk.end_checks(SECOND, conclusion="failure")
    desk.start_checks(SECOND)
    repo = parse_issue_name(THIRD).repo
    desk.act(acts.OpenPull("anna", repo, "Earlier", "", 910, {"e": "1"}, head="earlier"))
    desk.act(acts.EndWorkflow("anna", repo, "lint", "success", 910))

    listed = desk.ask(ListMerge(desk.plan, without_ci=True))

    first, second, third = (row.unawaited_checks for row in listed.pulls)
    assert "Never started: `build`." in first
    assert "Failed: `build`. Still running, or missing: `ci`." in second
    assert "Still running, or missing: `lint`." in third
    assert "\n".join(describe_merge_list(listed)).count("without CI and without a test by ecos") == 3
    desk.merge(without_ci=True)
    assert desk.list_merged() == list(PULLS)


@pytest.mark.parametrize("language", Language)
def test_comment_without_ci_merges_only_once_the_thread_has_shown_each_red_check(language):
    desk = MergeHarness(policy=replace(MERGE_ENABLED_POLICY, language=language))
    desk.end_checks(FIRST, conclusion=NEVER_STARTED)
    desk.settle()
    tell(desk, "/ecos merge --without-ci")
    desk.end_checks(THIRD, conclusion="failure")
    desk.settle()

    assert tell(desk, "/ecos merge --without-ci").count("`build`") == 2
    assert not MERGE_REQUESTS.of(desk.state)
    tell(desk, "/ecos merge --without-ci")
    assert desk.list_merged() == list(PULLS)


def test_page_lists_the_merge_without_ci_before_it_takes_that_request():
    desk = MergeHarness()
    desk.end_checks(conclusion=NEVER_STARTED)
    anna, page = Visitor(desk, "anna"), locate("merge", desk)
    assert 'name="without_ci"' not in anna.html(page)

    listed = anna.html(re.findall('href="([^"]*without_ci[^"]*)"', anna.html(page))[0])
    assert "Never started" in listed
    fields = re.findall('name="(shown|listed_at|without_ci)" value="(.*?)"', listed)
    anna.post(page, **{name: unescape(value) for name, value in fields})
    desk.settle()
    assert desk.list_merged() == list(PULLS)


@pytest.mark.parametrize("without_ci", [False, True])
def test_job_that_never_starts_on_the_default_branch_is_no_harm_of_the_merge(without_ci):
    desk = MergeHarness()
    desk.act(acts.EndWorkflow("anna", LIBRARY, "publish"))
    desk.merge(FIRST, without_ci=without_ci)
    desk.act(acts.EndWorkflow("anna", LIBRARY, "publish", ACCOUNT_LOCKED))
    desk.settle()

    brief = read_brief(desk)
    assert ("Never started: `publish`" in brief) == (not without_ci)
    assert "Revert" not in brief
    assert desk.ask(ListMerge(SECOND)).pulls[0].will_stop == (not without_ci)
