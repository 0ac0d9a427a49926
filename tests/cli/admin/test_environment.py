"""The table in docs/reference/configuration.md matches the environment variables that the code reads."""

import runpy
import sys
from pathlib import Path

import pytest

from bot.config.variables import VARIABLES
from tests.cli.admin.environment_page import END, START, render_environment_table, replace_environment_table

PAGE = Path(__file__).parents[3] / "docs/reference/configuration.md"


def test_docs_table_has_a_row_for_every_environment_variable() -> None:
    table = render_environment_table()

    assert [line.split("`")[1] for line in table.splitlines()[2:]] == [row.name for row in VARIABLES]
    assert "| `ECOS_APP_ID` |  |" in table


def test_environment_variable_table_in_docs_is_up_to_date(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    page = PAGE.read_text("utf-8")
    copy = tmp_path / PAGE.name
    copy.write_text(page, "utf-8")
    monkeypatch.setattr(sys, "argv", ["environment", str(copy)])
    monkeypatch.delitem(sys.modules, "tests.cli.admin.environment_page")
    runpy.run_module("tests.cli.admin.environment_page", run_name="__main__")

    assert copy.read_text("utf-8") == page, "python -m tests.cli.admin.environment_page docs/reference/configuration.md"


def test_regenerating_docs_table_changes_only_text_between_markers() -> None:
    page = replace_environment_table(f"before\n{START}\nold\n{END}\nafter\n")

    assert page == f"before\n{START}\n{render_environment_table()}{END}\nafter\n"
    assert replace_environment_table(page) == page
    with pytest.raises(ValueError, match="lacks the marks"):
        replace_environment_table("no marks")
