"""The one list of what the work on an issue is held against."""

import pytest

from bot.basics.vocabulary import Language
from bot.features.agents.split_drafts.texts import TEXTS
from bot.text.criteria import is_shared_criterion, list_criteria
from bot.text.escape import format_code_block


@pytest.mark.parametrize(
    ("body", "criteria"),
    [
        ("", ["Totals"]),
        ("Steps to reproduce:\n\n1. Pay\n\n## Tasks\n- [ ] Round", ["Totals", "Round"]),
        ("## Acceptance criteria\n- [x] `a` is\n  even\n- ~~Old~~\n- B <!-- c -->", ["`a` is even", "B"]),
        ("## Done when\n\nIt rounds\nto even.\n\nPart of #1.", ["It rounds to even."]),
        ("## Criteria\n\n| given | then |\n|-|-|\n| 1.5 | 2 |", ["1.5 · 2"]),
        ("## Out of scope\n- [ ] Taxes", ["Totals"]),
    ],
)
def test_criteria_are_those_of_the_issue_or_else_what_it_asks(body, criteria):
    assert list(list_criteria("Totals", body)) == criteria


@pytest.mark.parametrize("language", Language)
def test_issue_for_a_line_has_its_tasks_and_the_shared_criteria_of_its_plan(language):
    say = TEXTS[language]
    blocks = (
        *(say.line_body(words="Import", above=""), "- From files"),
        *(say.shared_context(), "- Background"),
        *(say.shared_criteria(), "- XML works"),
        *(say.attached_lines(), "- Document it"),
    )
    *own, shared = list_criteria("Import", "\n\n".join(blocks))
    assert own == ["Import", "From files", "Document it"]
    assert is_shared_criterion(shared)
    assert shared.endswith(": XML works")


@pytest.mark.parametrize("language", Language)
def test_issue_for_a_story_has_the_criteria_of_its_copied_passage(language):
    passage = "# Shop\n\n## Story 1\n\n**Acceptance criteria:**\n- Rounds\n\n## Definition of done\n- [ ] Fast"
    body = f"Do it.\n\n{TEXTS[language].from_plan()}\n\n{format_code_block(passage, 'markdown')}"
    own, shared = list_criteria("Story 1", body)
    assert own == "Rounds"
    assert is_shared_criterion(shared)


def test_title_that_is_cut_from_a_task_is_no_second_criterion():
    assert list_criteria("Add a flag to…", "- [ ] Add a flag to the parser") == ("Add a flag to the parser",)


def test_criterion_of_a_typed_sentence_is_the_whole_sentence_and_not_its_title():
    sentence = "Keep a harvest diary, so that gardeners see their season"
    assert list_criteria("Keep a harvest diary", f"{sentence}.") == (sentence,)
