"""Two runs of a story are compared by their final outcome: all of that outcome, and nothing else."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from bot.lab.audit.auditor import gather
from bot.lab.audit.projection import Projection, differences, project
from bot.lab.demo.run import journal_of, ledger_of
from tests.cli.played import JournalLine, PlayedStory, play_story_file


@pytest.fixture
def played(small: PlayedStory, tmp_path: Path) -> PlayedStory:
    return small.copy(tmp_path)


def projected(played: PlayedStory) -> Projection:
    evidence = gather(journal_of(played.folder), ledger_of(played.folder), played.scene)
    return project(evidence, journal_of(played.folder))


def kinds(differences: tuple[str, ...]) -> set[str]:
    """``only in the calm run: link …`` is about a link."""
    return {difference.partition(": ")[2].partition(" ")[0] for difference in differences}


def of_kind(lines: list[JournalLine], kind: str) -> Iterator[JournalLine]:
    return (line for line in lines if line.get("effect") and line["effect"]["kind"] == kind)


@pytest.mark.long
def test_two_runs_of_same_story_have_identical_outcome(small: PlayedStory, tmp_path: Path) -> None:
    again = play_story_file(tmp_path)

    assert differences(projected(small), projected(again)) == ()
    assert kinds(tuple(f"x: {entry}" for entry in projected(again))) == {
        *("link", "item", "label", "native", "comment", "body", "pinned", "reaction")
    }


@pytest.mark.parametrize(
    ("lost", "kind"),
    [
        ("label-added", "label"),
        ("blocker-added", "native"),
        ("comment-created", "comment"),
        ("comment-pinned", "pinned"),
        ("reaction-created", "reaction"),
    ],
)
def test_run_comparison_detects_missing_label_relation_comment_pin_or_reaction(
    small: PlayedStory, played: PlayedStory, lost: str, kind: str
) -> None:
    bots = {"comment-created": "ecos[bot]"}

    def cut(lines: list[JournalLine]) -> list[JournalLine]:
        wanted = bots.get(lost)
        of_it = (line for line in of_kind(lines, lost) if wanted in (None, line["effect"]["by"]))
        gone = next(line for line in of_it if kind != "label" or line["effect"]["number"] == 3)
        return [line for line in lines if line is not gone]

    played.rewrite(cut)

    assert kind in kinds(differences(projected(small), projected(played)))


@pytest.mark.parametrize(
    ("old", "new", "kind"),
    [
        ('"relation":"part-of"', '"relation":"uses"', "link"),
        ('"login":"rita","right":1', '"login":"rita","right":0', "link"),
        ('"state":"open"', '"state":"closed"', "item native"),
    ],
)
def test_run_comparison_detects_changed_link_or_item_state_in_ledger(
    small: PlayedStory, played: PlayedStory, old: str, new: str, kind: str
) -> None:
    change = "CAST(replace(CAST(payload AS TEXT), ?, ?) AS BLOB)"
    played.sql(f"UPDATE entries SET payload = {change} WHERE kind = 'decided'", old, new)

    found = differences(projected(small), projected(played))

    assert kinds(found) == {*kind.split()}
    assert any(difference.startswith("only under chaos: ") for difference in found)


def test_run_comparison_checks_comment_text_but_ignores_line_order_dates_and_run_ids(
    small: PlayedStory, played: PlayedStory
) -> None:
    def reworded(old: str, new: str) -> Callable[[list[JournalLine]], list[JournalLine]]:
        def change(lines: list[JournalLine]) -> list[JournalLine]:
            for line in of_kind(lines, "comment-created"):
                said = line["effect"]["content"]
                line["effect"]["content"] = said.replace(old, new)
            return lines

        return change

    def turned(lines: list[JournalLine]) -> list[JournalLine]:
        for kind in ("comment-created", "comment-edited"):
            for line in of_kind(lines, kind):
                said, marker, rest = line["effect"]["content"].rpartition("\n\n<!-- ecos:")
                upside_down = "\n".join(reversed(said.split("\n")))
                line["effect"]["content"] = upside_down + marker + rest
        return lines

    played.rewrite(turned)
    played.rewrite(reworded("2026-03-02", "2027-01-01"))
    assert differences(projected(small), projected(played)) == ()

    played.rewrite(reworded("These are", "/actions/runs/7 These are"))
    before = projected(played)
    played.rewrite(reworded("/runs/7", "/runs/88"))
    assert differences(before, projected(played)) == ()

    played.rewrite(reworded("more commands", "I do not understand"))
    assert kinds(differences(projected(small), projected(played))) == {"comment"}
