"""What a split makes of a plan's lines, and how it goes together with the other drafts."""

import pytest

from bot.crews.proposal import MAX_PROPOSED_TITLE_LENGTH
from bot.features.drafts.split import comment
from bot.state.repo_settings import list_masters_in_order
from tests.features.drafts.split.test_split import HERE, proposed
from tests.features.drafts.test_lines import Plan
from tests.features.polling.harness import PollingHarness

pytestmark = pytest.mark.long

NESTED = """- [ ] Gift cards
  - [ ] Write tests
  - [ ] FLUENCE#20
- [ ] Invoice export
  - [ ] Write tests

## Web
- [ ] Deploy
- [ ] Add a logo

## Server
- [ ] Deploy
"""


def test_parents_are_proposed_and_tell_their_lines_apart() -> None:
    world = proposed(NESTED)
    issues = {one.title: one for one in comment.parse_proposal(world.said(HERE)[-1]).issues}

    assert {title: one.needs for title, one in issues.items()} == {
        "Gift cards": ("N2", "FLUENCE#20"),
        "Gift cards: Write tests": (),
        "Invoice export": ("N4",),
        "Invoice export: Write tests": (),
        "Web: Deploy": (),
        "Add a logo": (),
        "Server: Deploy": (),
    }
    assert "under `Gift cards`" in issues["Gift cards: Write tests"].body
    world.tell("/ecos approve")
    assert world.counts() == (8, 0)


def test_technical_titles_stay_as_they_are() -> None:
    same = [
        "add `GET /v1/<id>` endpoint",
        "Upgrade to `@types/node` 22",
        'Serve /health if a < b, and say "ok" -> done',
        "`/ecos split` in the manual",
        "Return `Vec<T>`s",
    ]
    changed = {
        "Pin @types/jest, ask @rita": "Pin `@types/jest`, ask rita",
        r"Escape \<b> in names": "Escape `<b>` in names",
    }
    lines = [*same, *changed]
    world = proposed("".join(f"- [ ] {one}\n" for one in (*lines, "Use `@a/b <c>` " * 15)))
    world.tell("/ecos approve")

    *titles, cut = (one.title for one in world.filed())
    assert titles == [changed.get(one, one) for one in lines]
    assert (cut.startswith("Use `@a/b <c>` Use"), len(cut) <= MAX_PROPOSED_TITLE_LENGTH) == (
        True,
        True,
    )


@pytest.mark.parametrize("polls", [False, True])
def test_ticks_by_ecos_leave_a_split_valid(polls: bool) -> None:
    plan = Plan(PollingHarness() if polls else None)
    plan.write(f"{plan.text}- [ ] Translate the manual\r\n")
    plan.say("docs --tick")
    plan.say("split")
    plan.close(plan.first)
    plan.close(plan.second)
    assert plan.now.count("[x]") == 2

    assert "N1 is filed as" in plan.say("approve")


def test_the_comparison_knows_filed_issues_and_what_is_out_of_scope() -> None:
    world = proposed("- [ ] Alerts on slow agents\n\n## Out of scope\n- [ ] Mobile app\n")
    world.change(("N1 `Alerts on slow agents`", "N1 `Page somebody`"))
    world.tell("/ecos approve")

    text = world.tell("/ecos docs --link-theory")

    (row,) = (one for one in text.splitlines() if "Alerts on slow agents" in one)
    assert row.endswith("32) is still open.")
    assert "Mobile app" not in text


def test_an_approval_makes_a_plan_a_master_issue_and_its_undoing_names_the_issues() -> None:
    world = proposed()
    assert "/ecos track" not in world.tell("/ecos approve")
    plan = world.open("anna", "WAZAA", "Shop", "- [ ] Sell gift cards")
    world.tell("/ecos split", where=plan)

    assert "/ecos track" not in world.tell("/ecos approve", where=plan)
    world.tell("/ecos undo split", where=plan)
    said = "\n".join(world.said(plan))
    assert world.id(plan) in list_masters_in_order(world.state)
    assert "issues/36)) that nobody has touched. A reply in" in said


def test_a_line_that_says_in_which_repository_is_proposed_there() -> None:
    world = proposed()
    lines = "- [ ] Draw a chart in gerivdb/FLUENCE\n- [ ] Sort the helpers in src/util"
    plan = world.open("anna", "WAZAA", "Shop", lines)

    world.tell("/ecos split", where=plan)

    said = "\n".join(world.said(plan))
    assert (said.count("repository: FLUENCE"), said.count("repository: WAZAA")) == (1, 1)
