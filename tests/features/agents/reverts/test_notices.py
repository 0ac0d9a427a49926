"""Every view says that a plan is being reverted, partly reverted or being restored."""

import pytest

from bot.cli.client.ledger import LedgerView
from bot.cli.plans.review import describe_sections
from bot.features.agents.reverts.tools.arguments import ListRevert, RequestRevert
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.stage.description import describe_position
from bot.features.oversight.awareness.stage.position import PlanCondition, PlanPosition, StageCounts
from bot.features.oversight.review.builder import describe_review
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.orchestrator.sync.follow_up import FollowUps
from bot.text.markdown.strip import strip_markdown
from bot.work.revert_states import list_revert_notices
from bot.work.status import build_work_for_readers
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.reverts.harness import RevertHarness
from tests.features.pulls.merging.desk import FIRST, SECOND, THIRD

pytestmark = pytest.mark.slow

PAGES = ("masters", "issues", "review", "merge")


def start_tracked_plan():
    harness = RevertHarness()
    harness.tell("/ecos track")
    return harness


def format_path(page, item):
    return f"/{page}/gerivdb/{item.replace('#', '/')}"


def read_roll_up(harness):
    comments = harness.world.store.comments_on(harness.get_item_id(harness.plan))
    return strip_markdown(next(comment.body for comment in comments if "█" in comment.body or "░" in comment.body))


def read_views(harness):
    plan = harness.plan
    audience = LedgerView(harness.history, harness.state).build_audience()
    review = describe_review(harness.get_item_id(plan), audience, audience.language, NO_LIVE_FACTS)
    anna = Visitor(harness, "anna")
    return {
        "roll-up": read_roll_up(harness),  # It is read first, since a comment would refresh it.
        "ecos plan": "\n".join(describe_sections(review, without=())),
        "ecos merge": " ".join(harness.ask(ListMerge(plan)).reverts),
        **{page: anna.html(format_path(page, plan)) for page in PAGES},
        **{f"{page}.json": anna.html(f"{format_path(page, plan)}.json") for page in PAGES},
        **{command: strip_markdown(harness.tell(command)) for command in ("/ecos status", "/ecos plan")},
    }


def list_views_without(sentence, harness):
    return [name for name, text in read_views(harness).items() if sentence not in text]


def read_label(harness):
    audience = LedgerView(harness.history, harness.state).build_audience()
    position = PlanPosition(PlanCondition.MERGED, StageCounts(total=3, done=3))
    return describe_position(harness.get_item_id(harness.plan), position, audience, audience.language).label


def test_every_view_follows_the_revert_of_a_part_and_its_restoring():
    harness = start_tracked_plan()
    anna = Visitor(harness, "anna")

    revert, (issue,) = harness.request_revert(THIRD)
    assert list_views_without(f"Being reverted: the merge of {revert} will revert {THIRD}.", harness) == []
    assert f'href="{format_path("review", revert)}"' in anna.html(format_path("masters", harness.plan))
    assert read_label(harness) == "Being reverted"

    harness.merge_revert(issue)
    assert list_views_without(f"Partly reverted: {revert} reverted {THIRD}.", harness) == []
    assert "This was merged, and is partly reverted." in anna.html(format_path("review", harness.plan))
    assert read_label(harness) == "Partly reverted"

    restoring, (issue,) = harness.request_revert(revert)
    assert list_views_without(f"Being restored: the merge of {restoring} will bring back {THIRD}.", harness) == []

    harness.merge_revert(issue)
    assert [name for name, text in read_views(harness).items() if "reverted:" in text or "restored:" in text] == []
    assert read_label(harness) == "Merged"


@pytest.mark.parametrize("is_by_person", [False, True])
def test_roll_up_names_a_revert_until_that_is_given_up(is_by_person):
    harness = start_tracked_plan()
    if is_by_person:
        revert = closed = harness.open_pull("FLUENCE", "Undo", "Reverts #900")
    else:
        revert, (closed,) = harness.request_revert(SECOND)
    assert f"the merge of {revert} will revert {SECOND}" in read_roll_up(harness)

    harness.act_and_settle(acts.CloseIssue, "anna", closed, False)
    harness.settle()

    assert "Being reverted" not in read_roll_up(harness)


