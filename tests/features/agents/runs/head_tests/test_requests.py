"""Which heads get a test, what GitHub shows of it, and what a merge makes of it."""

import json
from copy import replace

import pytest

from bot.basics.vocabulary import Permission, RepoName
from bot.config.policy import compute_policy_hash
from bot.features.agents.runs.head_tests.arguments import AskForHeadTest
from bot.features.oversight.awareness.reviews import count_doubtful_issues
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.payload import PolicyAdopted
from bot.record.proof import BrokenFile, CommitProof, FileCheck, FileFault
from bot.runner_api.jobs import TakeJob
from bot.state.feature_tables.repair_causes import list_repair_causes
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.head_tests.harness import (
    FAILING,
    NUMBER,
    POLICY,
    PULL,
    SOUND,
    OwnPullHarness,
    list_shown_results,
    report,
    take_job,
)
from tests.features.agents.runs.run_harness import WAZAA
from tests.features.agents.runs.waits_harness import open_tested_pull
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, build_store
from tests.features.upkeep.polling.harness import PollingHarness
from tests.findings.surfaces import Surface, read_html, read_terminal, view
from tests.replica.harness import build_seeded_store, build_test_policy

pytestmark = pytest.mark.slow
DEAD_LINK = FileCheck(1, (BrokenFile("README.md", FileFault.DEAD_LINK, 3, "rye.md"),), 1)


def adopt(harness, policy):
    harness.policy = policy
    harness.propose(PolicyAdopted(compute_policy_hash(policy), policy), f"policy:{harness.now}")
    harness.wait(4_000)


@pytest.mark.guard
@pytest.mark.parametrize("who", ["fork", "reader", "nobody asks"])
def test_code_of_a_fork_or_an_outsider_never_runs_and_nothing_runs_unasked_without_the_key(who):
    harness = OwnPullHarness(MERGE_ENABLED_POLICY if who == "nobody asks" else POLICY)
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.TRIAGE))
    take_job(harness)
    if who == "reader":
        harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
        harness.act(acts.OpenPull("tom", WAZAA, "By hand", number=NUMBER, files={"a.py": "0"}))
        harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.TRIAGE))
        harness.wait(4_000)
    else:
        harness.open_pull(fork=who == "fork")

    harness.tell("/ecos plan", by="tom" if who == "nobody asks" else "anna")
    take_job(harness)
    assert who == "nobody asks" or not harness.ask(AskForHeadTest(PULL))

    assert take_job(harness) is None
    assert harness.shown == {}


def test_ten_quick_pushes_cost_two_runs_and_leave_no_check_pending():
    harness = OwnPullHarness()
    harness.open_pull()
    runs = 0
    for number in range(10):
        if job := take_job(harness):
            runs += report(harness, job)
        harness.push(f"version {number}")
    runs += report(harness, harness.wait_with_runner(40), FAILING)

    assert runs == 2
    assert harness.wait_with_runner(60) is None
    assert harness.shown[harness.head] == ("failure", "Newly failing: test_vat")
    assert "pending" not in {state for state, _ in harness.shown.values()}


def test_result_of_a_replaced_head_does_not_count():
    harness = OwnPullHarness()
    harness.open_pull()
    job = take_job(harness)
    harness.push()

    assert not report(harness, job)
    assert harness.shown[harness.head][0] == "pending"


def test_asking_during_the_test_of_a_push_starts_no_second_one():
    harness = OwnPullHarness()
    harness.open_pull()
    job = take_job(harness)

    assert harness.ask(AskForHeadTest(PULL))

    assert report(harness, job)
    assert take_job(harness) is None


@pytest.mark.parametrize("end", ["no runner", "closed", "turned off", "fault", "conflict"])
def test_check_says_that_nothing_was_tested(end):
    harness = OwnPullHarness()
    harness.open_pull()
    if end == "no runner":
        harness.wait(2 * MINUTE)
    elif end == "closed":
        harness.act(acts.CloseIssue("anna", WAZAA, NUMBER))
    elif end == "turned off":
        adopt(harness, MERGE_ENABLED_POLICY)
    else:
        report(harness, take_job(harness), outcome=end)
    harness.wait(4_000)

    [(state, words)] = harness.shown.values()
    assert (state, words.partition(":")[0]) == ("failure", "Not tested")
    if end == "no runner":
        report(harness, take_job(harness))
        assert harness.shown[harness.head][0] == "success"


