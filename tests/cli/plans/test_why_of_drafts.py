"""``ecos why`` of a draft: one story, in order, of what stands in the log under many keys."""

import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from bot.cli.main import main
from bot.features.drafts.facts import DraftAsked
from bot.log.reader import LedgerReader
from bot.record import codec
from bot.record.payload import Decided
from tests.cli.played import Played

pytestmark = pytest.mark.long

Told = Callable[..., str]


@pytest.fixture
def why(drafted: Played, capfd: pytest.CaptureFixture[str]) -> Told:
    def run(*arguments: str) -> str:
        capfd.readouterr()
        assert main(("why", *arguments), {"ECOS_DATA_DIR": str(drafted.folder)}) == 0
        return capfd.readouterr().out

    return run


def decisions(drafted: Played) -> Iterator[Decided]:
    with LedgerReader(drafted.folder / "ledger.sqlite") as history:
        for committed in history.read():
            payload = codec.decode(committed.entry)
            if isinstance(payload, Decided):
                yield payload


def drafts(drafted: Played) -> list[DraftAsked]:
    return [f for one in decisions(drafted) for f in one.facts if isinstance(f, DraftAsked)]


def in_order(told: str, *parts: str) -> bool:
    return re.search(".*".join(map(re.escape, parts)), told, re.DOTALL) is not None


def test_a_draft_is_told_from_its_command_to_what_took_its_place(
    drafted: Played, why: Told
) -> None:
    _, kept, anew = drafts(drafted)
    told = why(kept.draft)

    assert in_order(
        told,
        "anna (admin rights) has link-theory of docs#8 drafted, to be kept up to date",
        "its facts were frozen\n    2 of the plan and 1 of work",
        f"drafted {kept.draft}, resting on 2 items",
        f"anna (admin rights) approved draft {kept.draft}\n    in thumb:",
        f"draft {kept.draft}: the section stands in the body; GitHub answered 200",
        f"anew: {anew.draft}",
        "because what the section rests on had changed",
    )
    assert "stands by the word of anna (admin rights), for whom it is kept up to date" in why(
        anew.draft
    )


def test_each_step_tells_what_it_took(drafted: Played, why: Told) -> None:
    told = why(drafts(drafted)[0].draft)

    if "matching answered" in told:  # where CrewAI is set up
        assert in_order(told, "matching answered", "calls of the model: 1, ")
    assert in_order(told, "tom (triage rights)", "is rejected, by anna (admin rights)")


def test_an_item_tells_of_all_its_drafts(drafted: Played, why: Told) -> None:
    first, second, third = (one.draft for one in drafts(drafted))
    told = why("docs#8")

    assert in_order(
        told,
        "Its drafts and its section",
        f"draft {first} is rejected",
        f"approved draft {second}",
        f"draft {third} stands by the word of anna",
        f"draft {third}: the section stands in the body",
        "What concerned it",
    )
    assert "frozen" not in told.partition("What concerned it")[0], "steps are for `ecos why DRAFT`"
    assert first not in why("docs#3").partition("What concerned it")[0], (
        "it was only asked for there"
    )


def test_its_entries_are_those_of_the_log(drafted: Played, why: Told) -> None:
    first = drafts(drafted)[0].draft
    entries = json.loads(why(first, "--json"))

    assert [one["index"] for one in entries] == sorted({one["index"] for one in entries})
    ended = entries[-1]["payload"]["facts"]
    assert [one["kind"] for one in ended] == ["draft-ended"]


def test_what_an_earlier_version_left_out_is_counted(
    drafted: Played, tmp_path: Path, capfd: pytest.CaptureFixture[str]
) -> None:
    copy = drafted.copy(tmp_path)
    draft = drafts(copy)[0].draft
    change = "CAST(replace(CAST(payload AS TEXT), '\"dropped\":0', '\"dropped\":1') AS BLOB)"
    copy.sql(f"UPDATE entries SET payload = {change} WHERE key = ?", f"crew:{draft}:report")
    capfd.readouterr()

    assert main(("why", draft), {"ECOS_DATA_DIR": str(copy.folder)}) == 0
    assert "1 sentences dropped" in capfd.readouterr().out
