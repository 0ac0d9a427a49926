"""A merge into the base that the policy names counts as one into the default branch does."""

import asyncio

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import Language, PinKind, RepoName
from bot.features.pulls.merging.predicting.listing import fetch_merge_listing
from bot.features.pulls.merging.predicting.prediction import predict_from_state
from bot.features.pulls.merging.remote.merge_method import fetch_method_options
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.features.pulls.merging.testing.tested import FilesAfterMerges, judge_merge_test
from bot.features.pulls.merging.texts import announce_method
from bot.features.pulls.merging.tools.stored_listing import _recall_plain_pull
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.record.policy import BaseBranch, MergeMethod, MergeMethods, Policy
from bot.record.snapshots import Branches, hash_branch_name
from bot.runner_api.agent_tools import Claim, Done
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.merge_tests import MergedFiles, MergeTest, MergeTestOutcome, MissedBase
from bot.state.feature_tables.merges import AnnouncedMergeTest, LibraryPin
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES, ManifestSummary, Use
from tests.features.pulls.merging.canned_harness import HEAD, NEW, TIP, CannedDesk, pin, show_branch, show_pull
from tests.features.pulls.merging.desk import FIRST, PULLS, SECOND, MergeHarness
from tests.features.pulls.merging.judge_harness import APP, LIB
from tests.features.pulls.merging.merging_harness import list_notes, wait_for_merge_call
from tests.replica.harness import build_test_policy

LIBRARY = RepoName("gerivdb", "DevTools")
SETTING_NAMES = ("merge_commit", "squash_merge", "rebase_merge")


def make_desk(*requested, answers=(), base="develop"):
    """Return a GitHub whose library has ``develop`` at ``NEW``, and a policy that names ``base`` for it."""
    desk = CannedDesk(*requested, answers={"lib/branches/develop": show_branch(NEW), **dict(answers)})
    bases = (BaseBranch(RepoName("acme", "lib"), base),) if base else ()
    desk.state.policy = Policy(merge=True, base_branches=bases)
    return desk


def list_library(desk):
    (requested,) = asyncio.run(fetch_merge_listing(LIB, desk.audience, desk.send)).build_requested_pulls(desk.state)
    return requested


@pytest.mark.parametrize(
    ("base", "into", "is_side", "digest"),
    [
        ("develop", "develop", False, hash_branch_name("develop")),
        ("develop", "main", False, ""),
        ("main", "main", False, ""),
        ("develop", "side", True, hash_branch_name("side")),
        (None, "develop", True, hash_branch_name("develop")),
    ],
)
def test_only_the_base_and_the_default_branch_finish_work(base, into, is_side, digest):
    requested = list_library(make_desk(answers={"lib/pulls/9": show_pull(base=into)}, base=base))
    assert (requested.is_for_side_branch, requested.base_digest) == (is_side, digest)


@pytest.mark.parametrize(
    ("head", "into", "may_update"), [("work", "main", True), ("develop", "main", False), ("main", "develop", False)]
)
def test_ecos_merges_nothing_into_the_base_or_the_default_branch_to_update_it(head, into, may_update):
    pull = show_pull(base=into, mergeable_state="behind")
    pull["head"]["ref"] = head
    assert list_library(make_desk(answers={"lib/pulls/9": pull})).may_update is may_update


@pytest.mark.parametrize(("into", "listed"), [("develop", "develop"), (None, "main"), ("side", None)])
def test_large_list_recalls_the_base_of_each_pull_request(into, listed):
    desk = make_desk()
    desk.state.head_commits = desk.state.head_commits.set(LIB, HEAD)
    desk.put(MANIFEST_SUMMARIES, LIB.repo, ManifestSummary(default_branch="main"))
    desk.put(BRANCHES, LIB, Branches.from_names(into, "work", 0))

    recalled = _recall_plain_pull(LIB, desk.state)
    assert (recalled and recalled.base_name) == listed


@pytest.mark.parametrize(
    ("pulls", "base", "tested_on"),
    [
        ([pin(APP)], "develop", NEW),
        ([pin(APP)], None, TIP),
        ([pin(LIB)], "develop", TIP),
        ([pin(LIB), pin(APP)], "develop", TIP),
        ([pin(LIB, base="develop", is_for_other_base=True)], "develop", NEW),
        ([pin(LIB, base="develop", is_for_other_base=True)], None, TIP),
    ],
)
def test_result_counts_only_on_the_branch_that_the_librarys_pull_request_goes_into(pulls, base, tested_on):
    desk = make_desk(pulls[-1], base=base, answers={f"lib/compare/{HEAD}...{tip}": 404 for tip in (TIP, NEW)})
    heads = [requested.head for requested in pulls if requested.pull == LIB]

    def counts(commit):
        files = FilesAfterMerges(desk.make_candidate(), pulls, desk.send, "", is_sibling=True)
        tested = MergedFiles(LIB.repo, (commit, *heads))
        return asyncio.run(files.matches(MergeTest(MergeTestOutcome.PASSED, (tested,))))

    assert [commit for commit in (TIP, NEW) if counts(commit)] == [tested_on]


