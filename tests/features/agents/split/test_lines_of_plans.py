"""How a split turns a plan's lines into issues, and how it interacts with the other kinds of draft."""

import pytest

from bot.crews.split_draft import MAX_PROPOSED_TITLE_LENGTH
from bot.features.agents.split_drafts import comment
from bot.state.repo_settings import list_sorted_masters
from tests.features.agents.split.split_harness import HERE, start_with_split_proposal
from tests.features.plans.plan_lines.lines_harness import Plan
from tests.features.upkeep.polling.harness import PollingHarness

pytestmark = pytest.mark.slow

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


@pytest.mark.long
def test_split_keeps_nested_tasks_together_and_prefixes_duplicate_titles_with_their_parent() -> None:
    world = start_with_split_proposal(NESTED)
    issues = {issue.title: issue for issue in comment.parse_split_draft(world.list_reply_texts(HERE)[-1]).issues}

    assert {title: issue.needs for title, issue in issues.items()} == {
        "Gift cards": ("FLUENCE#20",),
        "Invoice export": ("N1", "FLUENCE#20"),
        "Web: Deploy": ("N2",),
        "Add a logo": ("N3",),
        "Server: Deploy": ("N4",),
    }
    assert "- Write tests" in issues["Gift cards"].body
    world.tell("/ecos approve")
    assert world.counts() == (6, 0)


@pytest.mark.long
def test_split_preserves_code_and_symbols_in_issue_titles() -> None:
    same = [
        "add `GET /v1/<id>` endpoint",
        "Upgrade to `@types/node` 22",
        'Serve /health if a < b, and say "ok" -> done',
        "`/ecos split` in the manual",
        "Return `Vec<T>`s",
        "Read the age of a cookie with `age`",
    ]
    changed = {
        "Pin @types/jest, ask @rita": "Pin `@types/jest`, ask rita",
        r"Escape \<b> in names": "Escape `<b>` in names",
    }
    lines = [*same, *changed]
    world = start_with_split_proposal("".join(f"- [ ] {line}\n" for line in (*lines, "Use `@a/b <c>` " * 15)))
    world.tell("/ecos approve")

    *titles, cut = (issue.title for issue in world.filed())
    assert titles == [changed.get(line, line) for line in lines]
    assert (cut.startswith("Use `@a/b <c>` Use"), len(cut) <= MAX_PROPOSED_TITLE_LENGTH) == (True, True)


@pytest.mark.long
@pytest.mark.parametrize("polls", [False, True])
def test_auto_ticked_checkboxes_do_not_make_a_split_proposal_stale(polls: bool) -> None:
    plan = Plan(PollingHarness() if polls else None)
    plan.write(f"{plan.text}- [ ] Translate the manual\r\n")
    plan.say("docs --tick")
    plan.say("split")
    plan.close(plan.first)
    plan.close(plan.second)
    assert plan.now.count("[x]") == 2

    assert "N1 is filed as" in plan.say("approve")


@pytest.mark.long
def test_plan_comparison_matches_issues_from_a_split_and_skips_out_of_scope_lines() -> None:
    world = start_with_split_proposal("- [ ] Alerts on slow agents\n\n## Out of scope\n- [ ] Mobile app\n")
    world.change(("N1 `Alerts on slow agents`", "N1 `Page somebody`"))
    world.tell("/ecos approve")

    text = world.tell("/ecos docs --link-theory")

    assert "**1 line of the plan names its issue and agrees with it:** 0 done, 1 still open." in text
    assert "Mobile app" not in text


@pytest.mark.long
def test_split_approval_makes_the_plan_a_master_issue_and_undo_lists_the_filed_issues() -> None:
    world = start_with_split_proposal()
    assert "/ecos track" not in world.tell("/ecos approve")
    plan = world.create_issue("anna", "WAZAA", "Shop", "- [ ] Sell gift cards")
    world.tell("/ecos split", where=plan)

    assert "/ecos track" not in world.tell("/ecos approve", where=plan)
    world.tell("/ecos undo split", where=plan)
    said = "\n".join(world.list_reply_texts(plan))
    assert world.get_item_id(plan) in list_sorted_masters(world.state)
    assert "issues/36)) that nobody has touched. A reply in" in said


@pytest.mark.long
def test_plan_line_naming_a_repository_is_proposed_in_that_repository() -> None:
    world = start_with_split_proposal()
    lines = "- [ ] Draw a chart in gerivdb/FLUENCE\n- [ ] Sort the helpers in src/util"
    plan = world.create_issue("anna", "WAZAA", "Shop", lines)

    world.tell("/ecos split", where=plan)

    said = "\n".join(world.list_reply_texts(plan))
    assert (said.count("repository: FLUENCE"), said.count("repository: WAZAA")) == (1, 1)


SENTENCES = """## Steps

1. Count the seed packets.
2. Document `pip install .`
3. Wait for more...
"""


def test_title_loses_its_full_stop_and_body_has_no_doubled_punctuation() -> None:
    world = start_with_split_proposal(SENTENCES)
    issues = comment.parse_split_draft(world.list_reply_texts(HERE)[-1]).issues

    assert [issue.title for issue in issues] == [
        "Count the seed packets",
        "Document `pip install .`",
        "Wait for more...",
    ]
    assert issues[0].body == ("Do this line of the plan, which stands under `Steps`: `Count the seed packets.`")


def test_issue_whose_title_has_the_full_stop_is_still_the_work_of_its_line() -> None:
    world = start_with_split_proposal(SENTENCES)
    world.change(("Count the seed packets", "Count the seed packets."))
    world.tell("/ecos approve")

    assert world.filed()[0].title == "Count the seed packets."
    assert world.counts() == (3, 0)
