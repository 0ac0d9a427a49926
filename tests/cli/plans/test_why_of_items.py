"""``ecos why ITEM`` lists the events that found something about the item, and only counts the other events."""

import json
import re

import pytest

from bot.cli.main import main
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
