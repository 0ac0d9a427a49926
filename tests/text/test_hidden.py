"""Tests that the text which agents get contains everything that people see on GitHub, and nothing that is hidden."""

import pytest

from bot.text.hidden_text import MAX_COMMENT_DELIMITERS, QUOTE_MARK, mark_block_quotes_as_untrusted, strip_hidden_text

SCOTLAND = "\U0001f3f4\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f"


@pytest.mark.parametrize(
    ("source", "visible"),
    [
        ("a<!-- x -->b<!-->c<!--->d", "abcd"),
        ("<!--\nx\n\n```\nx\n```\n-->\nb", "\nb"),
        ("a\n\n<!-- x\n\nx", "a\n\n"),
        ("<div><!--\n\nx --> x\n\n<b>--></b>", "<div>"),
        ("<pre><!-- x --></pre>", "<pre></pre>"),
        ("a <?x x ?> b <!X x> c", "a  b  c"),
        ("\u200b```\n<!-- x -->\n\u200b````", "```\n\n````"),
        ("``` <!-- x -->\na\n```", "``` \na\n```"),
        ("\\`<!-- x -->`", "\\``"),
        ("`<!--` a <!-- x --> `-->`", "`<!--` a  `-->`"),
        ("`\ue0001\ue000 <!--` <!-- x -->", "`1 <!--` "),
        ("a\u200bb\u200dc\u202ed\ufeff\U000e0078\ufe0f\U000e0100\x1b\u2060", "abcd"),
        ("😀\ufe0f\ufe0f\ufe01\u200d\u200d😀", "😀\ufe0f😀"),
        ("\U0001f3f4\U000e0078\U000e007f", "\U0001f3f4"),
        ("م\u200c\u200c\u200dی", "م\u200cی"),
        ("a\u2028b", "a\nb"),
        ("`<!-- x -->`" * MAX_COMMENT_DELIMITERS, "``" * MAX_COMMENT_DELIMITERS),
    ],
    ids=lambda text: ascii(text[:30]),
)
def test_html_comments_and_invisible_characters_are_stripped(source: str, visible: str) -> None:
    assert strip_hidden_text(source) == visible


@pytest.mark.parametrize(
    "source",
    [
        "```html\r\n<!-- a -->\r\n<?php b ?>\r\n```",
        "- a\n\n  ~~~\n  <!-- b -->\n  ~~~\n\n      <!DOCTYPE c>",
        "Write `<!-- a -->`, or \\<!-- b -->. A --> B, and <!-- is unclosed.",
        f"👨\u200d👩\u200d👧 ❤\ufe0f\u200d🔥 👩🏽\u200d💻 1\ufe0f\u20e3 ⚠\ufe0f {SCOTLAND}",
        "می\u200cخواهم שלום\u200f! क्\u200dष \u0600١",
        "«\u202fÇa va\u202f?\u00a0» e\u0301\tœ",
    ],
    ids=range(6),
)
def test_stripping_hidden_text_preserves_code_emoji_and_non_latin_scripts(source: str) -> None:
    assert strip_hidden_text(source) == source


@pytest.mark.parametrize(
    ("source", "marked"),
    [
        ("> a\n> > b\n\nc\n\n> d", "> M\n> a\n> > b\n\nc\n\n> M\n> d"),
        ("- > a", "- > M\n  > a"),
        ("> [!NOTE]\n> a\n> > b", "> [!NOTE]\n> a\n> M\n> > b"),
        ("<blockquote>a</blockquote>", "<blockquote>M a</blockquote>"),
        ("```\n> a\n```\nb > c", "```\n> a\n```\nb > c"),
    ],
)
def test_blockquotes_get_a_quotation_marker(source: str, marked: str) -> None:
    assert mark_block_quotes_as_untrusted(source) == marked.replace("M", QUOTE_MARK)
