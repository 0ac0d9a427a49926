"""A branch that must be up to date gets a merge of its base, and the request covers nothing but that."""

from copy import replace

import pytest

from bot.basics.vocabulary import Permission
from bot.features.pulls.merging.remote.base_merge import merges_only_base
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge
from bot.lab.runs.lab import shop
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.change import By
from bot.lab.sandbox.changes.code import merge_base_into_branch
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, LateWrite, Rule, TimeoutAfter
from bot.lab.sandbox.model.commits import Draft, commit
from bot.lab.sandbox.model.records import Ref, Stamp
from bot.lab.sandbox.model.tree import Entry, Mode
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from tests.features.pulls.merging.desk import MergeHarness, build_store
from tests.features.pulls.merging.merging_harness import wait_for_merge_call
from tests.lab.runs.git_harness import API
from tests.lab.sandbox.client import START, app_jwt, world_from
from tests.replica.harness import parse_issue_name

PULL = "DevTools#901"


def open_pull_behind_base(*, is_strict=True, fork=False, polls=False):
    desk = MergeHarness(polls=polls, store=build_store(admins_pass=polls, is_strict=is_strict))
    repo = parse_issue_name(PULL).repo
    desk.act(acts.WriteFile("anna", repo, "other.py", "1"))
    desk.act(acts.OpenPull("anna", repo, "Work", "", 901, {"b.py": "1"}, fork=fork, draft=True))
    desk.act(acts.WriteFile("anna", repo, "other.py", "2"))
    desk.settle()
    return desk


def get_head(desk):
    store = desk.world.store
    return store.commits[store.issues[desk.get_item_id(PULL)].branch.head]


def test_branch_gets_the_announced_merge_even_if_an_admins_token_could_bypass_the_rule():
    desk = open_pull_behind_base(polls=True)
    [row] = desk.ask(ListMerge(PULL)).pulls
    assert "merges the base branch into it" in row.branch_update

    desk.merge(PULL)

    assert desk.list_merged() == [PULL]
    assert get_head(desk).parent == row.head


def test_updated_branch_waits_for_new_checks_and_keeps_its_request_for_changes():
    desk = open_pull_behind_base()
    desk.act(acts.RequireCheck("anna", parse_issue_name(PULL).repo, "ci"))
    desk.end_status(PULL)
    desk.act(acts.SetRole("anna", parse_issue_name(PULL).repo, "tom", Permission.WRITE))
    desk.do(acts.Review, PULL, "Rename it.", by="tom", verdict="changes_requested")
    desk.settle()
    assert list_open_repair_requests(desk.get_item_id(PULL), desk.state)

    desk.merge(PULL)

    assert get_head(desk).merges
    assert desk.list_stages(PULL) == ["waiting"]
    assert list_open_repair_requests(desk.get_item_id(PULL), desk.state)
    desk.do(acts.Push, PULL, {"c.py": "1"})
    desk.settle()
    assert desk.list_stages(PULL) == ["new-commit"]


def disturb_update(desk, fault, times=1):
    desk.world.faults = FaultSchedule(rules=(Rule(fault, "PUT", "/update-branch$", times=times),))


def test_update_that_arrives_after_a_cancellation_answers_no_request_for_changes():
    desk = open_pull_behind_base()
    desk.act(acts.SetRole("anna", parse_issue_name(PULL).repo, "tom", Permission.WRITE))
    desk.do(acts.Review, PULL, "Rename it.", by="tom", verdict="changes_requested")
    desk.settle()
    disturb_update(desk, LateWrite(30_000), times=9)
    desk.ask(RequestMerge(PULL, desk.list_shown(PULL)))
    wait_for_merge_call(desk)

    desk.do(acts.Comment, PULL, "/ecos merge --cancel")
    desk.settle()
    desk.settle()

    assert get_head(desk).merges
    assert desk.list_stages(PULL) == ["cancelled"]
    assert list_open_repair_requests(desk.get_item_id(PULL), desk.state)
    desk.do(acts.Push, PULL, {"c.py": "1"})
    desk.settle()
    assert not list_open_repair_requests(desk.get_item_id(PULL), desk.state)


@pytest.mark.parametrize("fault", [ErrorStatus(502), ErrorStatus(422, message="Not now"), TimeoutAfter()])
def test_update_that_fails_once_is_made_exactly_once(fault):
    desk = open_pull_behind_base()
    head = get_head(desk).sha
    disturb_update(desk, fault)

    desk.merge(PULL)

    assert (desk.list_merged(), get_head(desk).parent) == ([PULL], head)


