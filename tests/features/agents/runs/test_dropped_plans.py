"""Dropping a plan closes its open issues and the pull requests of agents, and leaves all else alone."""

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Permission, RepoName
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.drops import DropIssue, FollowDrop
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeStage
from bot.work.batches import has_batch_ended
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.batch_harness import BatchHarness
from tests.features.agents.runs.joint_harness import API, JointHarness
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.oversight.awareness.needs_harness import read_needs
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY

pytestmark = pytest.mark.slow


def name_shop(number):
    return RepoName("gerivdb", f"shop-{number}")


def start_batch(count=3, **more):
    harness = BatchHarness(count, **more)
    harness.approve()
    return harness


def join_next(harness):
    pull = harness.join(harness.job())
    harness.settle()
    return pull


def list_open(harness, *items):
    return [item for item in items if harness.is_open(item)]


@pytest.mark.guard
def test_drop_lists_and_closes_open_work_but_not_merged_work_or_a_persons_pull_request():
    harness = start_batch(4)
    join_next(harness)
    harness.finish(acts.MergePull, "shop-0")
    pull = join_next(harness)
    running = harness.job()
    harness.act(acts.OpenPull("anna", name_shop(3), "By hand", "Closes #1", 7, {"a": "1"}))
    harness.settle()

    preview = harness.ask(DropIssue(harness.plan))
    assert preview.issues == tuple(f"gerivdb/shop-{number}#1" for number in (1, 2, 3))
    assert preview.pull_requests == (f"gerivdb/{pull}",)
    assert not DROPS.of(harness.state)
    harness.ask(DropIssue(harness.plan, confirm=True))
    assert harness.beat(running).stop
    assert harness.next(2).job is None
    harness.settle()

    issues = [f"shop-{number}#1" for number in range(4)]
    assert list_open(harness, harness.plan, pull, "shop-3#7", *issues) == ["shop-3#7"]
    assert [harness.standing(issue) for issue in issues] == ["done", "dropped", "dropped", "dropped"]
    assert harness.ask(FollowDrop(harness.plan)).stage == "out"
    assert harness.ask(DropIssue(harness.plan)).is_dropped
    assert has_batch_ended(harness.get_item_id(harness.plan), harness.state)
    assert harness.get_item_id(pull).repo not in {entry.item.repo for entry in read_needs(harness) if entry.item}


@pytest.mark.guard
def test_comment_needs_one_confirmation_and_write_rights_in_each_repository():
    harness = start_batch(2)
    for repo in (RepoName("gerivdb", "Vault"), name_shop(0)):
        harness.act(acts.SetRole("anna", repo, "tom", Permission.WRITE))
    harness.comment_and_settle("tom", harness.plan, "/ecos drop --yes")
    assert "has open work in shop-1, where you lack write access" in harness.read_last_reply()
    tom = Visitor(harness, "tom")
    assert "/actions/drop" not in tom.html(f"/drop/gerivdb/{harness.plan.replace('#', '/')}")

    question = harness.tell("/ecos drop")
    assert all(words in question for words in ("Nothing is dropped yet", "shop-0#1", "shop-1#1"))
    assert not DROPS.of(harness.state)
    harness.tell("/ecos drop --yes")

    assert not list_open(harness, harness.plan, "shop-0#1", "shop-1#1")


@pytest.mark.guard
def test_drop_by_comment_neither_names_nor_closes_a_part_that_its_readers_cannot_see():
    harness = JointHarness()
    hidden = harness.add("Vault")
    harness.settle()
    harness.comment_and_settle("anna", harness.plan, "/ecos drop --yes")

    assert list_open(harness, harness.plan, harness.issue, hidden) == [hidden]
    assert "Vault" not in "".join(harness.list_reply_texts(harness.plan))


@pytest.mark.guard
def test_drop_cancels_the_request_to_merge():
    harness = start_batch(2, policy=MERGE_ENABLED_POLICY)
    pulls = [join_next(harness), join_next(harness)]
    shown = (ShownPull(row.item, row.head, row.base, row.tester) for row in harness.ask(ListMerge(harness.plan)).pulls)
    harness.fail("/repos/gerivdb/shop-0/pulls/201/merge")
    harness.ask(RequestMerge(harness.plan, tuple(shown)))

    harness.ask(DropIssue(harness.plan, confirm=True))
    harness.world.faults = FaultSchedule()

    [request] = MERGE_REQUESTS.of(harness.state).values()
    assert {requested.stage for requested in request.pulls} == {MergeStage.CANCELLED}
    harness.wait(10 * MINUTE)
    assert [harness.standing(pull) for pull in pulls] == ["dropped", "dropped"]


def test_drop_stops_the_filing_and_closes_what_is_filed():
    harness = BatchHarness(4)
    harness.fail("/repos/gerivdb/shop-1/issues")
    harness.comment("anna", harness.plan, "/ecos approve")
    while not harness.list_filed():
        harness.wait(200)

    harness.ask(DropIssue(harness.plan, confirm=True))
    harness.world.faults = FaultSchedule()
    harness.wait(10 * MINUTE)

    assert "shop-3#1" not in harness.list_filed()
    assert not list_open(harness, harness.plan, *harness.list_filed())
    assert harness.ask(FollowDrop(harness.plan)).stage == "out"


def test_drop_discards_a_proposal_and_closes_a_pull_request_that_is_reported_late():
    harness = start_batch(2)
    job = harness.job()
    harness.tell(f"/ecos split --repository WAZAA --script {PROFILE}")
    assert OPEN_DRAFTS.of(harness.state)
    pull = harness.join(job, reports=False)

    harness.ask(DropIssue(harness.plan, confirm=True))
    harness.settle()
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=201)
    harness.settle()

    assert not OPEN_DRAFTS.of(harness.state)
    assert not harness.is_open(pull)


def test_plan_in_an_archived_repository_is_dropped_on_the_dashboard():
    harness = start_batch(2, home="shop-0")
    harness.act(acts.ArchiveRepository("anna", name_shop(0)))
    harness.settle()
    pull = join_next(harness)
    anna = Visitor(harness, "anna")
    assert "/drop/gerivdb/shop-0/1" in anna.html("/review/gerivdb/shop-0/1")

    page = anna.html("/drop/gerivdb/shop-0/1")
    assert "its repository is archived" in page
    anna.post("/actions/drop", **parse_form_fields(page, "/actions/drop"))
    harness.settle()

    assert not list_open(harness, pull, "shop-1#1")
    assert (harness.standing(harness.plan), harness.ask(FollowDrop(harness.plan)).stage) == ("dropped", "out")


def test_inner_plan_whose_pull_request_has_other_work_is_not_dropped():
    harness = JointHarness()
    inner = harness.add(API)
    harness.create_issue("anna", API, "A step", f"Part of gerivdb/{inner}")
    harness.settle()
    for _ in range(2):
        join_next(harness)

    with pytest.raises(UserMistake, match="also has work from outside"):
        harness.ask(DropIssue(inner, confirm=True))
