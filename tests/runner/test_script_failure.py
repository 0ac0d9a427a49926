"""A script's output reaches GitHub without the folders of the machine, and its cause in the thread's language."""

from contextlib import closing
from pathlib import Path

import pytest

from bot.basics.vocabulary import Language
from bot.record.clients import AgentAttemptEnding
from bot.runner.agents.log import ProgramLog
from bot.runner.attempt.script_failure import hide_folders, word_cause
from bot.runner.result import AttemptResult
from bot.runner_api.runs import MAX_CAUSE_CHARS
from tests.english_words import list_english_lines


@pytest.mark.parametrize(
    ("output", "shown"),
    [
        ("sh: /opt/chores/year.sh: 3: no such file", "sh: …/year.sh: 3: no such file"),
        ('File "/srv/my chores/year.py", line 3', 'File "…/year.py", line 3'),
        ("/home/Marie Dupont/chores/year.sh failed", "…/year.sh failed"),
        ("HOME=/home/Marie Dupont", "HOME=~"),
        (r"at C:\Program Files\Chores\year.ps1:3", "at …/year.ps1:3"),
        (r"No such file: 'D:\\chores\\list.txt'", "No such file: '…/list.txt'"),
        (r"\\server\share\year.ps1", "…/year.ps1"),
        ("at file:///opt/chores/year.mjs:3", "at …/year.mjs:3"),
        ("PATH=/opt/a/bin:/opt/b/bin", "PATH=…/bin:…/bin"),
        (
            "see https://example.org/a/b and src/a/b.py, or ../a/b",
            "see https://example.org/a/b and src/a/b.py, or ../a/b",
        ),
    ],
)
def test_absolute_path_keeps_only_the_name_of_its_file(output, shown):
    assert hide_folders(output, [Path("/home/Marie Dupont"), Path()]) == shown


@pytest.mark.parametrize(
    ("ending", "cause", "french"),
    [
        (AgentAttemptEnding.TESTS_FAILED, "test", "la commande de test `make a_b && c` a échoué"),
        (AgentAttemptEnding.SILENT, "", "une commande est restée trop longtemps sans rien écrire"),
    ],
)
def test_cause_is_plain_text_in_the_language_of_the_thread(ending, cause, french):
    result = AttemptResult(ending, "it is <bad>", cause=cause, subject="make a_b && c")

    assert word_cause(result, Language.FRENCH) == french
    assert word_cause(result, Language.ENGLISH) == result.detail


@pytest.mark.parametrize(("cause", "advice"), [("content", "Retirez"), ("outage", "Relancez"), ("", "journal")])
def test_english_detail_is_quoted_after_french_advice_and_cut_within_its_quotes(cause, advice):
    result = AttemptResult(AgentAttemptEnding.REFUSED, "it is <bad> " * 500, cause=cause)
    text = word_cause(result, Language.FRENCH)

    assert advice in text.partition("Détail en anglais : « it is <bad>")[0]
    assert list_english_lines(text[:MAX_CAUSE_CHARS]) == []


def test_printed_tail_lacks_the_runners_own_lines_and_keeps_a_programs_that_look_alike(tmp_path):
    printed = "=== ERROR: config.yml is missing\n--- the year is wrong"
    with closing(ProgramLog(tmp_path / "log")) as log:
        log.append_text("--- the script: ./year.sh --key 1", is_own=True)
        log.append_text(printed)

    assert log.printed_tail == printed
    assert log.tail == f"--- the script: ./year.sh --key 1\n{printed}"
