"""Every text of the dashboard exists in French, with the same placeholders."""

import ast
import re
import tomllib
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from bot.basics.vocabulary import Language
from bot.dashboard import translation
from bot.dashboard.render import get_template_environment
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.harness import build_test_policy

FOLDER = Path(translation.__file__).parent


def find_translatable_texts() -> Iterator[list[str]]:
    """Each text that is marked for translation, with its plural if it has one."""
    environment: Any = get_template_environment(Language.ENGLISH)
    for file in (FOLDER / "templates").rglob("*.*"):
        for _, _, found in environment.extract_translations(file.read_text("utf-8")):
            if forms := [form for form in ([found] if isinstance(found, str) else found) if form]:
                yield forms
    for file in FOLDER.rglob("*.py"):
        for node in ast.walk(ast.parse(file.read_text("utf-8"))):
            if isinstance(node, ast.Call) and getattr(node.func, "id", "") == "message":
                yield [ast.literal_eval(node.args[0])]


def placeholders(text: str) -> set[str]:
    return set(re.findall(r"%\(\w+\)s|%%|%", text)) - {"%(num)s"}


@pytest.mark.slow
def test_french_catalog_has_exactly_the_marked_texts_with_the_same_placeholders() -> None:
    texts, french = ({forms[0]: forms for forms in find_translatable_texts()}, translation.load_french_catalog())
    assert sorted(texts.keys() - french.keys()) == []
    assert sorted(french.keys() - texts.keys()) == []
    for text, forms in texts.items():
        words = french[text] if isinstance(french[text], list) else [french[text]]
        assert list(map(placeholders, words)) == list(map(placeholders, forms)), text


def test_french_catalog_has_no_duplicate_entries() -> None:
    files = (FOLDER / "french").glob("*.toml")
    counts = Counter(text for file in files for text in tomllib.loads(file.read_text("utf-8")))
    assert [text for text, count in counts.items() if count > 1] == []


@pytest.mark.slow
def test_dashboard_language_follows_the_policy_setting() -> None:
    page = Visitor(AgentHarness(policy=build_test_policy(language="fr"))).html("/")
    assert '<html lang="fr">' in page
    assert "Aller au contenu" in page
    assert "Skip to content" in Visitor(AgentHarness()).html("/")
