"""Takes each kind of finding through each surface that should show it, in both languages.

The surfaces of a kind follow from its weight and from what it is about, so a new kind needs only its case.
"""

import re

import pytest

from bot.basics.vocabulary import Language
from bot.features.oversight.review import sections
from bot.features.oversight.review.sections import SectionKind
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind, Verdict, Weight
from bot.findings.wording import TEXTS, word_finding
from tests.findings.cases import CASES, start_night
from tests.findings.harness import Night
from tests.findings.surfaces import (
    WORDED_BY_EVIDENCE,
    Surface,
    delete_own_comments,
    fetch_findings,
    has_review_in_comment,
    normalize,
    read_brief_and_home,
    read_markdown,
    read_surfaces,
    say_what_happened,
    tell,
    tell_merge,
)

OF_COMMITS = {Surface.DESCRIPTION, Surface.CHECK}
WHOLE_REVIEWS = {Surface.WHOLE_PLAN, Surface.REVIEW_JSON, Surface.REVIEW_PAGE}
THREAD_REVIEWS = {Surface.PLAN_COMMENT, Surface.PLAN_REPLY}
SHORT_REVIEWS = {Surface.PLAN_SUMMARY, *THREAD_REVIEWS}
MERGE_LISTS = {Surface.MERGE_LIST, Surface.MERGE_JSON, Surface.MERGE_PAGE, Surface.MERGE_REPLY}

# The exceptions
OMITTED_ON = {
    # Only the listing of a merge asks GitHub for commands that ecos has not read.
    FindingKind.UNREAD_COMMAND: {Surface.WHOLE_PLAN, Surface.REVIEW_JSON, *SHORT_REVIEWS},
    # A job of a runner renews the description, and this night has no such runner.
    FindingKind.NEW_FAILURES: {Surface.DESCRIPTION},
    # The terminal lists it among the plan's issues, with what it waits for.
    FindingKind.MISSING: {Surface.PLAN_SUMMARY, Surface.WHOLE_PLAN},
}
SECTIONS_OF_PAGE = {
    FindingKind.MISSING: SectionKind.MISSING,
    FindingKind.NO_CHANGE: SectionKind.UNCONFIRMED,
    FindingKind.UNANSWERED: SectionKind.UNANSWERED,
}
"""The review's page lists these under a title of their own, in place of the sentence."""
AWAITED_BY_MERGE = {FindingKind.RERUN_LATER, FindingKind.RERUN_DUE}
"""Nobody merges despite these, so they need no second comment."""
STOPPING_MERGE = {FindingKind.REPAIR_RUNS, FindingKind.CHANGES_REQUESTED, FindingKind.PLAN_FEEDBACK_WITH_PLANNER}
"""A pending repair stops the merge, whatever its requester has read."""

MARKUP = re.compile(r"\\[^\w\s]|\\_|<!--|\]\(|&#?\w+;|\*\*")
COUNT_OF_DOUBTS = {Language.ENGLISH: "1 issue worth a look", Language.FRENCH: "1 issue à regarder"}


def list_due_surfaces(finding, *, is_ready_for_review):
    weight = finding.kind.weight
    due = {*WHOLE_REVIEWS}
    if finding.issue:
        due |= OF_COMMITS
    if weight.is_warning or weight.verdict is not Verdict.NOTHING_FOUND:
        due |= SHORT_REVIEWS
    if weight.is_warning:
        due |= MERGE_LISTS
    if weight is Weight.UNFINISHED and not is_ready_for_review:
        due.remove(Surface.PLAN_COMMENT)
    return due - OMITTED_ON.get(finding.kind, set())


def list_evidence(finding, surface):
    """List the names and quotations that ``surface`` should give with ``finding``."""
    if surface in THREAD_REVIEWS and finding.kind.weight is Weight.UNFINISHED:
        return []  # Its link leads to what was said.
    details = word_finding(finding, Language.ENGLISH).details
    return [normalize(text) for remark in details for text in (*remark.names, remark.quote) if text]


