"""``ecos why ITEM`` lists the events that found something about the item, and only counts the other events."""

import json
import re

import pytest

from bot.basics.vocabulary import OPERATOR_LOGIN, UserId
from bot.cli.main import main
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.log_text import name_actor
from bot.record.snapshots import Actor
from tests.cli.played import PlayedStory


def test_why_command_summarizes_events_without_findings_as_a_count(
    small: PlayedStory, capfd: pytest.CaptureFixture[str]
) -> None:
    told = ""
    for more in ([], ["--json"]):
        capfd.readouterr()
        assert main(("why", "docs#3", *more), {"ECOS_DATA_DIR": str(small.folder)}) == 0
        told, whole = capfd.readouterr().out, told

    causes = json.loads(told)["causes"]
    _, _, touched = whole.partition("History")
    named = re.findall(r"^- .*\n(?:    .*\n)+?    id: (\S+)$", touched, re.MULTILINE)
    rest = re.search(r"\nAnd (\d+) more that .*\n.*ecos why 'docs#3' --json\n$", touched)
    assert rest is not None
    assert set(named) < set(causes)
    assert len(named) + int(rest[1]) == len(causes)
    assert "`ecos why ID`" in touched
    assert touched.count("\n- ") == len(named), "each tells what it found"


def test_history_names_whoever_runs_ecos_in_words_and_an_account_by_its_login() -> None:
    assert name_actor(DASHBOARD_OPERATOR) == "whoever runs ecos"
    assert name_actor(Actor(UserId(7), OPERATOR_LOGIN)) == "operator"
