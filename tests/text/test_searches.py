"""Which files a search for a path or a language finds."""

import pytest

from bot.text.searches import has_file, has_language

PATHS = ("setup.py", "web/package.json", "web/pages/[id].TSX", ".github/workflows/ci.yml")


@pytest.mark.parametrize(
    "pattern",
    ["setup.py", "./setup.py", "**/setup.py", "**/package.json", "*.json", "web\\pages\\[id].TSX", ".github/"],
)
def test_path_or_pattern_finds_a_file_or_a_folder(pattern):
    assert has_file(PATHS, pattern)


@pytest.mark.parametrize("pattern", ["package.json", "setup", ".git", "Setup.py"])
def test_path_begins_at_the_root_and_is_whole(pattern):
    assert not has_file(PATHS, pattern)


def test_language_is_told_by_the_extension_in_any_case():
    assert [has_language(PATHS, name) for name in ("Python", "ts", "javascript")] == [True, True, False]