def test_revert_has_no_other_plan_rendered_again(monkeypatch):
    harness = start_tracked_plan()
    other = harness.create_issue("anna", "WAZAA", "Another plan")
    harness.tell("/ecos track", other)
    harness.do(acts.EditIssue, harness.issues[0], title="Renamed")  # ecos then knows what each plan shows.
    harness.settle()
    followed = set()
    follow_up_item = FollowUps._follow_up_item

    def count(self, item, *rest):
        followed.add(harness.format_issue_name(item))
        return follow_up_item(self, item, *rest)

    monkeypatch.setattr(FollowUps, "_follow_up_item", count)
    harness.open_pull("FLUENCE", "Undo", "Reverts #900")
    assert (harness.plan in followed, other in followed) == (True, False)

    _, (issue,) = harness.request_revert(THIRD)
    followed.clear()  # Its plan was a new one, for which ecos looks at all plans.
    harness.merge_revert(issue)
    assert (harness.plan in followed, other in followed) == (True, False)


def test_reopened_issue_is_not_called_partly_reverted():
    harness = start_tracked_plan()
    _, (issue,) = harness.request_revert(THIRD)
    harness.merge_revert(issue)

    harness.act_and_settle(acts.ReopenIssue, "anna", harness.issues[2])

    work = build_work_for_readers(harness.state, None)
    assert list_revert_notices(harness.get_item_id(harness.issues[2]), work) == []
    assert "Partly reverted" in read_roll_up(harness)


def test_plan_is_no_longer_partly_reverted_once_its_issue_is_done_anew():
    harness = RevertHarness()
    plan = harness.get_item_id(harness.plan)
    issue = harness.issues[2]
    harness.revert_and_merge(THIRD)
    harness.act_and_settle(acts.ReopenIssue, "anna", issue)
    assert list_revert_notices(plan, build_work_for_readers(harness.state, None))

    harness.do(acts.MergePull, harness.open_pull("WAZAA", "Again", f"Closes #{issue.partition('#')[2]}"))
    harness.settle()

    assert not list_revert_notices(plan, build_work_for_readers(harness.state, None))


@pytest.mark.guard
def test_public_thread_learns_nothing_of_a_private_plan_or_part_of_a_revert():
    harness = start_tracked_plan()
    hidden = harness.create_issue("anna", "Vault", "One more", f"Part of gerivdb/{harness.plan}")
    harness.do(acts.MergePull, harness.open_pull("Vault", "More", f"Closes #{hidden.partition('#')[2]}"))
    harness.settle()
    listed = harness.ask(ListRevert(harness.plan))

    harness.ask(RequestRevert(harness.plan, listed.version))
    harness.settle()
    harness.settle()

    for text in (read_roll_up(harness), harness.tell("/ecos status"), harness.tell("/ecos revert")):
        assert ("Being reverted" in text, "Vault" in text) == (True, False), text


def test_confirmation_links_to_the_pull_requests_and_can_be_cancelled():
    harness = start_tracked_plan()

    page = Visitor(harness, "anna").html(format_path("revert", harness.plan))

    assert parse_form_fields(page, "/actions/revert")
    assert '/gerivdb/FLUENCE/issues/900"' in page
    assert f'href="{format_path("masters", harness.plan)}">Cancel</a>' in page


def list_warned_pulls(harness, pulls):
    notes = {pull: " ".join(row.note for row in harness.ask(ListMerge(pull)).warnings) for pull in pulls}
    return [pull for pull in pulls if "builds on work that is being reverted" in notes[pull]]


@pytest.mark.guard
def test_merge_warns_of_work_that_builds_on_what_is_being_reverted():
    harness = RevertHarness()
    part_of_plan = f"Part of gerivdb/{harness.plan}"
    indirect = harness.open_pull("WAZAA", "Use the last part", f"Depends-On: gerivdb/{harness.issues[2]}")
    same_repository = harness.open_pull("DevTools", "Go on", part_of_plan)
    other_repository = harness.open_pull("FLUENCE", "Go on elsewhere", part_of_plan)
    unrelated = harness.open_pull("DevTools", "Something else", "")
    pulls = [indirect, same_repository, other_repository, unrelated]
    assert list_warned_pulls(harness, pulls) == []

    revert, (issue,) = harness.request_revert(FIRST)
    assert list_warned_pulls(harness, pulls) == [indirect, same_repository]
    assert f"The merge of {revert} will revert {FIRST}." in harness.ask(ListMerge(indirect)).warnings[0].note

    harness.act_and_settle(acts.CloseIssue, "anna", issue, False)
    assert list_warned_pulls(harness, pulls) == []

    harness.request_revert(harness.plan)
    assert list_warned_pulls(harness, pulls) == [indirect, same_repository, other_repository]
