"""The links in the documentation, and the documentation paths that the code mentions, are not broken."""

import re
from functools import cache
from pathlib import Path

import pytest

from tests.tidy_harness import ROOT, get_project_relative_path, iter_project_text_files

DOCS = ROOT / "docs"
NAMED = re.compile(r"(?:(?<![\w/])|/main/)(docs/[\w/.-]+\.(?:md|json)(?:#[\w-]+)?)")
ARCHITECTURE = (ROOT / "ARCHITECTURE.md").read_text("utf-8")
SHORT_PATH = re.compile(r"`(?!bot/)(\w[\w/]*(?:/|\.py))`")
EXAMPLES = {"docs/decisions/0008-add-status-field.md", "docs/index.md"}
"""Paths in other people's repositories."""
MAX_GLOSSARY_TERMS = 25


def without_blocks(text: str) -> str:
    return re.sub(r"(?s)```.*?```", "", text)


def links(page: Path) -> list[str]:
    prose = re.sub(r"`[^`\n]*`", "", without_blocks(page.read_text("utf-8")))
    found = re.findall(r'(?:\]\(|src=")([^)"\s]+)', prose)
    return [target for target in found if "://" not in target and not target.startswith("{{")]


@cache
def anchors(page: Path) -> set[str]:
    """As GitHub makes them from the headings."""
    headings = re.findall(r"(?m)^#+ (.+)$", without_blocks(page.read_text("utf-8")))
    return {re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-") for heading in headings}


def exists(page: Path, anchor: str) -> bool:
    return page.exists() and (not anchor or anchor in anchors(page))


def outside_tests() -> list[tuple[Path, str]]:
    return [entry for entry in iter_project_text_files() if "tests" not in entry[0].relative_to(ROOT).parts]


def test_markdown_links_point_to_existing_files_and_headings() -> None:
    broken = [
        f"{get_project_relative_path(page)} → {target}"
        for page, _ in outside_tests()
        if page.suffix == ".md"
        for target in links(page)
        for path, _, anchor in [target.partition("#")]
        if not exists(page.parent / path if path else page, anchor)
    ]

    assert broken == []


def test_docs_paths_mentioned_in_code_and_docs_exist() -> None:
    named = {(file, path) for file, text in outside_tests() for path in NAMED.findall(text)}
    broken = [
        f"{get_project_relative_path(file)} → {target}"
        for file, target in sorted(named)
        for path, _, anchor in [target.partition("#")]
        if target not in EXAMPLES and not exists(ROOT / path, anchor)
    ]

    assert any(file.suffix == ".py" for file, _ in named)
    assert broken == []


@pytest.mark.parametrize(("folder", "patterns"), [(DOCS, ("*.md", "reference/*.md")), (DOCS / "dev", ("*.md",))])
def test_docs_index_links_to_every_page(folder: Path, patterns: tuple[str, ...]) -> None:
    index = folder / "README.md"
    pages = {page for pattern in patterns for page in folder.glob(pattern)}

    assert pages - {folder / target for target in links(index)} == {index}


def test_glossary_has_few_terms_and_defines_each_once() -> None:
    glossary = (DOCS / "concepts.md").read_text("utf-8")
    terms = [term.lower() for term in re.findall(r"\*\*(.+?)\*\*", glossary)]

    assert 0 < len(terms) <= MAX_GLOSSARY_TERMS
    assert len(set(terms)) == len(terms)


def test_whole_paths_in_architecture_exist() -> None:
    paths = re.findall(r"`((?:bot|tests)/[^`]*)`", ARCHITECTURE)

    assert paths
    assert [path for path in paths if not (ROOT / path).exists()] == []


@pytest.mark.parametrize(("heading", "folder"), [("Packages", ROOT / "bot"), ("Features", ROOT / "bot/features")])
def test_short_paths_in_architecture_exist_in_the_package_of_their_row(heading: str, folder: Path) -> None:
    section = ARCHITECTURE.partition(f"## {heading}\n")[2].partition("\n## ")[0]
    rows = re.findall(r"(?m)^\| (`.*?) \| (.*) \|$", section)
    missing = []
    for names, description in rows:
        packages = [folder / name for name in SHORT_PATH.findall(names)]
        missing += [package.name for package in packages if not package.exists()]
        for path in SHORT_PATH.findall(description):
            if not any((package / path).exists() for package in packages):
                missing.append(f"{names}: {path}")

    assert rows
    assert missing == []


def test_pages_and_headings_that_released_messages_name_still_exist() -> None:
    targets = (ROOT / "tests/data/released-links.txt").read_text("utf-8").split()
    broken = [
        target for target in targets for path, _, anchor in [target.partition("#")] if not exists(ROOT / path, anchor)
    ]

    assert targets
    assert broken == []
