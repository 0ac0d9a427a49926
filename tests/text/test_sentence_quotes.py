"""Tests which words around a link are quoted as its sentence."""

import pytest

from bot.text.sentence_quotes import MAX_CHARS_AROUND, extract_sentence

WORDS = "falls under #1"


def quote(source: str, *, hides_repositories: bool = False) -> str:
    start = source.index(WORDS)
    return extract_sentence(source, start, start + len(WORDS), hides_repositories=hides_repositories)


@pytest.mark.parametrize(
    ("source", "sentence"),
    [
        ("Fine. The rest of v1.2 falls under #1, I think! Bye.", "The rest of v1.2 falls under #1, I think"),
        ("Above\r\nThe rest falls under #1\r\nBelow", "The rest falls under #1"),
        ("Fine. Options around\r\nthis falls under #1\nBelow", "Options around this falls under #1"),
        ("- [ ] The rest falls under #1.", "The rest falls under #1"),
        ("| cache | The rest falls under #1 | open |", "The rest falls under #1"),
        ("<!-- a note -->The rest falls under #1 <!-- another -->", "The rest falls under #1"),
    ],
)
def test_quote_is_the_visible_sentence_in_its_line(source: str, sentence: str) -> None:
    assert quote(source) == sentence


def test_long_sentence_is_cut_at_both_ends_and_keeps_the_words() -> None:
    assert quote(f"{'a' * 999}{WORDS}{'b' * 999}") == f"…{'a' * MAX_CHARS_AROUND}{WORDS}{'b' * MAX_CHARS_AROUND}…"


def test_other_repositories_can_be_left_out() -> None:
    source = "Like acme/vault#7 and #3, it falls under #1 (https://github.com/acme/vault/issues/8)"

    assert quote(source, hides_repositories=True) == "Like … and #3, it falls under #1 (…)"


@pytest.mark.parametrize(
    "reference",
    ["Vault #7", "github.com/acme/vault/issues/7", "acme/vault", "[A secret](https://github.com/acme/vault/issues/7)"],
)
def test_each_way_to_name_a_repository_is_left_out(reference: str) -> None:
    assert quote(f"Like {reference}, it {WORDS}", hides_repositories=True) == f"Like …, it {WORDS}"


@pytest.mark.parametrize(
    "item", ["#3", "web #3", "acme/web#3", "GH-3", "[cache](https://github.com/acme/web/issues/3)"]
)
def test_words_of_a_link_keep_only_the_repository_of_their_last_item(item: str) -> None:
    words = f"Blocked by acme/vault#7, {item}"

    assert extract_sentence(words, 0, len(words), hides_repositories=True) == f"Blocked by …, {item}"