def test_each_kind_has_a_case():
    assert [kind for kind in FindingKind if kind not in CASES] == []


def test_each_kind_has_a_sentence_of_its_own_in_each_language():
    kinds = [kind for kind in FindingKind if kind not in WORDED_BY_EVIDENCE]
    sentences = [word_finding(Finding(kind), language).words for kind in kinds for language in Language]
    unworded = [
        (kind, language)
        for kind in kinds
        for language in Language
        if not (words := word_finding(Finding(kind), language).words) or sentences.count(words) > 1
    ]
    assert unworded == []


@pytest.mark.parametrize("language", Language)
def test_kind_without_its_own_limitation_does_not_get_that_of_unchecked_earlier_tests(language):
    say = TEXTS[language].test_limitation
    assert say(kind="a-new-kind") not in ("", say(kind=FindingKind.EARLIER_TESTS_UNKNOWN.value))


@pytest.mark.slow
@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("kind", FindingKind)
def test_finding_is_on_each_surface_that_should_show_it(kind, language):
    night = start_night(kind, language)
    findings = fetch_findings(night)
    finding = next(finding for finding in findings if finding.kind is kind)
    is_warning = kind.weight.is_warning
    needs_reading = is_warning and kind not in AWAITED_BY_MERGE | STOPPING_MERGE
    assert [row.kind for row in findings if row.kind.weight.is_warning] == [kind] * is_warning
    due = list_due_surfaces(finding, is_ready_for_review=has_review_in_comment(night))

    is_counted = finding.issue is not None and kind.weight is Weight.DOUBT
    assert [COUNT_OF_DOUBTS[language] in text for text in read_brief_and_home(night)] == [is_counted] * 2

    shown = read_surfaces(night)
    if is_warning or language is Language.ENGLISH:
        shown[Surface.MERGE_REPLY], is_accepted = tell_merge(night)
        assert is_accepted == (Surface.PLAN_COMMENT in due or not needs_reading)
    assert language is not Language.ENGLISH or {*shown} == {*Surface}
    sentence = say_what_happened(finding, night, language)
    for surface, text in shown.items():
        if surface in due:
            section = SECTIONS_OF_PAGE.get(kind) if surface is Surface.REVIEW_PAGE else None
            words = sections.TEXTS[language].section_title(kind=section.value) if section else sentence
            assert words in text, surface
            assert all(evidence in text for evidence in list_evidence(finding, surface)), surface
        elif surface in MERGE_LISTS or surface in OMITTED_ON.get(kind, ()):
            assert sentence not in text, surface
        # In a review, what is unfinished may also be somebody's turn.
        if surface in MERGE_LISTS or (surface in SHORT_REVIEWS and kind.weight is not Weight.UNFINISHED):
            assert text.count(sentence) <= 1, surface
        assert not MARKUP.search(text), surface

    if needs_reading and is_accepted and language is Language.ENGLISH:
        delete_own_comments(night)
        _, is_accepted = tell_merge(night)
        assert not is_accepted


@pytest.mark.parametrize(
    "kind",
    [FindingKind.FEWER_TESTS, FindingKind.REVIEWER_OBJECTS, FindingKind.PLAN_REVIEWER_OBJECTS, FindingKind.QUESTION],
)
def test_doubt_is_merged_only_after_a_second_comment(kind):
    night = Night()
    CASES[kind](night)
    (finding,) = (finding for finding in fetch_findings(night) if finding.kind.weight.is_warning)

    reply = read_markdown(tell(night, "/ecos merge"))
    night.settle()

    evidence = list_evidence(finding, Surface.MERGE_REPLY)
    assert finding.kind is kind
    assert evidence
    assert all(words in reply for words in (say_what_happened(finding, night, Language.ENGLISH), *evidence))
    assert night.is_open(night.pull)

    tell(night, "/ecos merge")
    night.settle()
    assert not night.is_open(night.pull)
