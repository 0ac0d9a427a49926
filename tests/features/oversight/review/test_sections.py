"""Each kind of section reaches the terminal, the comment and the page, with all that its rows have."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language, RepoName, Visibility
from bot.cli.plans.sections import format_section
from bot.features.oversight.review import sections
from bot.features.oversight.review.data import NamedItem
from bot.features.oversight.review.plan_comment.rendering import KINDS_IN_MERGE_LIST, MAX_REVIEW_CHARS
from bot.features.oversight.review.section_rows import Quote, Row, Subject
from bot.features.oversight.review.sections import SectionKind
from bot.findings.detail import FindingDetail
from bot.findings.kinds import FindingKind
from bot.findings.wording import WordedFinding
from bot.lab.sandbox import acts
from tests.dashboard.night_harness import WEAKENED, NightHarness, Work
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import WEB
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY
from tests.findings.surfaces import Surface, normalize, read_html, read_markdown, read_terminal, tell
from tests.replica.harness import build_test_policy

OWN_WORDS = ("label", "words")
EVIDENCE = ("reason", "remark", "name", "person", "model")
MARKUP = "<img src=x> @rita [a](https://example.org) \x1b[2J"


def build_row(kind, verdict, suffix=""):
    """Build a row about the work of ``verdict``, in which each text says what it is."""
    return Row(
        label=f"label of {kind}.",
        subjects=(Subject(verdict.item, verdict.pull_request),),
        has_titles=True,
        words=f"words of {kind}.{suffix}",
        reasons=(WordedFinding(FindingKind.EXITED_WITH_ERROR, None, f"reason of {kind}."),),
        details=(FindingDetail(f"remark of {kind}.", (f"name of {kind}.",)),),
        quotes=(Quote(f"person of {kind}.{suffix}"), Quote(f"model of {kind}.{suffix}", is_by_model=True)),
    )


def fill_each_section(monkeypatch, list_rows=lambda kind, verdict: [build_row(kind, verdict)]):
    def build_sections(layout):
        return [
            layout._build_section(kind, list_rows(kind, row)) for row in layout._review.verdicts for kind in SectionKind
        ]

    monkeypatch.setattr(sections._Layout, "build_sections", build_sections)


def play(work, **policy):
    night = NightHarness([work], replace(MERGE_ENABLED_POLICY, **policy))
    night.comment_and_settle("anna", night.plan, "/ecos track")
    night.do_next_issue()
    night.end_checks()
    return night


def list_shown_kinds(text, language, parts=(*OWN_WORDS, *EVIDENCE)):
    titles = {kind: normalize(sections.TEXTS[language].section_title(kind=kind.value)) for kind in SectionKind}
    return {
        kind for kind in SectionKind if titles[kind] in text and all(f"{part} of {kind}." in text for part in parts)
    }


@pytest.mark.slow
@pytest.mark.parametrize("language", Language)
def test_each_kind_of_section_reaches_each_view(language, monkeypatch):
    fill_each_section(monkeypatch)
    night = play(Work("Count the carp"), language=language)

    # `tests/findings/test_surfaces.py` follows what a view has in another place.
    in_comment = {*SectionKind} - {*KINDS_IN_MERGE_LIST}
    with_details = {*SectionKind} - {SectionKind.NOTHING_FOUND}
    assert list_shown_kinds(read_markdown(night.list_roll_up_texts(night.plan)[-1]), language) == in_comment
    assert list_shown_kinds(read_markdown(tell(night, "/ecos plan")), language) == in_comment
    assert list_shown_kinds(read_html(Visitor(night, "anna").html(night.path)), language) == with_details
    terminal = read_terminal(night)
    assert list_shown_kinds(terminal[Surface.WHOLE_PLAN], Language.ENGLISH) == with_details
    assert list_shown_kinds(terminal[Surface.PLAN_SUMMARY], Language.ENGLISH) == with_details - {SectionKind.MISSING}


@pytest.mark.slow
def test_foreign_text_in_a_section_stays_text_in_each_view(monkeypatch):
    fill_each_section(monkeypatch, lambda kind, verdict: [build_row(kind, verdict, MARKUP)])
    night = play(Work("Count the carp"))

    comment = tell(night, "/ecos plan")
    page = Visitor(night, "anna").html(night.path)
    printed = read_terminal(night)[Surface.WHOLE_PLAN]

    assert all("img src" in text for text in (comment, page, printed))
    assert [live for live in (" <img", ".<img", "@rita", "[a](") if live in comment] == []
    assert "<img src=x" not in page
    assert "\x1b" not in printed


def test_no_section_gives_its_evidence_to_a_thread_whose_readers_may_not_read_the_code(monkeypatch):
    fill_each_section(monkeypatch)
    night = play(Work("Chart", WEB), trust=build_test_policy(trust=[["gerivdb/WAZAA", f"gerivdb/{WEB}"]]).trust)
    night.act(acts.ChangeVisibility("anna", RepoName("gerivdb", WEB), Visibility.PRIVATE))
    night.settle()

    thread = read_markdown(night.list_roll_up_texts(night.plan)[-1] + tell(night, "/ecos plan"))

    assert list_shown_kinds(thread, Language.ENGLISH, OWN_WORDS) == {*SectionKind} - {*KINDS_IN_MERGE_LIST}
    assert [(part, kind) for kind in SectionKind for part in EVIDENCE if f"{part} of {kind}." in thread] == []


@pytest.mark.slow
def test_full_sections_together_fit_into_a_comment(monkeypatch):
    def list_rows(kind, verdict):
        subjects = (Subject(verdict.item),) * 2
        return [Row(subjects=subjects, words=f"{position} {'long ' * 40}") for position in range(50)]

    fill_each_section(monkeypatch, list_rows)

    reply = tell(play(Work("Count the carp")), "/ecos plan")

    assert len(reply) < MAX_REVIEW_CHARS + 3_000
    assert "**Dropped issues**\n\n- … and 50 more" in reply


@pytest.mark.slow
def test_doubts_about_dropped_work_stand_below_the_dropped_issue_in_each_view():
    night = play(Work("Chart", check=WEAKENED))
    night.act_and_settle(acts.CloseIssue, "anna", night.issue, False)

    page = read_html(Visitor(night, "anna").html(night.path))
    terminal = read_terminal(night)

    for text in (page, tell(night, "/ecos plan"), terminal[Surface.WHOLE_PLAN], terminal[Surface.PLAN_SUMMARY]):
        assert "Worth a look" not in text
        assert "test_vat" in text.partition("Dropped issues")[2]


def test_terminal_names_an_issue_once_with_each_of_its_pull_requests():
    issue, *pulls = (NamedItem(f"web#{number}", "acme/web", number, "Knob", "open", "") for number in (1, 2, 3))
    row = Row(subjects=tuple(Subject(issue, pull) for pull in pulls), has_titles=True)
    section = sections.Section(
        kind=SectionKind.NOT_CHECKED, tone=sections.Tone.UNKNOWN, title="Not checked", caption="", note="", rows=(row,)
    )

    assert [*format_section(section)][1:] == ["  web#1 Knob, in web#2, web#3"]
