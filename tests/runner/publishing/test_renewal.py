"""After a repair, a description says what the work is now, and keeps what people have written."""

import pytest
from msgspec.structs import replace

from bot.findings.judged_commit import JudgedCommit
from bot.record.proof import CommitProof, ModelReview, ReviewObjection
from bot.runner.publishing.description import (
    Report,
    add_issue_section,
    render_pull_description,
    render_shared_pull_footer,
    renew_description,
)
from bot.runner_api.runs import AttemptSpec, SharedBranchTarget
from bot.text.markdown.reader import MAX_SOURCE_CHARS

JOB = AttemptSpec(item="acme/api#1", repository="acme/api", number=1, title="Totals", url="", language="en", attempt=1)
OBJECTING = CommitProof(review=ModelReview("judge", findings=(ReviewObjection("No cake."),), had_round=True))
FIRST = Report(profile="a", summary="DECISION: Leeks.\n\nOnly soup.", commit="a" * 40, proof=OBJECTING, tests=["old"])
FIXED = Report(
    profile="a",
    summary="DECISION: Plums.\n\nSoup and cake.",
    commit="b" * 40,
    proof=CommitProof(review=ModelReview("judge")),
    tests=["new"],
)
REPAIR = replace(JOB, repair_number=1, judged_commits=(JudgedCommit(1, FIRST.commit, OBJECTING),))
DESCRIPTION = render_pull_description(JOB, FIRST)


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_repair_replaces_the_summary_the_decisions_the_tests_and_the_objections(line_end):
    renewed = renew_description(REPAIR, FIXED, DESCRIPTION.replace("\n", line_end))

    outdated = ("Only soup", "Leeks", "No cake", "Unfixed", "`old`", "opinion of commit aaaaaaa")
    assert [words for words in outdated if words in DESCRIPTION and words not in renewed] == [*outdated]
    assert all(words in renewed for words in ("> Soup and cake.", "`new`", "> - Plums.", "Closes #1"))
    assert renew_description(REPAIR, FIXED, renewed) == renewed


def test_mere_merge_of_the_base_keeps_the_summary_and_the_review():
    renewed = renew_description(REPAIR, Report(profile="a", commit="b" * 40, tests=["old"]), DESCRIPTION)

    assert "> Only soup." in renewed
    assert "> - Leeks." in renewed
    assert "opinion of commit aaaaaaa" in renewed
    assert renewed.count("No cake.") == 1


def test_description_has_an_objection_once():
    assert DESCRIPTION.count("No cake.") == DESCRIPTION.count("Unfixed") == 1


def test_decisions_go_with_a_repair_that_has_none_and_return_with_the_next():
    without = renew_description(REPAIR, Report(profile="a", summary="Cake.", commit="b" * 40), DESCRIPTION)

    assert "Decisions to review" not in without
    assert renew_description(REPAIR, FIXED, without) == renew_description(REPAIR, FIXED, DESCRIPTION)


def test_what_a_person_wrote_around_and_inside_a_part_outlasts_two_repairs():
    edited = f"Ask Bo first.\n\n{DESCRIPTION.replace('Only soup.', 'Only soup. Ann has tasted it.')}\n\nShip on Monday."
    last = Report(profile="a", summary="Soup, cake and tea.", commit="c" * 40)

    renewed = renew_description(REPAIR, last, renew_description(REPAIR, FIXED, edited))

    current, _, kept = renewed.partition("From before commit bbbbbbb, and kept since a person has edited it")
    assert current.startswith("Ask Bo first.")
    assert "Soup, cake and tea." in current
    assert "Soup and cake." not in renewed
    assert "Ann has tasted it." in kept
    assert kept.endswith("Ship on Monday.")


def test_description_that_a_person_has_replaced_stays():
    assert renew_description(REPAIR, FIXED, "My own words.\n\nCloses #1") == "My own words.\n\nCloses #1"


def test_repair_in_a_joint_pull_request_renews_only_the_section_of_its_issue():
    joint = SharedBranchTarget(branch="ecos/9", title="Menu")
    description = render_shared_pull_footer(JOB, "")
    for number in (2, 1):
        description = add_issue_section(description, replace(JOB, number=number, joint=joint), FIRST, "")

    other, _, own = renew_description(replace(REPAIR, joint=joint), FIXED, description).partition("Closes #2")

    assert other == description.partition("Closes #2")[0]
    assert "Soup and cake." in own
    assert "No cake." not in own


def test_long_summary_is_cut_to_the_room_that_a_description_has():
    crowded = f"{DESCRIPTION}\n\n".ljust(MAX_SOURCE_CHARS - 1_000, "x")
    wordy = Report(profile="a", summary="Cake. " * 1_000, commit="b" * 40)

    renewed = renew_description(REPAIR, wordy, crowded)

    assert "Cake. Cake." in renewed
    assert len(renewed) <= MAX_SOURCE_CHARS
