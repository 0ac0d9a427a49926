"""A proposal names passages of the plan, filing copies them, and ecos lists those that no issue has."""

from copy import replace

import pytest

from bot.basics.vocabulary import Visibility
from bot.crews.port import Finished
from bot.crews.split_draft import MAX_PROPOSED_ISSUES, Passage, SplitDraft
from bot.features.agents.split_drafts.comment import parse_split_draft
from bot.features.agents.split_drafts.passages.filed import follow_lines
from bot.features.agents.split_drafts.passages.tables import PlanVersion
from bot.features.agents.split_drafts.passages.whole_plan import build_whole_plan
from bot.features.agents.split_drafts.wording import read_rendered_markdown
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.github.own.seal import append_seal
from bot.lab.sandbox import acts
from bot.record.draft import DraftAuthorKind
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.hidden_text import mark_block_quotes_in_place
from bot.work.reasons import WorkStatus
from bot.work.status import build_work_for_readers
from tests.features.agents.split.split_harness import (
    FIRST,
    HERE,
    WAZAA,
    SplitHarness,
    long,
    start_with_crew_answer,
    start_with_split_proposal,
)
from tests.replica.harness import build_test_policy

PASSAGE = """## Measure

<task>Export the rate from meter/__init__.py</task>

```python
<!-- ecos -->
rate = count / seconds
```

Ask @paul. See FLUENCE#20. Closes DevTools#162.

- [ ] Count the calls"""
PLAN = f"We need to know how fast agents are.<!-- a\nsecret -->\n\n{PASSAGE}\n\n## Colours\n\nAll is blue."
MEASURE = replace(FIRST, repository="WAZAA", lines=(), passages=(Passage(1, 15),))
TASK_WITH_CODE = "- [ ] FLUENCE: Count the calls\n  ```\n  rate = count / seconds\n  ```\n"


def propose(*issues):
    answer = Finished((), DraftAuthorKind.CREW, proposal=SplitDraft(issues, ()))
    return start_with_crew_answer(answer, PLAN)


@pytest.mark.slow
@pytest.mark.parametrize("ending", ["", "\n\n```\nopen"], ids=["plain", "open fence"])
def test_filed_issue_has_its_passage_intact_and_nothing_in_it_is_live(ending):
    world = propose(replace(MEASURE, body=MEASURE.body + ending))
    left_out = world.proposal().body.partition("### Left out\n\n")[2].splitlines()
    assert [row for row in left_out if row.startswith("- ")] == ["- No issue has the text of lines 17-19: `Colours`"]

    world.tell("/ecos approve")

    (issue,) = world.filed()
    assert PASSAGE.replace("-- ecos", "--  ecos") in issue.body
    assert "secret" not in issue.body
    assert "paul" not in read_rendered_markdown(issue.body)[0]
    item = world.get_item_id(f"WAZAA#{issue.at.number}")
    assert item not in PLAN_ENTRIES.of(world.state)
    assert {link.target for link in world.state.list_links_in_effect(item)} == {world.get_item_id(HERE)}
    assert build_work_for_readers(world.state, None).get_status(item) is WorkStatus.READY
    assert world.counts()[1] == 0


@pytest.mark.slow
def test_passage_is_not_copied_where_readers_may_not_see_the_plan():
    world = SplitHarness(policy=build_test_policy(trust=[["gerivdb/WAZAA", "gerivdb/FLUENCE"]]))
    world.act(acts.ChangeVisibility("anna", WAZAA, Visibility.PRIVATE))
    world.edit_body("anna", HERE, TASK_WITH_CODE)

    assert "not copied into N1" in world.tell("/ecos split")
    world.tell("/ecos approve")

    assert ["seconds" in issue.body for issue in world.filed()] == [False]


def test_passage_of_an_outsiders_plan_is_not_copied():
    world = SplitHarness()
    plan = world.create_issue("rita", "WAZAA", "Speed", TASK_WITH_CODE)

    assert "no maintainer wrote or approved" in world.tell("/ecos split", where=plan)
    world.tell("/ecos approve", where=plan)

    assert ["seconds" in issue.body for issue in world.filed()] == [False]


