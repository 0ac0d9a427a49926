"""The approver of a proposed issue sees all that its agent will read, and nothing in it loads or links anything."""

import re
from html import unescape

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.dashboard.drafts.document import render_document
from bot.dashboard.markdown import render_markdown

PIECES = (
    *"\n`*_|[]()<>!#&;:-\\ ",
    "\n\n",
    "```",
    "~~~",
    "1. ",
    "- ",
    "a|b\n-|-\n",
    "<!--",
    "secret",
    "7",
    "http://x.y",
)


@pytest.mark.parametrize(
    ("text", "html"),
    [
        ("# Do\n\n- `a` **b**", "<h4>Do</h4>\n<ul>\n<li><code>a</code> <strong>b</strong></li>\n</ul>"),
        ('[a](https://github.com/b "c")', "<p>[a](https://github.com/b &quot;c&quot;)</p>"),
        ("![a](b) <https://c.example>", "<p>![a](b) &lt;https://c.example&gt;</p>"),
        ("<!-- a --><b>&#97;", "<p>&lt;!-- a --&gt;&lt;b&gt;&amp;#97;</p>"),
        ("[a]: b", "<p>[a]: b</p>"),
        ("a\u202eb", "<p>a&lt;U+202E&gt;b</p>"),
        ("```sh <then> push\na\n```", "<pre><small>sh &lt;then&gt; push</small><code>a\n</code></pre>"),
        ("1. a\n9. b", '<ol>\n<li value="1">a</li>\n<li value="9">b</li>\n</ol>'),
        ("a|b\n-|-\nc|d|ⓟⓤⓢⓗ", "<pre>a|b\n-|-\nc|d|ⓟⓤⓢⓗ</pre>"),
        ("a|b\n-|-\nc|d|<push>", "<pre>a|b\n-|-\nc|d|&lt;push&gt;</pre>"),
    ],
)
def test_markdown_is_rendered_unless_it_would_hide_load_or_link_something(text: str, html: str) -> None:
    assert render_document(text).strip() == html


@given(st.lists(st.sampled_from(PIECES)).map("".join))
def test_every_letter_is_shown_and_no_tag_has_an_address(text: str) -> None:
    html = render_document(text)
    shown = unescape(re.sub("<[^>]*>", "", html))
    assert re.findall("[a-z]", shown) == re.findall("[a-z]", text)
    assert not re.search("<[^>]*(href|src)", html)


def test_diff_of_a_script_has_its_added_and_removed_lines_marked() -> None:
    html = render_markdown("```diff\n a\n-<b>\n+c\n```", "https://github.com")
    assert ' a\n<span class="bad">-&lt;b&gt;\n</span><span class="good">+c\n</span>' in html
