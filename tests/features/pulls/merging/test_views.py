"""The brief, ``ecos plan`` and the review page show what has become of a request to merge."""

import pytest

from bot.basics.vocabulary import Language
from bot.cli.client.ledger import LedgerView
from bot.cli.plans.review import show_review
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import list_needs
from bot.features.oversight.review.builder import describe_review
from bot.lab.sandbox import acts
from tests.dashboard.visitor import Visitor
from tests.features.pulls.merging.desk import FIRST, PULLS, MergeHarness

pytestmark = pytest.mark.slow


def test_brief_plan_and_review_page_show_pending_and_stopped_merges(capsys):
    desk = MergeHarness()
    desk.start_checks()
    anna, page = Visitor(desk, "anna"), f"/review/gerivdb/{desk.plan.replace('#', '/')}"

    def read_views():
        audience = LedgerView(desk.history, desk.state).build_audience()
        (need,) = (entry for entry in list_needs(audience, NO_LIVE_FACTS) if entry.item == desk.get_item_id(FIRST))
        show_review(describe_review(desk.get_item_id(desk.plan), audience, audience.language, NO_LIVE_FACTS))
        brief = "\n".join(describe_entry(need, audience, language=language) for language in Language)
        return need.key, brief, capsys.readouterr().out, anna.html(page)

    first_key, brief, plan, shown = read_views()
    assert "waits for your review" in brief
    assert "Checks: none known (GitHub was not asked)" in plan
    assert "checks are running" in shown
    assert "asks before anything is merged" in shown

    desk.merge()
    key, brief, plan, shown = read_views()
    assert key == first_key
    assert "asked for a merge" in brief
    assert "a demandé une fusion" in brief
    assert plan.count("asked to merge it") == len(PULLS)
    assert "merge requested" in shown
    assert "Show the merge" in shown
    assert "asks before anything is merged" not in shown

    desk.end_status(FIRST, state="failure")
    desk.settle()
    key, brief, plan, shown = read_views()
    assert key != first_key
    assert "s\u2019est arrêtée" in brief
    assert "stopped" in brief
    assert "stopped" in plan
    assert "not merged" in shown
    for view in (brief, plan, shown):
        assert "has a failed check" in view
    assert "Merge anyway" in shown

    desk.do(acts.Push, FIRST)
    desk.settle()
    _, brief, plan, shown = read_views()
    assert "waits for your review" in brief
    assert "s\u2019est arrêtée" not in brief
    for view in (brief, plan, shown):
        assert "has a new commit" not in view
        assert "has a failed check" not in view
