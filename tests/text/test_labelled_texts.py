"""Tests of link parsing against hand-labelled texts, also when other Markdown surrounds them."""

from collections.abc import Callable

import pytest

from tests.conftest import LONG
from tests.data_folders import OWN_DATA
from tests.text.judge import GRAMMAR, LABELLED_FOLDER, LabelledText, count_typed_links, load_labelled_texts
from tests.text.statements import find_links

pytestmark = pytest.mark.slow

STORY = OWN_DATA / "labelled-texts.yml"
TEXTS = [text for path in sorted(LABELLED_FOLDER.glob("*.yaml")) for text in load_labelled_texts(path)]


def test_link_parser_meets_precision_and_recall_targets_on_labelled_texts(
    record_property: Callable[[str, object], None],
) -> None:
    right, found, wanted = count_typed_links(TEXTS)
    record_property(
        "labelled texts: typed links", f"precision {right / found:.3f}, recall {right / wanted:.3f}, {wanted} labels"
    )

    assert right / found >= 0.99
    assert right / wanted >= 0.94


def test_links_labelled_as_uncertain_are_parsed_as_guesses() -> None:
    guesses = [(sample, link) for sample in TEXTS for link in sample.links if link.startswith("maybe")]

    assert guesses
    assert [sample.text for sample, link in guesses if link not in sample.parse_links()] == []


def test_link_parser_meets_precision_and_recall_targets_on_conformance_story() -> None:
    right, found, wanted = count_typed_links([*load_labelled_texts(STORY)])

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
GOES = {"code": "~~~~~~\n{}\n~~~~~~", "preformatted HTML": "<pre>\n{}\n</pre>", "a hidden comment": "<!--\n{}\n-->"}


@pytest.mark.parametrize("around", STAYS)
def test_surrounding_markdown_does_not_change_parsed_links(around: str) -> None:
    for sample in TEXTS[:: 4 if LONG else 16]:
        assert found_in(sample, STAYS[around].format(sample.text)) == sample.parse_links(), sample.text


@pytest.mark.parametrize("around", GOES)
def test_text_in_code_block_or_html_comment_yields_no_links(around: str) -> None:
    for sample in TEXTS[::4]:
        if "-->" not in sample.text and "<pre" not in sample.text:
            assert not find_links(GOES[around].format(sample.text), GRAMMAR), sample.text


def test_text_in_blockquote_yields_no_links() -> None:
    for sample in TEXTS[::4]:
        assert not find_links(quoted(sample.text), GRAMMAR), sample.text


def found_in(sample: LabelledText, text: str) -> frozenset[str]:
    return LabelledText(sample.group, sample.where, text, sample.links).parse_links()
