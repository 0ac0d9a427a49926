"""Code in titles and summaries is shown as code, and nothing else in them has an effect."""

import pytest
from markupsafe import Markup

from bot.dashboard.code_spans import render_code_spans
from bot.lab.sandbox import acts
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness


@pytest.mark.parametrize(
    ("text", "html"),
    [
        ("Add `a` and `b`", "Add <code>a</code> and <code>b</code>"),
        ("``a ` b``", "<code>a ` b</code>"),
        ("A lone ` stays", "A lone ` stays"),
        ("`one\nline`", "`one\nline`"),
        ("`</code><b>` <i>", "<code>&lt;/code&gt;&lt;b&gt;</code> &lt;i&gt;"),
        ("[a](https://x.example) ![b](c) **d** &amp;", "[a](https://x.example) ![b](c) **d** &amp;amp;"),
        (r"`\1` `\g<0>`", r"<code>\1</code> <code>\g&lt;0&gt;</code>"),
        ("Run:\n```sh\na `b`\n```", "Run:\n<code>```sh\na `b`\n```</code>"),
        (Markup("Run `a &amp; b`"), "Run <code>a &amp; b</code>"),
    ],
)
def test_only_code_spans_become_markup(text: str, html: str) -> None:
    assert render_code_spans(text) == html


def test_title_shows_code_in_lists_and_headings_and_is_plain_in_the_tab_and_in_json() -> None:
    title = "Parse `List<T>` <img src=x>"
    harness = AgentHarness()
    harness.act_and_settle(acts.EditIssue, "anna", "Vault#7", title)
    anna = Visitor(harness, "anna")
    page = anna.get("/issues/gerivdb/Vault/7").text
    shown = "Parse <code>List&lt;T&gt;</code> &lt;img src=x&gt;"
    assert shown in page
    assert shown in anna.get("/search?q=parse").text
    assert "Parse List&lt;T&gt; &lt;img src=x&gt; · ecos</title>" in page
    assert anna.json("/issues/gerivdb/Vault/7")["item"]["title"] == title