def test_turning_the_key_on_for_22_repositories_writes_nothing_and_costs_no_request_at_rest():
    pulls = [{"number": 1, "by": "gerivdb", "title": "Old", "pull": True}]
    repositories = {f"gerivdb/r{number}": {"visibility": "private", "issues": pulls} for number in range(22)}
    ecosystem = {"app": "ecos", "owners": {"gerivdb": {"kind": "user"}}, "users": {}, "repositories": repositories}
    act = {"at": "2026-03-02T09:00:00Z", "by": "gerivdb", "comment": "r0#1", "body": "not played"}
    story = {"name": "many", "ecosystem": ecosystem, "acts": [act], "expect": []}
    policy = build_test_policy(owners=["gerivdb"], adopted=["gerivdb"], repositories={}, master_issues=[])
    harness = PollingHarness("gerivdb", policy=policy, store=build_seeded_store(json.dumps(story)))
    harness.wait(10 * MINUTE)

    def count_requests(policy):
        began = harness.now
        adopt(harness, policy)
        requests = harness.wait(10 * MINUTE).requests(began)
        assert {request.method for request in requests} == {"GET"}
        return sum(request.status != 304 for request in requests)

    without_key = count_requests(replace(policy, merge=True))
    assert count_requests(replace(policy, test_pull_requests=True)) <= without_key

    harness.comment("gerivdb", "r1#1", "Later.")
    harness.act(acts.Push("gerivdb", RepoName("gerivdb", "r0"), 1, {"a.py": "1"}))
    harness.wait(3 * MINUTE)
    assert len(list_shown_results(harness.world.store)) == 1


def test_comment_has_the_pull_request_tested_once_without_a_check():
    harness = OwnPullHarness(MERGE_ENABLED_POLICY)
    harness.open_pull()
    assert "`ecos up` or `ecos run` is running" in harness.tell("/ecos plan")
    take_job(harness)

    assert "A runner has been asked to test" in harness.tell("/ecos plan")
    report(harness, take_job(harness), FAILING)
    reply = harness.tell("/ecos plan")

    assert "no pull request can merge yet" in reply
    assert "`test_vat`" in reply
    assert f"/ecos repair {PULL}" in reply
    assert (harness.shown, take_job(harness)) == ({}, None)


@pytest.mark.parametrize("had_tests", [True, False])
def test_commit_is_tested_again_once_its_commands_have_changed(had_tests):
    harness = OwnPullHarness(MERGE_ENABLED_POLICY)
    harness.open_pull()
    old = {"has_tests": had_tests, "commands": "old" if had_tests else ""}
    take_job(harness, **old)
    assert harness.ask(AskForHeadTest(PULL))
    report(harness, take_job(harness, **old), outcome="passed" if had_tests else "no-command")
    assert not harness.ask(AskForHeadTest(PULL))

    assert take_job(harness, commands="new") is None
    assert harness.ask(AskForHeadTest(PULL))
    report(harness, take_job(harness, commands="new"), FAILING)

    assert not harness.ask(AskForHeadTest(PULL))
    assert "`test_vat`" in harness.tell("/ecos plan")


def test_failed_check_of_ecos_is_no_ci_and_its_doubt_is_merged_after_a_second_comment():
    harness = OwnPullHarness()
    harness.open_pull()
    report(harness, take_job(harness), replace(SOUND, files=DEAD_LINK))
    assert harness.shown[harness.head] == ("failure", "New faults in files: README.md:3: rye.md")

    assert "Nothing is merged yet" in harness.tell("/ecos merge")
    harness.tell("/ecos merge")

    assert harness.wait_with_runner(40) is None
    assert harness.is_merged


def test_doubt_that_the_list_did_not_show_stops_the_merge_once():
    harness = OwnPullHarness(MERGE_ENABLED_POLICY)
    harness.open_pull()
    take_job(harness, has_tests=False)
    harness.comment("anna", PULL, "/ecos merge")
    report(harness, harness.wait_with_runner(20, has_tests=False), CommitProof(files=DEAD_LINK), "no-command")
    harness.wait(10_000)

    assert "`README.md:3: rye.md`" in harness.list_reply_texts(PULL)[-1]
    assert not harness.is_merged
    harness.tell("/ecos merge")
    harness.settle()
    assert harness.is_merged


def open_pull_that_lacks_python():
    harness = OwnPullHarness()
    harness.open_pull()
    files = FileCheck(unchecked=("a.py",), unchecked_count=1, missing_python=14)
    report(harness, take_job(harness, has_tests=False), CommitProof(files=files), "no-command")
    return harness


def test_asking_names_the_missing_python_and_has_the_files_checked_again():
    harness = open_pull_that_lacks_python()
    assert take_job(harness, has_tests=False) is None
    assert "`uv python install python3.14`" in harness.tell("/ecos plan")

    report(harness, take_job(harness, has_tests=False), CommitProof(files=FileCheck(1)), "no-command")

    assert harness.shown[harness.head][1].endswith("no new fault in the changed files.")
    assert not harness.ask(AskForHeadTest(PULL))


@pytest.mark.guard
def test_merge_looks_again_for_a_missing_python_and_stops_at_what_that_finds():
    harness = open_pull_that_lacks_python()
    broken = FileCheck(1, (BrokenFile("a.py", FileFault.DOES_NOT_PARSE, 1),), 1)
    take_job(harness, has_tests=False)

    harness.comment("anna", PULL, "/ecos merge")
    report(harness, harness.wait_with_runner(20, has_tests=False), CommitProof(files=broken), "no-command")
    harness.settle()

    assert not harness.is_merged