@long
def test_second_split_unticks_an_issue_for_filed_passages_until_they_are_undone():
    world = propose(MEASURE)
    world.change(("N1 `Measure load`", "N1 `Add a meter`"))
    world.tell("/ecos approve")

    assert "was filed for the same lines" in world.tell("/ecos split")
    assert not parse_split_draft(world.proposal().body).issues

    world.tell("/ecos reject")
    assert "is closed as not planned" in world.tell("/ecos undo split")
    assert "- [x] N1" in world.tell("/ecos split")


def test_lines_are_followed_when_they_move_or_are_reworded():
    old = ["# A", "store all the cards", "# B", "show it", "gone"]
    new = ["show it", "", "# A", "store all the gift cards", "# B", "other"]

    assert dict(follow_lines(old, new)) == {1: 3, 2: 4, 3: 5, 4: 1}


@long
@pytest.mark.parametrize("value", ["90-99", "9-3", "0", "all"])
def test_approval_refuses_a_passage_that_the_plan_lacks(value):
    world = propose(MEASURE)
    world.change(("passages: 1-15", f"passages: {value}"))

    assert "nothing was filed" in world.tell("/ecos approve")


@long
def test_passage_that_ends_inside_code_gets_all_of_it():
    world = propose(replace(MEASURE, passages=(Passage(4, 9),)))

    assert "passages: 4-11" in world.proposal().body


def propose_many(count):
    body = "- Ask `the @team and <them>` first.\n" * 50
    issues = (
        replace(MEASURE, key=f"N{number}", title=f"Port module {number}", body=body) for number in range(1, count + 1)
    )
    return propose(*issues)


@long
def test_fifty_long_issues_fit_into_one_comment_and_are_filed_by_one_approval():
    world = propose_many(MAX_PROPOSED_ISSUES)
    assert "shortened the bodies of N1, N2" in world.proposal().body

    world.tell("/ecos approve")

    assert ["rate = count" in issue.body for issue in world.filed()] == [True] * 50


@pytest.mark.slow
def test_split_beyond_the_limit_is_refused_and_proposes_nothing():
    world = propose_many(MAX_PROPOSED_ISSUES + 1)

    assert "needs 51 issues, but a draft has at most 50" in world.list_reply_texts(HERE)[-1]
    assert not any("N1" in reply for reply in world.list_reply_texts(HERE))


def test_note_of_a_text_written_with_a_users_token_is_no_part_of_the_plan():
    description = append_seal("Add a meter.", "Written by ecos.", b"key", 1, "/issues")

    assert build_whole_plan(PlanVersion("id"), {"id": description}.get, is_users_own=True).text == "Add a meter."


@long
def test_task_whose_words_a_proposal_may_not_show_is_filed_with_them():
    words = "Call `handlers[]()` for each rate."
    world = start_with_split_proposal(f"## Task 1: Count\n\n{words}\n\n## Task 2: Show\n\nDraw it.")

    world.tell("/ecos approve")

    assert [words in issue.body for issue in world.filed()] == [True, False]


@pytest.mark.slow
def test_ticked_tasks_with_their_details_are_one_remark():
    plan = "- [ ] Paint\n- [x] Sand\n  With fine paper.\n\n- [x] Wash\n  With soap.\n"
    text = start_with_split_proposal(plan).proposal().body
    assert "ticked is left out (lines 2-6)" in text
    assert "### Left out" not in text


def test_comparison_that_looks_like_a_quote_keeps_its_sign():
    marked = mark_block_quotes_in_place("- >= 75: green\n\n> Said")
    assert marked == "- > [untrusted quote] >= 75: green\n\n> [untrusted quote] Said"


@pytest.mark.slow
def test_one_issue_for_a_plan_of_two_repositories_names_the_one_that_gets_nothing():
    plan = "## Context\n\nPlants dry out. Compute the date in WAZAA, and show it in FLUENCE.\n"
    assert "Nothing is proposed for FLUENCE" in start_with_split_proposal(plan).proposal().body


@pytest.mark.slow
def test_repository_whose_issue_the_plan_lists_is_not_said_to_get_nothing():
    plan = "- [ ] FLUENCE#20\n- [ ] Compute the date\n"
    world = start_with_split_proposal(plan)

    (draft,) = OPEN_DRAFTS.of(world.state).values()
    assert "Nothing is proposed" not in world.proposal().body
    assert {cited.item.repo for cited in draft.cites} == {draft.item.repo}
