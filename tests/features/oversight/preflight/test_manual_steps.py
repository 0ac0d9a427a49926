"""An approval names each step for a person at which the agents' night would end."""

import pytest

from bot.basics.vocabulary import Language
from bot.features.agents.split_drafts.comment import WrittenIssue, render_checklist_row, render_issue_block
from bot.features.oversight.preflight.tools.manual_steps import map_steps_between


def write_proposal(*rows, language=Language.ENGLISH):
    """Each row is a key and its needs. ``!`` after the key marks a step for a person, and ``-`` an unticked row."""
    parts = []
    for row in rows:
        name, *needs = row.split()
        issue = WrittenIssue(name[:2], "Do it", "api", (), tuple(needs), (), "Body", is_manual="!" in name)
        parts += (render_checklist_row(issue, ticked="-" not in name), render_issue_block(issue, (), language))
    return "\n\n".join(parts)


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize(
    ("rows", "expected"),
    [
        (("N1", "N2! N1", "N3 N2", "N4 N3", "N5 N1"), {"N2": ["N3", "N4"]}),
        (("N1! api#7", "N2 N1"), {"N1": ["N2"]}),
        (("N1", "N2! N1", "N3! N2", "N4 N3"), {"N2": ["N4"]}),
        (("N1", "N2- N1", "N3! N2", "N4 N3"), {"N3": ["N4"]}),
        (("N1", "N2!- N1", "N3 N2"), {}),
        (("N1", "N2! N1", "N3- N2"), {}),
        (("N1", "N2 N1", "N3! N2"), {}),
        (("N1!", "N2! N1", "N3 N2"), {}),
    ],
    ids=["between", "after-an-item", "in-a-row", "inherited", "unticked", "nothing-waits", "last", "first"],
)
def test_only_a_step_between_work_for_agents_is_named(rows, expected, language):
    assert map_steps_between(write_proposal(*rows, language=language)) == expected


def test_existing_issue_that_would_wait_for_a_step_is_named():
    proposal = write_proposal("N1", "N2! N1") + "\n\n- [x] D1 web#4 waits for N2\n- [ ] D2 web#5 waits for N2"

    assert map_steps_between(proposal) == {"N2": ["web#4"]}