def start_with_library_for_develop(into="develop", *, polls=False, **keys):
    policy = build_test_policy(merge=True, base_branches={str(LIBRARY): "develop"}, **keys)
    desk = MergeHarness(policy=policy, polls=polls)
    desk.act(acts.OpenPull("anna", LIBRARY, "Begin", "", 899, {"next": "1"}, head="develop"))
    desk.act(acts.CloseIssue("anna", LIBRARY, 899))
    desk.do(acts.EditIssue, FIRST, base=into)
    desk.settle()
    return desk


@pytest.mark.slow
@pytest.mark.parametrize("is_by_comment", [True, False], ids=["comment", "terminal"])
def test_plan_merges_through_a_library_that_has_another_base(is_by_comment):
    desk = start_with_library_for_develop()
    audience = Audience(desk.state, lambda _: None, "", None, desk.state.recorded_at)

    assert len(predict_from_state(desk.get_item_id(desk.plan), audience).listed) == 3
    assert [row.base for row in desk.ask(ListMerge(desk.plan)).pulls] == ["develop", "main", "main"]
    if is_by_comment:
        desk.do(acts.Comment, desk.plan, "/ecos merge")
    else:
        desk.merge()
    desk.settle()

    assert desk.list_merged() == list(PULLS)
    assert not desk.world.store.issues[desk.get_item_id(desk.issues[0])].open


def is_first_issue_open(desk):
    return desk.world.store.issues[desk.get_item_id(desk.issues[0])].open


@pytest.mark.slow
@pytest.mark.parametrize("polls", [False, True], ids=["webhooks", "polling"])
def test_merge_through_ecos_closes_its_issue_without_an_adoption(polls):
    desk = start_with_library_for_develop(polls=polls, adopted=[])
    desk.merge()
    assert desk.list_merged() == list(PULLS)
    assert not is_first_issue_open(desk)


@pytest.mark.slow
@pytest.mark.guard
def test_merge_by_hand_without_an_adoption_closes_no_issue_for_its_description():
    desk = start_with_library_for_develop(adopted=[])
    desk.do(acts.MergePull, FIRST)
    desk.settle()
    assert is_first_issue_open(desk)


@pytest.mark.slow
@pytest.mark.guard
@pytest.mark.parametrize("has_left", [False, True])
def test_merge_by_hand_without_an_adoption_closes_an_issue_that_was_reported_done_unless_ecos_has_left(has_left):
    desk = start_with_library_for_develop(adopted=["gerivdb"] if has_left else [])
    chore = desk.create_issue("anna", "DevTools", "A chore")
    desk.settle()
    token = desk.ask(Claim(chore))["token"]
    desk.act(acts.OpenPull("anna", LIBRARY, "Do the chore", "", 950, {"chore": "1"}, base="develop"))
    desk.settle()
    desk.ask(Done(chore, token, pull_request="DevTools#950"))
    if has_left:
        desk.run_terminal_command("adopt", "--stop")

    desk.do(acts.MergePull, "DevTools#950")
    desk.settle()

    assert desk.is_open(chore) is has_left


@pytest.mark.slow
@pytest.mark.parametrize(
    ("method", "title", "message"),
    [
        ("squash", "Sort, as in #7", "Sort, as in #7 (#900)\n\nRefs #{issue}"),
        pytest.param("squash", "Sort (fixes #7)", "Sort (fixes ＃7) (#900)\n\nRefs #{issue}", marks=pytest.mark.guard),
        ("merge", "Sort, as in #7", "Merge pull request #900\n\nSort, as in #7"),
        ("merge", "Sort (fixes #7)", "Sort (fixes ＃7) (#900)\n\nSort (fixes ＃7)"),
    ],
)
def test_commit_of_a_merge_into_the_base_has_no_keyword_for_a_release_to_obey(method, title, message):
    desk = start_with_library_for_develop(merge_method=method)
    desk.do(acts.EditIssue, FIRST, title=title)
    desk.settle()

    desk.merge(FIRST)

    store = desk.world.store
    made = store.commits[store.issues[desk.get_item_id(FIRST)].branch.merged]
    assert made.message == message.format(issue=desk.get_item_id(desk.issues[0]).number)
    assert not is_first_issue_open(desk)


@pytest.mark.slow
@pytest.mark.guard
def test_dependents_stop_if_the_merge_turns_the_base_red():
    desk = start_with_library_for_develop()
    desk.act(acts.SetStatus("anna", LIBRARY, "ci", "success", ref="develop"))
    desk.do(acts.Comment, desk.plan, "/ecos merge")
    wait_for_merge_call(desk)
    desk.wait(10_000)

    desk.act(acts.SetStatus("anna", LIBRARY, "ci", "failure", ref="develop"))
    desk.settle()

    assert desk.list_merged() == [FIRST]
    assert "Since then `develop` is red: `ci`" in list_notes(desk)[FIRST]
    assert "turned the base branch red" in list_notes(desk)[SECOND]


