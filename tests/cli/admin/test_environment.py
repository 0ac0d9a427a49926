"""The table of settings in docs/reference/configuration.md is the one that the settings are read by."""

import runpy
import sys
from pathlib import Path

import pytest

from bot.config.variables import VARIABLES
from tests.cli.admin.environment_page import END, START, environment_markdown, with_table

PAGE = Path(__file__).parents[3] / "docs/reference/configuration.md"


def test_every_variable_has_a_row() -> None:
    table = environment_markdown()

    assert [line.split("`")[1] for line in table.splitlines()[2:]] == [
        row.name for row in VARIABLES
    ]
    assert "| `ECOS_APP_ID` |  |" in table


def test_the_table_in_the_manual_is_fresh(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    page = PAGE.read_text("utf-8")
    copy = tmp_path / PAGE.name
    copy.write_text(page, "utf-8")
    monkeypatch.setattr(sys, "argv", ["environment", str(copy)])
    monkeypatch.delitem(sys.modules, "tests.cli.admin.environment_page")
    runpy.run_module("tests.cli.admin.environment_page", run_name="__main__")

    assert copy.read_text("utf-8") == page, (
        "python -m tests.cli.admin.environment_page docs/reference/configuration.md"
    )


def test_only_what_stands_between_the_marks_changes() -> None:
    page = with_table(f"before\n{START}\nold\n{END}\nafter\n")

    assert page == f"before\n{START}\n{environment_markdown()}{END}\nafter\n"
    assert with_table(page) == page
    with pytest.raises(ValueError, match="lacks the marks"):
        with_table("no marks")
