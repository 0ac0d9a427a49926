"""What the views of a merge promise and advise is true now, and fits the place where it is read."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language
from bot.cli.main import main
from bot.cli.plans import merge as cli
from bot.cli.plans.review import show_review
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import list_needs
from bot.features.oversight.review.builder import describe_review
from bot.features.oversight.review.plan_command import PlanShown
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.features.pulls.merging.texts import describe_stage
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.say.replies import render_reply
from bot.state.feature_tables.merges import MergeStage, RequestedPull
from tests.features.agents.runs.joint_harness import WEB, JointHarness
from tests.features.pulls.merging.desk import FIRST, MERGE_ENABLED_POLICY, SECOND, THIRD, MergeHarness, build_store
from tests.features.pulls.merging.merging_harness import push_to_main
from tests.features.pulls.merging.views_harness import build_audience, read_plan, read_reply

pytestmark = pytest.mark.slow

FRENCH_POLICY = replace(MERGE_ENABLED_POLICY, language=Language.FRENCH)


def read_brief(desk, pull, language=Language.ENGLISH):
    audience = build_audience(desk)
    (need,) = (entry for entry in list_needs(audience, NO_LIVE_FACTS) if entry.item == desk.get_item_id(pull))
    return describe_entry(need, audience, language=language)


def test_views_promise_no_merge_that_the_app_may_not_do():
    desk = MergeHarness(store=build_store("read"), policy=FRENCH_POLICY)
    seen = len(desk.world.journal)
    rows = desk.ask(ListMerge(desk.plan)).pulls
    assert [row.will_stop and "`contents: write`" in row.note for row in rows] == [True] * 3
    paths = [entry.path for entry in desk.world.journal[seen:] if isinstance(entry, Requested)]
    assert sum("/app/installations" in path for path in paths) == 1
    for item in (desk.plan, SECOND):
        assert "no pull request can merge yet" in read_plan(desk, item)
    assert "demande une permission qui manque" in read_reply(desk, "/ecos plan")


def test_plan_asks_for_no_right_to_merge_while_people_merge_by_hand():
    desk = MergeHarness(store=build_store("read"), policy=replace(MERGE_ENABLED_POLICY, merge=False))
    assert "can merge in this order" in read_plan(desk, desk.plan)


def test_brief_says_to_ask_for_the_plan_again_once_the_stopped_dependent_is_repaired():
    desk = MergeHarness()
    desk.end_checks(THIRD, conclusion="failure")
    desk.merge()
    assert f"alone: run `ecos merge 'gerivdb/{FIRST}'`" in read_brief(desk, FIRST)

    desk.do(acts.Push, THIRD)
    desk.settle()
    for language, words in ((Language.ENGLISH, "can be merged now"), (Language.FRENCH, "peut maintenant")):
        line = read_brief(desk, FIRST, language)
        assert words in line
        assert f"`ecos merge 'gerivdb/{desk.plan}'`" in line
        assert f"ecos merge 'gerivdb/{FIRST}'" not in line

    desk.end_checks(THIRD, conclusion="failure")
    desk.settle()
    assert "is held back" in read_brief(desk, FIRST)


def test_plan_shows_a_standing_request(capsys):
    desk = MergeHarness(policy=FRENCH_POLICY)
    desk.end_checks()
    desk.start_checks(THIRD)
    desk.merge()
    opening = read_plan(desk, desk.plan)
    assert "only if you ask" not in opening
    assert f"`ecos merge 'gerivdb/{desk.plan}' --cancel`" in opening
    assert "`/ecos merge --cancel`" in read_reply(desk, "/ecos plan")

    audience = build_audience(desk)
    from_state = render_reply((PlanShown(desk.get_item_id(desk.plan)),), audience)
    assert "waits for nothing" not in from_state
    assert "waits for its checks to end" in from_state
    show_review(describe_review(desk.get_item_id(desk.plan), audience, Language.ENGLISH, NO_LIVE_FACTS))
    assert "@operator" not in capsys.readouterr().out


def test_conflict_in_an_agents_pull_request_is_left_to_an_agent():
    night = JointHarness()
    night.add(WEB, night.issue)
    night.settle()
    pull = night.join(night.job())
    night.settle()
    requested = RequestedPull(night.get_item_id(pull), "", "", MergeStage.CONFLICT)
    for language in Language:
        assert "agent" in describe_stage(requested, build_audience(night), language)


def test_terminal_names_a_conflict_and_suggests_no_option_in_vain(monkeypatch, capfd):
    desk = MergeHarness()
    push_to_main(desk, THIRD, "a.py")
    desk.settle()
    monkeypatch.setattr(cli, "call_as_operator", lambda environment, operation, asked: desk.ask(asked))
    monkeypatch.setattr(cli, "has_terminal", lambda: False)
    for item in (THIRD, desk.plan):
        assert main(("merge", item), {}) != 0
        output = "".join(capfd.readouterr())
        assert "has a conflict with its base branch" in output
        assert "--yes" not in output
        assert "pull request of" not in output


@pytest.mark.parametrize(
    ("policy", "alone"),
    [(MERGE_ENABLED_POLICY, "write `/ecos merge` in"), (FRENCH_POLICY, "écrivez `/ecos merge` dans")],
)
def test_merge_comment_that_can_merge_nothing_gets_one_reply_with_commands_for_github(policy, alone):
    desk = MergeHarness(policy=policy)
    desk.end_checks(THIRD, conclusion="failure")
    desk.settle()
    reply = read_reply(desk, "/ecos merge")
    assert desk.read_thread().count("`build`") == 1
    assert "--cancel" not in reply
    assert alone in reply
    assert "`ecos merge" not in reply
    assert desk.list_stages() == ["dependency", "dependency", "checks-failed"]
