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