def test_check_names_a_byte_order_mark_since_its_line_shows_nothing():
    harness = OwnPullHarness()
    harness.open_pull()
    files = FileCheck(1, (BrokenFile("a.json", FileFault.GAINED_BYTE_ORDER_MARK, 1),), 1)

    report(harness, take_job(harness), CommitProof(files=files))

    assert harness.shown[harness.head] == ("failure", "New faults in files: a.json:1: BOM")


def test_merge_without_a_test_command_goes_on_if_the_runner_has_gone():
    harness = OwnPullHarness(MERGE_ENABLED_POLICY)
    harness.open_pull()
    take_job(harness, has_tests=False)
    harness.settle()

    harness.tell("/ecos merge")
    harness.wait(20_000)

    assert harness.is_merged
    assert not any("no runner is connected" in reply for reply in harness.list_reply_texts(PULL))


def test_agents_push_passes_without_a_run_and_a_later_failure_of_a_person_starts_no_repair():
    harness = OwnPullHarness(store=build_store())
    job, passed = open_tested_pull(harness)
    harness.wait(4_000)
    assert take_job(harness) is None
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=60, passed=passed)
    assert harness.wait_with_runner(40) is None
    assert harness.shown[passed.commit][0] == "success"

    harness.act(acts.Push("anna", WAZAA, 60, {"a.py": "by hand"}))
    report(harness, harness.wait_with_runner(10), FAILING)

    assert not list_repair_causes(harness.get_item_id("WAZAA#60"), harness.state)
    assert "new-failures" in [row.kind for row in harness.ask(ListMerge("WAZAA#60")).warnings]


def test_verdict_on_a_pull_request_without_an_issue_is_on_the_terminal_and_on_its_pages():
    harness = OwnPullHarness()
    harness.open_pull()
    report(harness, take_job(harness), FAILING)
    harness.plan = PULL
    terminal = read_terminal(harness)
    pages = [
        read_html(Visitor(harness, "anna").html(f"/{page}/gerivdb/WAZAA/{NUMBER}")) for page in ("review", "merge")
    ]

    for text in (*terminal.values(), *pages):
        assert "test_vat" in text
    for surface in (Surface.PLAN_SUMMARY, Surface.MERGE_LIST):
        assert "ecos repair" in terminal[surface]
    assert "Not ready to merge" in pages[0]
    assert "0 of 1 pull request can merge" in terminal[Surface.PLAN_SUMMARY]
    assert count_doubtful_issues([harness.get_item_id(PULL)], view(harness)) == 1


def test_merge_without_ci_waits_for_the_runner_that_has_seen_the_pull_request_fail():
    harness = OwnPullHarness()
    harness.open_pull()
    report(harness, take_job(harness), FAILING)
    harness.ask(TakeJob(runner="up", profiles=()))

    harness.tell("/ecos merge --without-ci")
    harness.tell("/ecos merge --without-ci")
    harness.wait(MINUTE)

    assert not harness.is_merged
    assert any("no runner is connected" in reply for reply in harness.list_reply_texts(PULL))


@pytest.mark.parametrize("option", ["", " --despite-checks"])
def test_known_failure_stops_the_merge_after_its_author_has_left(option):
    harness = OwnPullHarness()
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
    harness.open_pull(by="tom")
    report(harness, take_job(harness), FAILING)
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.READ))

    harness.tell(f"/ecos merge{option}")
    harness.tell(f"/ecos merge{option}")

    assert harness.wait_with_runner(30) is None
    assert harness.is_merged == bool(option)


def test_list_names_a_known_failure_as_a_stop_and_the_merge_goes_on_if_it_passes_again():
    harness = OwnPullHarness()
    harness.open_pull()
    report(harness, take_job(harness), FAILING)

    [row] = harness.ask(ListMerge(PULL)).pulls
    reply = harness.tell("/ecos merge")
    harness.tell("/ecos merge")
    report(harness, harness.wait_with_runner(20))
    harness.wait(MINUTE)

    assert row.will_stop
    assert row.is_tested_again
    assert "runs it again" in reply
    assert harness.is_merged


def test_test_of_a_push_that_stops_a_merge_gives_the_pull_request_back_to_its_agent():
    harness = OwnPullHarness(store=build_store())
    job, passed = open_tested_pull(harness)
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=60, passed=passed)
    harness.act(acts.Push("anna", WAZAA, 60, {"a.py": "by hand"}))
    leased = harness.wait_with_runner(40)
    [row] = harness.ask(ListMerge("WAZAA#60")).pulls
    harness.ask(RequestMerge("WAZAA#60", (ShownPull(row.item, row.head, row.base, row.tester),)))

    report(harness, leased, FAILING)
    harness.wait(10_000)

    assert "goes back to an agent" in harness.ask(ListMerge("WAZAA#60")).request[0].note
    assert list_repair_causes(harness.get_item_id("WAZAA#60"), harness.state)
