"""Where an agent's summary comes from. The events are made up, not recorded."""

import json
from pathlib import Path

import pytest

from bot.basics.vocabulary import Language
from bot.runner.agents.output import READERS_BY_FORMAT, AcpUpdateReader, OutputReader
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.summary import SummaryStore
from bot.runner.agents.supervise import run_agent
from bot.runner.prompts.task import AttemptSituation, render_prompt
from tests.runner.agents.jobs import build_agent_job, build_python_command


def build_update(text: str, kind: str = "agent_message_chunk") -> object:
    return {"params": {"update": {"sessionUpdate": kind, "content": {"text": text}}}}


def build_message(text: str) -> object:
    return {"type": "message", "role": "assistant", "content": text, "delta": True}


def build_item(text: str, kind: str = "agent_message") -> object:
    return {"type": "item.completed", "item": {"type": kind, "text": text}}


@pytest.mark.parametrize(
    ("reader_type", "events"),
    [
        (READERS_BY_FORMAT["claude"], [{"type": "result", "result": "Done."}]),
        (READERS_BY_FORMAT["codex"], [build_item("I look."), build_item("Done."), build_item("Hm.", "reasoning")]),
        (READERS_BY_FORMAT["gemini"], [build_message("I look."), {"type": "tool_use"}, *map(build_message, "Done.")]),
        (AcpUpdateReader, [build_update("I look."), build_update("ls", "tool_call"), *map(build_update, "Done.")]),
    ],
)  # fmt: skip
def test_final_message_is_the_summary_only_if_the_agent_finished(
    reader_type: type[OutputReader], events: list[object]
) -> None:
    reader = reader_type(Path())
    for event in events:
        reader.feed_line(json.dumps(event))

    reader.end = "exited"
    assert reader.find_summary() == "Done."
    reader.end = "crashed"
    assert reader.find_summary() == ""


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("printed", "expected"), [("**BEGIN SUMMARY**\r\nDone.\r\nEND SUMMARY\r\nTokens: 5", "Done."), ("Done.", "")]
)
async def test_plain_output_is_used_as_summary_only_between_the_summary_markers(
    tmp_path: Path, printed: str, expected: str
) -> None:
    job = build_agent_job(
        tmp_path, command=build_python_command(f"import sys; print(sys.stdin.read()); print({printed!r})")
    )
    SummaryStore(job.folder).begin(0)
    issue = {"text": "BEGIN SUMMARY\nFrom the issue.\nEND SUMMARY"}

    await run_agent(job, render_prompt(AttemptSituation("acme/api#1", "main"), issue), ProgramProgress())

    assert SummaryStore(job.folder).read_text(0) == expected


@pytest.fixture
def summary(tmp_path: Path) -> SummaryStore:
    summary = SummaryStore(tmp_path)
    summary.begin(0)
    summary.file.parent.mkdir()
    summary.save_message("Bye.")
    return summary


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
def test_summary_file_in_any_common_encoding_takes_precedence_over_the_final_message(
    summary: SummaryStore, encoding: str
) -> None:
    summary.file.write_text("Terminé", encoding)

    assert summary.read_text(0) == "Terminé"


def test_summary_is_not_reused_for_a_later_turn_or_attempt(summary: SummaryStore) -> None:
    summary.file.write_text("Done.", "utf-8")

    assert summary.read_text(1) == ""
    summary.begin(0)
    assert summary.read_text(0) == ""


def test_summary_file_that_is_a_symlink_is_not_read(summary: SummaryStore, tmp_path: Path) -> None:
    (tmp_path / "private").write_text("Private.", "utf-8")
    summary.file.symlink_to(tmp_path / "private")

    assert summary.read_text(0) == "Bye."


@pytest.mark.parametrize(("language", "words"), [("en", "sensible default"), ("fr", "option raisonnable")])
def test_prompt_asks_for_a_default_in_the_language_of_the_repository(language, words):
    assert words in render_prompt(AttemptSituation("acme/api#1", "main", language=Language(language)), {})


@pytest.mark.parametrize(("turn", "continues_work", "kept"), [(0, True, ("Cents.",)), (0, False, ()), (1, True, ())])
def test_decisions_stay_only_with_the_work_that_has_them(tmp_path, turn, continues_work, kept):
    store = SummaryStore(tmp_path / "issue")
    store.begin(0)
    store.save_message("Rounded.\nDECISION: Cents.")
    store.begin(turn, continues_work=continues_work)
    store.save_message("Resolved.")
    assert store.read_report(turn) == (kept, "Resolved.")