@pytest.mark.parametrize(
    ("head", "into", "chosen", "allowed", "used", "remark"),
    [
        ("develop", "main", "squash", ("merge", "squash"), "merge", "gets a merge commit in place of `squash`"),
        ("main", "develop", "rebase", ("merge", "rebase"), "merge", "gets a merge commit in place of `rebase`"),
        ("develop", "main", "merge", ("squash",), "squash", "Later pull requests between them may conflict"),
        ("develop", "main", "rebase", ("squash", "rebase"), "rebase", "Later pull requests between them may conflict"),
        ("develop", "main", "merge", ("merge", "squash"), "merge", ""),
        ("work", "main", "squash", ("merge", "squash"), "squash", ""),
        ("develop", "side", "squash", ("merge", "squash"), "squash", ""),
    ],
)
def test_pull_request_between_the_base_and_the_default_branch_gets_a_merge_commit_or_a_warning(
    *, head, into, chosen, allowed, used, remark
):
    pull = show_pull(base=into)
    pull["head"]["ref"] = head
    settings = {f"allow_{name}": name.split("_")[0] in allowed for name in SETTING_NAMES}
    desk = make_desk(answers={"lib/pulls/9": pull, "lib": settings, f"lib/branches/{into}": show_branch()})
    desk.state.policy = replace(desk.state.policy, merge_methods=MergeMethods(MergeMethod(chosen)))
    shown = asyncio.run(desk.remote.fetch_pull(LIB.number))

    options = asyncio.run(fetch_method_options(LIB, shown, desk.remote, desk.state))
    method, substitute = options.choose(), options.find_substitute(rebaseable=True)

    assert (method, substitute is not None) == (used, bool(remark))
    assert remark in announce_method(pin(LIB, other_method=substitute), Language("en"))


def test_release_is_merged_with_a_merge_commit_although_the_policy_squashes():
    policy = build_test_policy(merge=True, merge_method="squash", base_branches={str(LIBRARY): "develop"})
    desk = MergeHarness(policy=policy)
    desk.act(acts.OpenPull("anna", LIBRARY, "Release", "", 899, {"next": "1"}, head="develop"))
    desk.settle()
    release = f"{LIBRARY}#899"

    assert "gets a merge commit" in desk.ask(ListMerge(release)).pulls[0].method
    desk.merge(release)

    store = desk.world.store
    merged = store.commits[store.issues[desk.get_item_id(release)].branch.merged]
    assert merged.message.startswith("Merge pull request")


def test_plan_without_tests_merges_although_its_first_pull_request_goes_into_the_default_branch():
    desk = start_with_library_for_develop(into="main")
    desk.merge()
    assert desk.list_merged() == list(PULLS)


PIN = LibraryPin(LIB.repo, "npm", "lib", PinKind.COMMIT)
USE = Use(APP.repo, LIB.repo, "lib", PinKind.COMMIT)


@pytest.mark.parametrize(
    ("into", "head", "pins", "uses", "gets_change"),
    [
        ("main", "work", (), (), False),
        ("main", "work", (PIN,), (), True),
        ("main", "work", (), (replace(USE, follows_branch=True),), True),
        ("main", "work", (), (replace(USE, ref="develop"),), False),
        ("main", "develop", (), (), True),
        ("develop", "work", (), (), True),
    ],
    ids=["copy", "pin", "follower", "follower of the base", "release", "into the base"],
)
def test_dependent_is_tested_with_a_change_only_if_it_will_have_that_after_the_merge(
    into, head, pins, uses, gets_change
):
    library = pin(LIB, base=into, is_for_other_base=into == "develop")
    desk = make_desk(library, pin(APP, pins=pins, announced_test=AnnouncedMergeTest("tester")))
    desk.link(APP, LIB)
    desk.put(BRANCHES, LIB, Branches.from_names(None if into == "main" else into, head, 0))
    desk.put(MANIFEST_SUMMARIES, APP.repo, ManifestSummary(uses=uses))

    test = asyncio.run(judge_merge_test(desk.make_candidate(1), desk.send)).note.test

    assert [pull for pull, _ in test.heads] == ([LIB, APP] if gets_change else [APP])
    assert test.missed_base == (None if gets_change else MissedBase(LIB, "develop"))


def test_release_merges_with_its_dependent_since_the_base_has_its_change():
    desk = MergeHarness(policy=build_test_policy(merge=True, base_branches={str(LIBRARY): "develop"}))
    desk.act(acts.OpenPull("anna", LIBRARY, "Release", "", 899, {"next": "1"}, head="develop"))
    needs = f"Depends-On: {LIBRARY}#899"
    desk.act(acts.OpenPull("anna", RepoName("gerivdb", "WAZAA"), "Use it", needs, 950, {"b.py": "1"}))
    plan = desk.create_issue("anna", "WAZAA", "Ship it", f"- [ ] {LIBRARY}#899\n- [ ] #950")
    desk.settle()

    desk.merge(plan)

    store = desk.world.store
    assert all(store.issues[desk.get_item_id(pull)].branch.merged for pull in (f"{LIBRARY}#899", "WAZAA#950"))
