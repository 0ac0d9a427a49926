"""A word with one meaning names code only in the places that own it, and no text has a retired word."""

import re
from collections.abc import Iterator
from functools import cache

import pytest

from tests.text.retired_words import iter_retired_words, list_uses
from tests.tidy_harness import ROOT

PLACES: dict[str, tuple[str, ...]] = {
    "order": (
        "cli/plans/recurring_changes.py",
        "features/agents/recurring_changes/commands.py",
    ),
    "round": (),
    "look": ("runner/jobs/kinds/look.py",),
    "hold": (
        "config/file_keys.py",
        "features/agents/claims/",
        "features/agents/repairs/hold_lifting.py",
        "features/agents/tools/holds.py",
        "features/oversight/awareness/concerns.py",
        "runner_api/runs.py",
        "state/feature_tables/holds.py",
        "state/repo_settings.py",
        "work/",
    ),
    "finding": (
        "dashboard/review/",
        "features/agents/repairs/findings.py",
        "features/agents/split/plan_feedback/planning.py",
        "features/agents/tools/findings.py",
        "features/oversight/review/",
        "features/pulls/merging/findings/",
        "features/pulls/merging/observed/",
        "features/pulls/merging/predicting/listing.py",
        "findings/",
        "runner/prompts/task.py",
        "runner_api/pull_rows.py",
    ),
    "delivery": (
        "cli/checkup/deliveries.py",
        "cli/lab/sandbox.py",
        "cluster/untrusted/",
        "dashboard/pages/deliveries.py",
        "github/reconcile.py",
        "lab/",
        "orchestrator/sync/",
        "record/payload.py",
        "replica/assembly.py",
        "state/deliveries.py",
        "webhooks/",
    ),
}
"""The files and folders of ``bot/`` in which each word has its one meaning.

``ecos orders``, ``/ecos orders`` and the job ``look`` take their released names from a function, a class and a module.
Other released names, such as the field ``order`` of a job or the kind ``head-test-ordered``, need no exception: only
fields and strings have them.
"""

OTHER_WORDS = {
    "order": "recurring change, sequence, input, request or command",
    "round": "occurrence, tick, pass, try or iteration",
    "look": "preview, poll, read, visit or inspect",
    "hold": "halt, stop, pause, keep or has",
    "finding": "ruling, diagnosis, obstacle, problem, observation or result",
    "delivery": "pushed commit or message",
}

OTHER_MEANINGS = {
    "pin": ("features/agents/claims/", "features/pulls/merging/findings/", "github/", "orchestrator/rules/"),
    "plan": ("cli/new_app/", "cluster/", "consensus/", "github/writes/", "runner/agents/", "toolchains/"),
    "turn": ("cluster/", "consensus/", "features/agents/claims/", "runner/attempt/", "runner_api/", "state/"),
    "job": (
        "crews/",
        "dashboard/threads.py",
        "orchestrator/sync/",
        "runner/agents/",
        "runner/attempt/",
        "runner_api/runs.py",
    ),
}
"""For the words that are too common for a list of their places: where each could only have another meaning.

A pin is a library's version, a plan the user's, a turn who moves next, and a job a runner's work besides attempts.
"""

DEFINITION = re.compile(r"\b(?:class|def) (\w+)[(:]")
LETTERS = re.compile("|".join([*PLACES, *OTHER_MEANINGS, "deliveries"]), re.IGNORECASE)
WORD = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+")


def list_words(name: str) -> list[str]:
    """List the words of ``name``, in the singular. The verb "look up" is one word."""
    name = name.replace("look_up", "lookup").replace("eliveries", "elivery")
    return [word.lower().removesuffix("s") for word in WORD.findall(name)]


@cache
def list_names() -> list[tuple[str, str]]:
    """List the path and the name of each module, class and function that contains the letters of one of the words."""
    names = []
    for file in sorted((ROOT / "bot").rglob("*.py")):
        path = file.relative_to(ROOT / "bot").as_posix()
        module = file.parent.name if file.stem == "__init__" else file.stem
        defined = (module, *DEFINITION.findall(file.read_text("utf-8")))
        names += [(path, name) for name in defined if LETTERS.search(name)]
    return names


def iter_uses(word: str) -> Iterator[tuple[str, str]]:
    return ((path, name) for path, name in list_names() if word in list_words(name))


@pytest.mark.parametrize("word", PLACES)
def test_word_with_one_meaning_names_nothing_outside_its_places(word: str) -> None:
    strays = [f"{path}: {name}" for path, name in iter_uses(word) if not path.startswith(PLACES[word])]

    assert strays == [], f"Say {OTHER_WORDS[word]}. If the word has its meaning there, add the file to PLACES."


@pytest.mark.parametrize("word", PLACES)
def test_each_place_of_a_word_still_uses_it(word: str) -> None:
    paths = {path for path, _ in iter_uses(word)}

    assert [place for place in PLACES[word] if not any(path.startswith(place) for path in paths)] == []


@pytest.mark.parametrize("word", OTHER_MEANINGS)
def test_common_word_names_nothing_where_it_would_have_another_meaning(word: str) -> None:
    assert [f"{path}: {name}" for path, name in iter_uses(word) if path.startswith(OTHER_MEANINGS[word])] == []


@pytest.mark.parametrize("path", ["bot", "docs", "README.md", "SECURITY.md"])
def test_no_text_has_a_retired_word(path: str) -> None:
    assert list_uses(path) == []


@pytest.mark.parametrize(
    ("text", "count"),
    [
        ("Your remark goes to the operator.", 2),
        ("It is worth a look: run `ecos orders`, or open ledger.sqlite.", 0),
        ("The round of Monday was skipped.", 1),
    ],
)
def test_retired_word_is_found_in_prose_but_not_in_a_released_name(text: str, count: int) -> None:
    assert len([*iter_retired_words(text)]) == count


def test_only_a_library_or_a_comment_is_pinned() -> None:
    names = [name for _, name in iter_uses("pinned")]

    assert names
    assert [name for name in names if {"pull", "request", "head", "commit"} & set(list_words(name))] == []


def test_no_function_has_plan_as_its_verb() -> None:
    functions = (f"{path}: {name}" for path, name in list_names() if f"/{name}" not in f"/{path}")

    assert [function for function in functions if ": plan_" in function] == []
