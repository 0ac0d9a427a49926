"""The auditor detects unapproved sections and lost user text in the issue bodies of a story with drafts."""

import json
import re
import sqlite3
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest

from bot.lab.audit.auditor import gather
from bot.lab.audit.projection import Projection, differences, project
from bot.lab.demo.run import journal_of, ledger_of
from bot.lab.sandbox.stories.story import Expectation
from tests.cli.played import JournalLine, PlayedStory

BOT = "ecos[bot]"


@pytest.fixture
def played(drafted: PlayedStory, tmp_path: Path) -> PlayedStory:
    return drafted.copy(tmp_path)


def written(lines: list[JournalLine]) -> list[JournalLine]:
    """The edits of bodies by the App, oldest first."""
    edits = [line for line in lines if line.get("effect") and line["effect"]["kind"] == "issue-edited"]
    return [line for line in edits if line["effect"]["by"] == BOT]


def spoil(played: PlayedStory, change: Callable[[JournalLine], None], which: int) -> None:
    def changed(lines: list[JournalLine]) -> list[JournalLine]:
        change(written(lines)[which])
        return lines

    played.rewrite(changed)


def reworded(old: str, new: str) -> Callable[[JournalLine], None]:
    def change(line: JournalLine) -> None:
        said = line["effect"]["content"]
        assert old in said
        line["effect"]["content"] = said.replace(old, new)

    return change


def failing(played: PlayedStory) -> str:
    return "\n".join(played.audit().failures)


def expecting(kind: str, **fields: str) -> Expectation:
    return Expectation(kind, fields, 1)


def projected(played: PlayedStory) -> Projection:
    evidence = gather(journal_of(played.folder), ledger_of(played.folder), played.scene)
    return project(evidence, journal_of(played.folder))


def kinds(found: tuple[str, ...]) -> set[str]:
    return {difference.partition(": ")[2].partition(" ")[0] for difference in found}


@pytest.mark.long
def test_audit_passes_story_with_drafts_and_counts_drafts_per_engine(played: PlayedStory) -> None:
    found = played.audit()

    assert found.failures == ()
    assert (found.duplicates, found.lost) == (0, 0)
    assert found.drafts == sum(found.engines.values()) == 3
    assert found.engines.keys() <= {"crew", "template"}
    assert len(written(played.journal())) == 2, "the approved one, and as it is now"


@pytest.mark.long
def test_audit_detects_section_text_that_was_not_approved(played: PlayedStory) -> None:
    spoil(played, reworded("“Rivers”", "“Rivers” at all"), 0)

    assert played.audit().duplicates == 1
    assert "octo/docs#8 got a section that nobody had approved" in failing(played)


@pytest.mark.long
def test_audit_detects_section_written_before_its_approval(played: PlayedStory) -> None:
    spoil(played, lambda line: line.update(at=line["at"] - 60_000), 0)

    assert "octo/docs#8 got a section that nobody had approved" in failing(played)


@pytest.mark.long
def test_audit_detects_approved_section_written_to_another_issue(played: PlayedStory) -> None:
    spoil(played, lambda line: line["effect"].update(number=3), -1)

    assert "octo/docs#3 got a section that nobody had approved" in failing(played)


@pytest.mark.long
def test_audit_counts_user_text_removed_from_issue_body_as_lost(played: PlayedStory) -> None:
    spoil(played, reworded("- [ ] Rivers\n", ""), -1)

    assert played.audit().lost == 1
    assert "what a person last wrote in the body of octo/docs#8 does not stand there" in failing(played)


@pytest.mark.long
def test_audit_detects_section_logged_as_done_but_never_written(played: PlayedStory) -> None:
    played.rewrite(lambda lines: [line for line in lines if line is not written(lines)[-1]])

    assert "the section of octo/docs#8 has a receipt and was never written" in failing(played)


