"""How a roll-up lists the suggestions of its plan."""

from copy import replace

import pytest

from bot.basics.vocabulary import Instant, IssueId, ItemState, Language, Relation, TextId
from bot.features.plans.rollup.layout import render_roll_up
from bot.features.plans.rollup.suggestions import MAX_LIST_LENGTH, list_suggestions_in_text
from bot.features.plans.suggestions.facts import SuggestionsChanged
from bot.orchestrator.say.audience import Audience
from bot.record.fact import ItemObserved
from bot.record.text import Span
from bot.state.feature_tables.plans import TrackingChanged
from bot.state.feature_tables.suggestions import Suggestion
from tests.features.plans.rollup.harness import ANNA, PLAN, REPO, build_scene_with_plan

BODY = TextId("body")
TASK = "- [ ] Mail @tom the invoices"


@pytest.fixture
def scene():
    scene = build_scene_with_plan()
    scene.titles[BODY] = TASK
    scene.tell(ItemObserved(replace(scene.state.items[PLAN], body=BODY)), TrackingChanged(PLAN, True, ANNA))
    return scene


def suggest(scene, number, title="A title", **match):
    scene.tell(SuggestionsChanged(PLAN, (Suggestion(scene.item(number, title), Instant(number), **match),)))


def test_each_row_says_what_its_item_matches(scene):
    part = scene.item(2)
    scene.link(part, Relation.PART_OF, PLAN)
    suggest(scene, 3, passage=Span(BODY, 0, len(TASK)))
    suggest(scene, 4, part=part)
    suggest(scene, 5, part=part, implements_part=True)
    suggest(scene, 6)

    text = scene.shown()

    link = r"[WAZAA\#2](https://redirect.github.com/gerivdb/WAZAA/issues/2)"
    assert [line.split(" · ")[-1] for line in text.splitlines() if " · open · " in line] == [
        "resembles the plan",
        f"seems to implement {link}",
        f"resembles {link}",
        r"matches “Mail \@<!-- -->tom the invoices”",
    ]
    assert "0 of 1 done · 1 ready · 4 suggestions to check" in text
    assert "4 suggestions à vérifier" in scene.shown(Language.FRENCH)


@pytest.mark.parametrize("is_erased", [True, False])
def test_passage_that_is_gone_is_not_quoted(scene, is_erased):
    earlier = TextId("earlier body")
    if not is_erased:
        scene.titles[earlier] = "The password is hunter2"
    suggest(scene, 3, passage=Span(earlier, 0, 23))

    assert "matches an earlier text of the plan" in scene.shown()


def test_finished_plan_points_to_its_suggestions(scene):
    scene.link(scene.item(2, state=ItemState.CLOSED), Relation.PART_OF, PLAN)
    suggest(scene, 3)

    assert "can be closed.**\n\n**First confirm or reject the suggestion below.**" in scene.shown()


def test_suggested_item_gets_no_backlink_on_github_enterprise(scene):
    suggest(scene, 3)

    text = render_roll_up(PLAN, Audience(scene.state, scene.titles.get, "https://git.example.com", REPO))

    assert "- `WAZAA#3` A title" in text
    assert "issues/3" not in text


@pytest.mark.parametrize("title", ["Short", "$" * 256])
def test_long_list_is_folded_and_bounded(scene, title):
    for number in range(2, 102):
        suggest(scene, number, title)

    text = scene.shown()

    audience = Audience(scene.state, scene.titles.get, "https://github.com", REPO)
    listed = [row.item for row in list_suggestions_in_text(text, PLAN, audience)]
    assert listed[0] == IssueId(REPO.id, 101)
    assert text.partition("<details>")[0].count("\n- ") == 5
    assert text.count("\n- ") == len(listed)
    assert f"{100 - len(listed)} more, listed once" in text
    assert len(text) < MAX_LIST_LENGTH + 1_000
