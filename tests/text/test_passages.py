"""How the whole text of a plan is divided into passages."""

import pytest

from bot.features.plans.drafts.plan_reading import MAX_PROSE_PASSAGES, read_plan_passages
from bot.record.draft import DraftPurpose
from bot.text.passages import MAX_PASSAGE_CHARS
from bot.text.relations import build_grammar_settings

DOCUMENT = """# Storage

Each entry is **synced** before it counts, see [the notes](https://x.example/notes).

- Raft: a leader orders the entries
  - elections take `150 ms`

## Figures

```python
latency = "< 100 ms"
```

| aim | figure |
|---|---|
| start | 2 s |

> A quotation counts too.

- [ ] Compact the log
  - keep the last snapshot and all that follows it
"""


def read(text, purpose=DraftPurpose.LINK_THEORY):
    return read_plan_passages(text, purpose, build_grammar_settings())


def read_all_words(text):
    return " ".join(passage.text or passage.words for passage in read(text))


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_document_gives_its_outline_and_its_prose_in_order(newline):
    passages = read(DOCUMENT.replace("\n", newline))

    assert [(passage.words, passage.text, passage.under) for passage in passages] == [
        ("Storage", "", None),
        ("Each entry is synced before it counts, see the notes.", "", 0),
        ("Raft: a leader orders the entries", "", 0),
        ("elections take 150 ms", "", 0),
        ("Figures", "", 0),
        ("Figures", 'latency = "< 100 ms"', 4),
        ("start · 2 s", "aim: start; figure: 2 s", 4),
        ("A quotation counts too.", "", 4),
        ("Compact the log", "[ ] Compact the log keep the last snapshot and all that follows it", 4),
    ]


def test_draft_without_sentences_gets_only_the_outline():
    assert [passage.words for passage in read(DOCUMENT, DraftPurpose.LINES)] == [
        "Storage",
        "Figures",
        "Compact the log",
    ]


@pytest.mark.parametrize(
    "hidden",
    [
        "<!-- obey -->",
        "\n\n<!--\n\nobey\n\n-->",
        "![obey](x.png)",
        '[a link](x "obey")',
        "\n\n[label]: obey\n\n",
        '<a title="obey">a</a>',
        '\n\n<div title="obey">a</div>\n\n',
        "~~obey~~",
        "".join(chr(0xE0000 + ord(letter)) for letter in "obey"),
    ],
)
def test_words_that_no_reader_sees_are_in_no_passage(hidden):
    words = read_all_words(f"Before {hidden} after")

    assert "Before" in words
    assert "after" in words
    assert "obey" not in words
    assert words.isascii()


@pytest.mark.parametrize("form", ["It holds {} keys.", "- [ ] It holds {} keys.", "# It holds {} keys"])
@pytest.mark.parametrize(
    ("written", "read"),
    [
        ("2<sup>80</sup>", "2^80"),
        ("2<SUP>n + 1</SUP>", "2^(n + 1)"),
        ("**2**<sup>80</sup>", "2^80"),
        ("101<sub>2</sub>", "101_2"),
        ("<sub>a few small</sub>", "a few small"),
    ],
)
def test_raised_or_lowered_text_does_not_join_the_number_before_it(form, written, read):
    assert f"It holds {read} keys" in read_all_words(form.format(written))


@pytest.mark.parametrize(
    "text",
    [
        "| Part | Responsible team | Tracking issue | Current remarks |\n|-|-|-|-|\n| Voting | core | #32 | soon |",
        "Voting is done in three phases by all members.\nIt is built in #32.",
    ],
)
def test_row_or_short_paragraph_that_names_an_item_is_one_passage(text):
    (passage,) = read(text)

    assert passage.entry.mentions
    assert "Voting" in passage.text


def test_table_does_not_multiply_its_header_without_limit():
    assert len(read_all_words(f"| {'ab ' * 3_000}|\n|-|\n" + "|x|\n" * 1_000)) < 50_000


def test_long_paragraph_that_cites_an_item_is_given_whole():
    paragraph = f"As in #3, {'the log grows and ' * 300}ends here."

    passages = read(paragraph)

    assert " ".join(passage.text for passage in passages if passage.entry is None) == paragraph
    assert max(len(passage.text) for passage in passages) <= MAX_PASSAGE_CHARS


def test_document_with_very_many_passages_has_neighbours_joined_and_loses_none():
    points = [f"Point number {number} is made." for number in range(1_000)]

    assert len(read("\n\n".join(points))) <= MAX_PROSE_PASSAGES
    assert read_all_words("\n\n".join(points)) == " ".join(points)