@pytest.mark.long
def test_audit_detects_draft_proposed_twice(played: PlayedStory) -> None:
    def twice(lines: list[JournalLine]) -> list[JournalLine]:
        first = next(line for line in lines if "ecos:section draft" in json.dumps(line))
        twin = json.loads(json.dumps(first))
        twin["effect"]["id"] += 1_000_000
        return [*lines, twin]

    played.rewrite(twice)

    assert re.search("draft [0-9a-f]{8} is proposed 2 times", failing(played))


@pytest.mark.long
def test_audit_detects_drafting_step_logged_twice(played: PlayedStory) -> None:
    """As if the second draft's brief had been the first one's."""
    with closing(sqlite3.connect(ledger_of(played.folder))) as db:
        rows = db.execute(
            "SELECT payload FROM entries WHERE kind = 'decided' AND key LIKE 'crew:%:brief' ORDER BY idx"
        ).fetchall()
    names = [re.findall(rb'"draft":"([0-9a-f]{8})"', payload)[0].decode() for (payload,) in rows]
    change = "CAST(replace(CAST(payload AS TEXT), ?, ?) AS BLOB)"
    played.sql(
        f"UPDATE entries SET payload = {change} WHERE kind = 'decided' AND key = ?",
        f'"draft":"{names[1]}"',
        f'"draft":"{names[0]}"',
        f"crew:{names[1]}:brief",
    )

    assert f"draft {names[0]} has its brief 2 times" in failing(played)


@pytest.mark.long
@pytest.mark.parametrize(
    ("wrong", "found"),
    [
        (expecting("section", on="docs#3"), "there stands none"),
        (expecting("section", on="docs#8", contains="attic"), "there stands '## Plan and"),
        (expecting("section", on="docs#8", lacks="Rivers"), "there stands '## Plan and"),
        (expecting("no-section", on="docs#8"), "there stood '## Plan and"),
        (expecting("no-section", on="docs#8", contains="1 still open"), "there stood '## Plan and"),
        (expecting("no-text", **{"in": "public"}, contains="No work identified"), "octo/docs#8 read"),
    ],
)
def test_audit_reports_actual_text_for_unmet_section_expectation(
    played: PlayedStory, wrong: Expectation, found: str
) -> None:
    assert found in "\n".join(played.audit(wrong).failures)


@pytest.mark.long
def test_no_text_expectation_also_searches_sections_in_issue_bodies(played: PlayedStory) -> None:
    """Where only a section says it: the proposals are taken out of the journal."""
    played.rewrite(lambda lines: [line for line in lines if "ecos:section draft" not in json.dumps(line)])

    told = played.audit(expecting("no-text", contains="No work identified")).failures
    assert any("octo/docs#8 read '## Plan and" in failure for failure in told)


@pytest.mark.long
def test_run_comparison_detects_changes_in_section_and_in_surrounding_body(
    drafted: PlayedStory, played: PlayedStory
) -> None:
    spoil(played, reworded("- [ ] Rivers\n", "- [ ] Lakes\n"), -1)
    assert kinds(differences(projected(drafted), projected(played))) == {"body"}

    spoil(played, reworded("Rivers", "Lakes"), -1)
    assert kinds(differences(projected(drafted), projected(played))) == {"body", "section"}


@pytest.mark.long
def test_run_comparison_ignores_draft_ids_but_detects_changed_proposal_text(
    drafted: PlayedStory, played: PlayedStory
) -> None:
    def renamed(lines: list[JournalLine]) -> list[JournalLine]:
        text = json.dumps(lines)
        for name in set(re.findall(r"/ecos approve ([0-9a-f]{8})", text)):
            text = text.replace(name, name[::-1])
        changed: list[JournalLine] = json.loads(text)
        return changed

    played.rewrite(renamed)
    assert differences(projected(drafted), projected(played)) == ()

    played.rewrite(lambda lines: json.loads(json.dumps(lines).replace("Rivers", "Lakes")))
    assert "comment" in kinds(differences(projected(drafted), projected(played)))
