"""Tests that only a sentence about the text's own item gives it a parent or parts."""

import pytest

from tests.text.judge import LabelledText


def read(text: str) -> set[str]:
    """Return what ``text`` says about the item #1."""
    return {link for link in LabelledText("", "comment", text, frozenset()).parse_links() if "#1" in link}


@pytest.mark.parametrize(
    "text",
    [
        "A constant will do here. Offering more options around this falls under #1",
        "Documenting it is part of #1",
        "Translating this page is part of #1",
        "Doing this properly is step 2 of #1",
        "Rewriting this is a sub-task for #1",
        "Anything beyond this falls under #1",
        "The rest of this issue is part of #1",
        "The follow-up to this is a sub-issue of #1",
        "The next PR is part of #1",
        "The second one falls under #1",
        "That issue is part of #1",
        "This other task is part of #1",
        "This kind of change falls under #1",
        "This means caching is part of #1",
        "I think caching is part of #1",
        "Our docs are part of #1",
        "We should also add caching, which is part of #1",
        "Caching takes longer and falls under #1",
        "Caching is out of scope, it is part of #1",
        "Dark mode would be nice. It falls under #1",
        "Dark mode would be nice. It is a sub-task of #1",
        "I looked at dark mode. It falls under #1",
        "Out of scope: caching (part of #1)",
        "Caching: part of #1",
        "Dark mode: part of #1",
        "More options: falls under #1",
        "Dark mode → part of #1",
        "Le cache : fait partie de #1",
        "This leaves out caching (part of #1)",
        "Caching (part of #1) will come next week",
        "The rest will come as part of the billing epic (#1)",
        "Le reste fait partie de #1",
        "Le reste, c'est une sous-tâche de #1",
        "Ce qui reste fait partie de #1",
        "Documenter ceci fait partie de #1",
        "Proposer un vrai choix autour de ça fait partie de #1",
        "Il faudra un cache, ce qui fait partie de #1",
        "Le cache est hors sujet ici et fait partie de #1",
        "Le reste se fera dans le cadre de l'épopée #1",
        "Offering more options, however, falls under #1",
        "Offering more options (like colours) falls under #1",
        "Adding more options, I think, falls under #1",
        "Caching, on the other hand, is part of #1",
        "Le cache, lui, fait partie de #1",
        "Caching isn't included. It's part of #1",
        "Let's not add caching here. It is part of #1",
        "This doesn't add caching, it is part of #1",
        "No caching yet (part of #1)",
        "Pas de cache ici (fait partie de #1)",
        "Caching landed last week as part of the billing epic (#1)",
        "This depends on the cache work (part of #1)",
        "I'll do the rest (part of #1)",
        "The remaining callers (part of #1)",
        "Note that caching is slow (part of #1)",
        "What happens when the list is empty is open (part of #1)",
        "Offering more options around\nthis falls under #1",
        "Offering more options\nfalls under #1",
        "Documenting this is\npart of #1",
        "A constant will do for now, as nobody has asked for more. Documenting\nthis falls under #1",
        "Proposer un vrai choix autour de\nça fait partie de #1",
    ],
)
def test_sentence_about_other_work_only_guesses_a_parent(text: str) -> None:
    assert read(text) == {"maybe this part-of home#1"}


def test_sentence_about_other_work_only_guesses_a_part() -> None:
    assert read("The rest of this is split into #1") == {"maybe home#1 part-of this"}


@pytest.mark.parametrize(
    "text", ["#1 is the parent of the follow-up", "#1 is the epic for the rest", "The rest of this belongs to:\n- #1"]
)
def test_parent_of_other_work_is_only_mentioned(text: str) -> None:
    assert read(text) == {"mentions home#1"}


@pytest.mark.parametrize(
    "text",
    [
        "This falls under #1",
        "It's part of #1",
        "I think this issue is part of #1",
        "All of this is part of #1",
        "This is the backend part of #1",
        "The PR is part of #1",
        "This PR adds caching and is part of #1",
        "This PR is small. It is part of #1",
        "This PR (part of #1) will add caching",
        "Add caching (part of #1)",
        "Note: part of #1",
        "**Context:** part of #1",
        "This PR: part of #1",
        "This adds caching: part of #1",
        "Remarque : fait partie de #1",
        "Add caching as part of the billing epic (#1)",
        "Fixes #3 and is part of #1",
        "Adding this as a sub-issue of #1",
        "The cache is slow. Part of #1",
        "This belongs to:\n- #1",
        "#1 is the parent of this issue",
        "Ça fait partie de #1",
        "Cette PR ajoute un cache et fait partie de #1",
        "J'ai rattaché ce ticket à #1",
        "Trier par date. C'est une sous-tâche de #1",
        "Add the REST endpoint (part of #1)",
        "This adds the REST API. It is part of #1",
        "These changes are part of #1",
        "Fix crash when the list is empty (part of #1)",
        "Corrige le plantage quand la liste est vide (fait partie de #1)",
        "Adds a cache that is shared (part of #1)",
        "This PR removes the remaining callers and is part of #1",
        "This is the remaining part of #1",
        "Show remaining credit (part of #1)",
        "Add “watch later” button (part of #1)",
        "As discussed this is part of #1",
        "The present PR is part of #1",
        "La présente PR fait partie de #1",
        "This, however, falls under #1",
        "This depends on the cache and is part of #1",
        "Ajoute un cache, fait partie de #1",
        "Adds caching, retries, part of #1",
        "Do not crash on an empty list (part of #1)",
        "Adds caching\npart of #1",
        "Adds caching\nthis is part of #1",
        "I think that\nthis is part of #1",
    ],
)
def test_sentence_about_this_item_states_its_parent(text: str) -> None:
    assert read(text) == {"this part-of home#1"}
