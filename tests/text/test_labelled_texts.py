"""What texts state, held to labels; and that it does not depend on what stands around a text."""

from collections.abc import Callable

import pytest

from tests.conftest import LONG
from tests.data_folders import OWN_DATA
from tests.text.judge import FOLDER, GRAMMAR, Labelled, labelled, score
from tests.text.statements import find_links

STORY = OWN_DATA / "labelled-texts.yml"
TEXTS = [one for path in sorted(FOLDER.glob("*.yaml")) for one in labelled(path)]


def test_typed_links_are_right_and_few_are_lost(
    record_property: Callable[[str, object], None],
) -> None:
    right, found, wanted = score(TEXTS)
    record_property(
        "labelled texts: typed links",
        f"precision {right / found:.3f}, recall {right / wanted:.3f}, {wanted} labels",
    )

    assert right / found >= 0.99
    assert right / wanted >= 0.94


def test_labelled_guesses_are_offered() -> None:
    guesses = [(one, link) for one in TEXTS for link in one.links if link.startswith("maybe")]

    assert guesses
    assert [one.text for one, link in guesses if link not in one.found()] == []


def test_texts_of_a_story_are_judged_as_well() -> None:
    right, found, wanted = score([*labelled(STORY)])

    assert right / found >= 0.98
    assert right / wanted >= 0.95


def quoted(text: str) -> str:
    return "\n".join(f"> {line}" for line in text.split("\n"))


STAYS = {
    "words before and behind": "Hello there.\n\n{}\n\nThanks!",
    "other links": "See [the plan](https://x.example/7#7) first.\n\n{}\n\n[build #7](https://x.example)",
    "a folded section": "<details>\n<summary>More</summary>\n\n{}\n\n</details>",
    "code before": "```\nDepends on #99\n```\n\n{}",
}
GOES = {
    "code": "~~~~~~\n{}\n~~~~~~",
    "preformatted HTML": "<pre>\n{}\n</pre>",
    "a hidden comment": "<!--\n{}\n-->",
}


@pytest.mark.parametrize("around", STAYS)
def test_what_stands_around_a_text_changes_nothing(around: str) -> None:
    for one in TEXTS[:: 4 if LONG else 16]:
        assert found_in(one, STAYS[around].format(one.text)) == one.found(), one.text


@pytest.mark.parametrize("around", GOES)
def test_what_is_no_words_of_the_writer_states_nothing(around: str) -> None:
    for one in TEXTS[::4]:
        if "-->" not in one.text and "<pre" not in one.text:
            assert not find_links(GOES[around].format(one.text), GRAMMAR), one.text


def test_a_quotation_states_nothing() -> None:
    for one in TEXTS[::4]:
        assert not find_links(quoted(one.text), GRAMMAR), one.text


def found_in(one: Labelled, text: str) -> frozenset[str]:
    return Labelled(one.group, one.where, text, one.links).found()
