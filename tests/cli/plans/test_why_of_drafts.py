"""``ecos why`` gathers a draft's log entries, which have many different keys, into one chronological history."""

import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from bot.cli.main import main
from bot.features.plans.drafts.facts import DraftAsked
from bot.log.reader import LedgerReader
from bot.record import codec
from bot.record.payload import Decided
from tests.cli.played import PlayedStory

Told = Callable[..., str]


@pytest.fixture
def why(drafted: PlayedStory, capfd: pytest.CaptureFixture[str]) -> Told:
    def run(*arguments: str) -> str:
        capfd.readouterr()
        assert main(("why", *arguments), {"ECOS_DATA_DIR": str(drafted.folder)}) == 0
        return capfd.readouterr().out

    return run


def decisions(drafted: PlayedStory) -> Iterator[Decided]:
    with LedgerReader(drafted.folder / "ledger.sqlite") as history:
        for committed in history.read():
            payload = codec.decode(committed.entry)
            if isinstance(payload, Decided):
                yield payload


def drafts(drafted: PlayedStory) -> list[DraftAsked]:
    return [f for decision in decisions(drafted) for f in decision.facts if isinstance(f, DraftAsked)]


def in_order(told: str, *parts: str) -> bool:
    return re.search(".*".join(map(re.escape, parts)), told, re.DOTALL) is not None


@pytest.mark.long
def test_why_command_traces_draft_from_request_to_its_replacement(drafted: PlayedStory, why: Told) -> None:
    _, kept, anew = drafts(drafted)
    told = why(kept.draft)

    assert in_order(
        told,
        "anna (admin access) asked for a draft (link-theory) for docs#8, to be kept up to date",
        "ecos read the plan and its work\n    3 about the plan and 2 about the work",
        "which work matches which part of the plan",
        f"drafted {kept.draft}, citing 2 items",
        f"anna (admin access) approved draft {kept.draft}\n    in thumb:",
        f"draft {kept.draft}: the section stands in the body; GitHub answered 200",
        f"anew: {anew.draft}",
        "because what the section rests on had changed",
    )
    assert "stands by the word of anna (admin access), for whom it is kept up to date" in why(anew.draft)


@pytest.mark.long
def test_why_command_shows_drafts_model_calls_requester_and_rejection(drafted: PlayedStory, why: Told) -> None:
    told = why(drafts(drafted)[0].draft)

    if "matching answered" in told:  # where CrewAI is set up
        assert in_order(told, "matching answered", "calls of the model: 1, ")
    assert in_order(told, "tom (triage access)", "is rejected, by anna (admin access)")


@pytest.mark.long
def test_why_command_lists_all_drafts_of_an_issue(drafted: PlayedStory, why: Told) -> None:
    first, second, third = (request.draft for request in drafts(drafted))
    told = why("docs#8")

    assert in_order(
        told,
        "Its drafts and its section",
        f"draft {first} is rejected",
        f"approved draft {second}",
        f"draft {third} stands by the word of anna",
        f"draft {third}: the section stands in the body",
        "History",
    )
    assert "read the plan and its work" not in told.partition("History")[0], "steps are for `ecos why DRAFT`"
    assert first not in why("docs#3").partition("History")[0], "it was only asked for there"


@pytest.mark.long
def test_why_json_lists_drafts_log_entries_in_order_without_duplicates(drafted: PlayedStory, why: Told) -> None:
    first = drafts(drafted)[0].draft
    entries = json.loads(why(first, "--json"))

    assert [entry["index"] for entry in entries] == sorted({entry["index"] for entry in entries})
    ended = entries[-1]["payload"]["facts"]
    assert [fact["kind"] for fact in ended] == ["draft-ended"]


@pytest.mark.long
def test_why_command_shows_dropped_sentence_count_of_old_draft(
    drafted: PlayedStory, tmp_path: Path, capfd: pytest.CaptureFixture[str]
) -> None:
    copy = drafted.copy(tmp_path)
    draft = drafts(copy)[0].draft
    change = "CAST(replace(CAST(payload AS TEXT), '\"dropped\":0', '\"dropped\":1') AS BLOB)"
    copy.sql(f"UPDATE entries SET payload = {change} WHERE key = ?", f"crew:{draft}:report")
    capfd.readouterr()

    assert main(("why", draft), {"ECOS_DATA_DIR": str(copy.folder)}) == 0
    assert "1 sentences dropped" in capfd.readouterr().out
