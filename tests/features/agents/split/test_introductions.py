"""Which issues get the text with which a section of a plan begins."""

from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.passages.ranges import collect_line_numbers
from tests.features.agents.split.split_harness import start_with_split_proposal

PLAN = """A library.
## Epic 1: Loans
Readers take books home.
### Story 1.1: Lend
One form.
## Epic 2: Fines
Late readers pay.
### Story 2.1: Charge
By day.
### Story 2.2: Remind
By mail.
"""


def test_issue_gets_the_introduction_of_its_own_section_only():
    issues = comment.parse_split_draft(start_with_split_proposal(PLAN).proposal().body).issues
    assert [collect_line_numbers(issue.passages) for issue in issues] == [
        {1, 2, 3, 4, 5},
        {1, 6, 7, 8, 9},
        {1, 6, 7, 10, 11},
    ]
