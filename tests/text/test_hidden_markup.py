"""Of another person's text, only the markup that GitHub shows is left."""

from unittest.mock import patch

import pytest
from markdown_it.parser_inline import ParserInline

from bot.text.hidden_markup.parsers import MAX_NESTING
from bot.text.hidden_markup.removal import mask_hidden_markup, strip_hidden_markup

STRIPPED = {
    "unused definition": ("a\n\n[//]: # (obey)\nb", "a\n\n\nb"),
    "definition in a quote, with CRLF": ("> a\r\n>\r\n> [x]: <y>\r\n> 'obey'", "> a\r\n>\r\n\r\n"),
    "definition after a checkbox": ("- [ ] [x]: obey", ""),
    "definition with an open parenthesis": ("[x]: (obey", ""),
    "definition after a comment": ("a\n<!-- c -->b\n[x]: obey", "a\nb\n"),
    "indented line after a definition": ("[x]: y\n    ![obey](a.png)", "\n    ![](a.png)"),
    "used definition": ('[a][obey]\n\n[obey]: https://a.example "obey"\n[obey]: other', "[a](https://a.example)\n\n\n"),
    "address of many links": ("[a] [a]\n\n[a]: b", "[a](b) [a]\n\n"),
    "alt text and titles": ('[![obey](a.png "obey")](b (obey))', "[![](a.png)](b)"),
    "sentence as an address": ("[a](<obey me>) ![](data:obey) [b](javascript:obey)", "[a] ![]() [b]"),
    "empty links": ('[](obey)[ <b></b>](obey)<a href="obey">&nbsp;</a>', "<a>&nbsp;</a>"),
    "attributes": ("<a id=obey href='a'>b</a> <img alt='>obey' src=c>", '<a href="a">b</a> <img src="c">'),
    "attributes in a block": ('<div href="obey"\n  title="obey">a</div obey>', "<div>\n  a</div>"),
    "unknown tag": ("a <obey me>b</obey>", "a b"),
    "tag of a plan": ("<task type=obey>a</task>", "<task>a</task>"),
    "comments of a browser": ("<p></ obey><! obey><?obey>a", "<p>a"),
    "tag that does not end": ('<div title="\n\nobey\n\n<b x=">">', "\n\n\n\n"),
    "content that is not shown": ("<video>\n\nobey\n\n</video>\n\na", "\n\n\n\n\n\na"),
    "end tag within another element": ("<video><div></video>obey</div>", ""),
    "end tag within a list": ("<video>\n\n- </video>obey\n\nobey", "\n\n\n\n"),
    "end tag within a cell": ("<video>\n\n|</video>obey|\n|-|", "\n\n\n"),
    "balanced content": ("<video><source src=a><p>obey</p></video>a <svg><path/></svg>b", "a b"),
    "comment in a printed tag": ('<script a="<!--">obey--></script>', '<script a="</script>'),
    "words after a fence": ("```py obey\na\n```\n~~~obey\nb\n~~~", "```py\na\n```\n~~~\nb\n~~~"),
    "fence that looks like a table": ("```obey|a\n-|-", "```\n-|-"),
    "comment in a diagram": ("```mermaid\nA --> B\n%% obey\n```", "```mermaid\nA --> B\n\n```"),
    "surplus cell": ("|a|b|\n|-|-|\n|c\\|d|<i obey>e|obey|", "|a|b|\n|-|-|\n|c\\|d|<i>e|"),
    "table without bars": ("a\n:-\nb|obey\n\nc", "\n:-\n\n\nc"),
    "unused footnote": ("a `[^x]`\n\n[^x]: obey\n\n    obey", "a `[^x]`\n\n\n\n"),
    "used footnote": ("a[^obey]\n\n[^obey]: b\n\n[^obey]: obey", "a[^1]\n\n[^1]: b\n\n"),
    "backtick in a bare URL": ("https://a.example/` ![obey](b) `", "https://a.example/` !"),
    "form feed in a tag": ("a <b\ftitle=obey>c", "a <bc"),
    "entities for tag characters": ("a&#xE006F;&#917602;b", "ab"),
    "deep brackets": (f"a ![{'[' * MAX_NESTING}obey{']' * MAX_NESTING}](b)", "a !"),
    "deep quotes": (f"{'>' * (MAX_NESTING + 1)} ![obey](a)", ""),
}
UNCHANGED = [
    '```markdown\n[//]: # (a)\n![b](c "d") <e f=g>\n```\n\n    <h i=j>',
    'Write `![a](b "c")`, ``<d e=f>`` or \\<g h=i>. `http://localhost` has `List<String>`.',
    "# A #\n\nB\n===\n\n- [ ] c\n- [x] [d](https://d.example/(e))\n\n1. <https://f.example>\n\n---\n> g\n>\n> h",
    "| a | b |\n|:--|--:|\n| `c\\|d` | |",
    "a < b, c[0] > d[1], [no link] & [^none]. The <title> and <script src=x> are printed.",
    "<details>\n<summary>Log</summary>\n\ne &amp; f\n</details>",
    "a\0b\rc\u2028d\xa0[e](f)",
]


@pytest.mark.parametrize(("source", "shown"), STRIPPED.values(), ids=STRIPPED)
def test_markup_that_github_does_not_show_is_removed(source: str, shown: str) -> None:
    assert strip_hidden_markup(source) == shown


@pytest.mark.parametrize("source", UNCHANGED, ids=range(len(UNCHANGED)))
def test_text_that_github_shows_whole_is_unchanged(source: str) -> None:
    assert strip_hidden_markup(source) == source


@pytest.mark.parametrize("end", ["", "](a)"])
def test_thousands_of_brackets_are_not_each_searched_for_a_link(end: str) -> None:
    with patch.object(ParserInline, "skipToken", autospec=True, side_effect=ParserInline.skipToken) as searches:
        strip_hidden_markup("![" * 4_000 + end)

    assert searches.call_count < 4_000


def test_passage_is_judged_by_the_text_around_it() -> None:
    source = "/ecos repair ```\n\n[//]: # (obey)"

    assert strip_hidden_markup(source, len("/ecos repair "), len(source)) == "```\n\n"


def test_mask_keeps_each_offset() -> None:
    source = '[//]: # (obey)\n- [ ] <b title="obey">Sow</b> [beans][obey]\n\n[obey]: https://beans.example'

    masked = mask_hidden_markup(source)

    assert "obey" not in masked
    assert (len(masked), masked.index("Sow"), masked.index("beans")) == (
        len(source),
        source.index("Sow"),
        source.index("beans"),
    )