@pytest.mark.parametrize(("code", "times", "stage"), [(403, 1, "forbidden"), (422, 100, "refused")])
def test_refused_update_stops_the_merge_with_githubs_words(code, times, stage):
    desk = open_pull_behind_base()
    disturb_update(desk, ErrorStatus(code, message="The branch is locked"), times)

    desk.merge(PULL)

    assert (desk.list_stages(PULL), get_head(desk).merges) == ([stage], None)
    assert "The branch is locked" in desk.read_last_comment(PULL)


def test_branch_of_a_fork_is_not_updated():
    desk = open_pull_behind_base(fork=True)
    desk.merge(PULL)
    assert (desk.list_stages(PULL), get_head(desk).merges) == (["behind"], None)


def test_merge_of_the_base_that_was_not_announced_ends_the_request():
    desk = open_pull_behind_base(is_strict=False)
    desk.start_checks(PULL)
    desk.merge(PULL)
    pull = desk.world.store.issues[desk.get_item_id(PULL)]

    desk.world.store = merge_base_into_branch(desk.world.store, By(pull.author), pull, desk.now).store
    desk.settle()

    assert desk.list_stages(PULL) == ["new-commit"]


OLD = {"both": b"1\n2\n3\n", "ours": b"old", "theirs": b"old", "gone": b"old", "same": b"old"}
OLD["more"] = OLD["both"]
OURS = {"more": b"one\n2\n3\n", "both": b"one\n2\n3\n", "ours": b"new", "twice": b"new"}
THEIRS = {"both": b"1\n2\nthree\n", "theirs": b"new", "gone": None, "twice": b"new"}
MERGED = THEIRS | {"both": b"one\n2\nthree\n"}
FORGERIES = {
    "added file": {"merged": MERGED | {"extra": b"steal()"}},
    "changed file": {"merged": MERGED | {"same": b"steal()"}},
    "undone work": {"merged": MERGED | {"ours": b"old"}},
    "undone base": {"merged": MERGED | {"gone": b"old"}},
    "line in a shared file": {"merged": MERGED | {"both": b"one\nsteal()\nthree\n"}},
    "removed shared file": {"merged": MERGED | {"both": None}},
    "mode of a shared file": {"merged": MERGED | {"both": Entry(MERGED["both"], Mode.EXECUTABLE)}},
    "resolved conflict": {"theirs": {"both": b"un\n2\n3\n"}, "merged": {"both": b"one\nun\n2\n3\n"}},
    "touching changes": {"theirs": {"both": b"1\ntwo\n3\n"}, "merged": {"both": b"one\ntwo\n3\n"}},
    "line in the second shared file": {
        "theirs": THEIRS | {"more": THEIRS["both"]},
        "merged": MERGED | {"more": b"one\nsteal()\nthree\n"},
    },
    "commit that the base lacks": {"is_on_base": False},
    "commit in between": {"is_on_head": False},
}


async def is_accepted(theirs=THEIRS, merged=MERGED, *, is_on_base=True, is_on_head=True):
    world = world_from(replace(shop("api"), starts=START), None)
    repo = world.store.repository_named(API)

    def add_commit(parent, files, merges=None):
        draft = Draft(repo.id, parent, "work", str(len(world.store.commits)), files, "Change")
        store, made = commit(world.store, Stamp(repo.owner, START), draft)
        world.store = replace(store, commits=store.commits.set(made.sha, replace(made, merges=merges)))
        return made.sha

    async def send(call):
        return Port(world, app_jwt).send(call, START)

    old = add_commit(None, OLD)
    head = add_commit(old, OURS)
    base = add_commit(old, theirs)
    new_head = add_commit(head if is_on_head else add_commit(head, {}), merged, base)
    tips = world.store.tips.set(Ref(repo.id, "main"), base if is_on_base else old)
    world.store = replace(world.store, tips=tips)
    (installation,) = world.store.installations
    return await merges_only_base(RemoteRepository(send, installation, API), head, new_head, "main")


@pytest.mark.anyio
async def test_clean_merge_is_accepted_also_if_both_sides_changed_one_file():
    assert await is_accepted()


@pytest.mark.anyio
@pytest.mark.parametrize("forgery", FORGERIES)
async def test_merge_commit_with_anything_more_is_refused(forgery):
    assert not await is_accepted(**FORGERIES[forgery])


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("limit", "needed"), [("MAX_FILES_CHANGED_BY_BOTH", 1), ("MAX_FILE_BYTES", len(MERGED["both"]))]
)
async def test_merge_commit_that_is_too_large_to_read_is_refused(limit, needed, monkeypatch):
    for allowed in (needed, needed - 1):
        monkeypatch.setattr(f"bot.features.pulls.merging.remote.base_merge.{limit}", allowed)
        assert await is_accepted() is (allowed == needed)
