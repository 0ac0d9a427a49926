"""The check of a configuration file explains each mistake in the repository's language."""

import pytest

from bot.basics.vocabulary import Language, RepoName
from bot.config.repository_file import MAX_CONFIG_FILE_BYTES, parse_config_file
from bot.features.upkeep.config_files.check import explain_mistake
from bot.record.policy import Alias, FileKind
from tests.english_words import list_english_lines


def find_mistake(text):
    taken = [Alias("web", RepoName("acme", "site"))]
    parsed = parse_config_file(text.encode(), FileKind.REPOSITORY, RepoName("acme", "api"), taken)
    (mistake,) = (*parsed.mistakes, *parsed.doubts)
    return mistake


@pytest.mark.parametrize(
    "text",
    [
        "[x]",
        "x: y",
        "trust: []",
        "language: de",
        "language: fr\nlanguage: en",
        "checks: {default: gate}",
        "blocked_label: no",
        f"blocked_label: {'x' * 60}",
        f"hold_labels: [{'x' * 60}]",
        "hold_labels: x",
        "hold_labels: ['']",
        "master_issues:\n- #3",
        "master_issues: [x]",
        "master_issues: [web#3]",
        "master_issues: [other/web#3]",
        "repositories: {a/b/c: []}",
        "repositories: {api: [web]}",
        "repositories: {api: [a b]}",
        "repositories: {api: [x], app: [x]}",
        "relation_words: {depends on: part-of}",
        pytest.param("#" * (MAX_CONFIG_FILE_BYTES + 1), id="long"),
    ],
)
def test_wrong_setting_is_explained_without_english(text):
    mistake = find_mistake(text)
    french = explain_mistake(mistake, Language.FRENCH)

    assert "anglais" not in french
    assert list_english_lines(french) == []
    assert explain_mistake(mistake, Language.ENGLISH) == mistake.words


def test_syntax_error_is_quoted_after_french_advice():
    mistake = find_mistake("checks: [gate")

    assert explain_mistake(mistake, Language.FRENCH).endswith(f"son encodage. Détail en anglais : « {mistake.words} »")
