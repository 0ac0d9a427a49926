"""For GitHub's own stacks and merge queues, ecos says that the person must merge on GitHub."""

import pytest

from bot.features.oversight.awareness.next_step.thread import render_step_in_thread
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.say.audience import Audience
from tests.features.pulls.merging.desk import FIRST, SECOND, THIRD, MergeHarness
from tests.features.pulls.merging.merging_harness import list_notes
from tests.replica.harness import build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

ADVICE = "so ecos cannot merge it. Review it, and merge it on GitHub: "
STACK, QUEUE = "is in one of GitHub's stacks", "must go through GitHub's merge queue"


def stack(desk, pull):
    """Put another pull request on top of ``pull``, and make a stack of both."""
    repo = parse_issue_name(pull).repo
    branch = desk.world.store.issues[desk.get_item_id(pull)].branch.ref.name
    desk.act(acts.OpenPull("anna", repo, "On top", "", 901, {"b.py": "1"}, base=branch))
    desk.act(acts.StackPull("anna", repo, 901))
    desk.settle()


def require_queue(desk, pull, *, off=False):
    desk.act(acts.RequireQueue("anna", parse_issue_name(pull).repo, off))


def read_reply(desk, item, command):
    desk.do(acts.Comment, item, command)
    desk.settle()
    return desk.read_last_comment(item)


@pytest.mark.parametrize(("arrange", "reason"), [(stack, STACK), (require_queue, QUEUE)])
def test_list_and_comment_say_it_beforehand_and_no_merge_is_sent(arrange, reason):
    desk = MergeHarness()
    arrange(desk, FIRST)

    first, second, _ = desk.ask(ListMerge(desk.plan)).pulls
    assert first.will_stop
    assert first.note.startswith(f"{reason}, {ADVICE}")
    assert first.note.endswith("/gerivdb/DevTools/pull/900")
    assert second.will_stop
    ending = read_reply(desk, desk.plan, "/ecos merge").partition("Your turn: ")[2]
    assert f"{reason}, {ADVICE}" in ending
    assert "/ecos merge" not in ending

    desk.merge()
    assert desk.list_stages() == ["protected", "dependency", "dependency"]
    assert not [entry for entry in desk.world.journal if isinstance(entry, Requested) and entry.method == "PUT"]


def test_views_that_do_not_ask_github_know_a_stack():
    desk = MergeHarness()
    stack(desk, FIRST)

    audience = Audience(desk.state, lambda _: None, "", None, desk.state.recorded_at)
    step = render_step_in_thread(desk.get_item_id(desk.plan), audience, None, advised=())
    assert step.startswith("Your turn: ")
    assert f"{STACK}, {ADVICE}" in step


def test_ecos_merges_the_libraries_and_leaves_their_user_to_the_person():
    desk = MergeHarness()
    require_queue(desk, THIRD)

    *libraries, user = desk.ask(ListMerge(desk.plan)).pulls
    assert not any(row.will_stop or row.note for row in libraries)
    assert user.note.endswith(f"is merged. After that, you must merge it on GitHub, since it {QUEUE}.")
    desk.merge()

    assert desk.list_merged() == [FIRST, SECOND]
    assert list_notes(desk)[THIRD].startswith(f"{QUEUE}, {ADVICE}")


def test_rest_of_the_plan_merges_after_the_person_has_used_the_queue():
    desk = MergeHarness()
    require_queue(desk, FIRST)
    desk.merge()

    desk.do(acts.QueuePull, FIRST)
    desk.settle()
    desk.merge()

    assert desk.list_merged() == [SECOND, THIRD]


def test_stop_is_gone_once_the_queue_is_no_longer_required():
    desk = MergeHarness()
    require_queue(desk, FIRST)
    desk.merge()

    require_queue(desk, FIRST, off=True)
    desk.settle()

    assert list_notes(desk)[FIRST].startswith("can be merged now")


def test_stack_and_queue_stop_nothing_in_the_views_while_merging_is_off():
    desk = MergeHarness(policy=build_test_policy())
    stack(desk, FIRST)
    require_queue(desk, SECOND)

    assert [row.note for row in desk.ask(ListMerge(desk.plan)).pulls] == ["", "", ""]


@pytest.mark.guard
@pytest.mark.parametrize(
    ("status", "message", "reason"),
    [
        (403, "Merging stacked PRs via this endpoint is not supported. Use the asynchronous merge endpoint.", STACK),
        (405, "Repository rule violations found\n\nChanges must be made through the merge queue", QUEUE),
    ],
)
def test_refusal_that_nothing_foretold_sends_the_person_to_github(status, message, reason):
    desk = MergeHarness()
    desk.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(status, message=message), "PUT", "/merge$", times=100),))

    desk.merge(FIRST)
    desk.settle()

    (row,) = desk.ask(ListMerge(FIRST, only_request=True)).request
    assert (row.stage, row.note.partition("http")[0]) == ("refused", f"{reason}, {ADVICE}")
    assert "/ecos merge" not in desk.read_last_comment(FIRST)
