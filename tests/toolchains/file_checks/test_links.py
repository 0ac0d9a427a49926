"""Which links of a Markdown file are newly dead."""

from collections.abc import Collection

import pytest

from bot.toolchains.file_checks.dead_links import LinkCheck
from bot.toolchains.file_checks.file_tree import FileTree
from bot.toolchains.file_checks.link_conventions import LinkConventions
from bot.toolchains.file_checks.link_targets import MAX_LINKS
from bot.toolchains.file_checks.real_links import locate_real_links
from bot.toolchains.file_checks.text_file import BeyondLimits, TextFile

PAGE = "docs/a.md"
PATHS = {PAGE, "LICENSE", "docs/b.md", "docs/é (1).md", "docs/guide/README.md", "docs/img/c.png", "static/d.png", "sub"}


def find_dead_lines(
    text: str, old: TextFile | None = None, *, gone: Collection[str] = (), added: Collection[str] = ()
) -> list[int]:
    before, after = (FileTree({path: path == "sub" for path in paths}) for paths in (PATHS, {*PATHS, *added} - {*gone}))
    conventions = LinkConventions(before, after, {}, lambda: None)
    targets = LinkCheck(before, after).find_dead_targets(old, TextFile(PAGE, text), conventions)
    return [line for _, line in locate_real_links(TextFile(PAGE, text), targets)]


@pytest.mark.parametrize(
    ("text", "line"),
    [
        ("`[a](no.md)` and\nthen [a](no.md 'title')", 2),
        ("---\na: '[a](no.md)'\n---\n![a](no.png)", 4),
        ("[![a](img/c.png)](no.md#top)", 1),
        ("[a][x]\n\n[x]: <no such.md>", 3),
        ('<p>\n<IMG alt="a" SRC="no.png">\n</p>', 2),
        ("A <a href=no.md>link</a>", 1),
        ("| a |\n|---|\n| [a](B.md) |", 3),
        ("> - [a](\n>   /docs/no.md)", 2),
        ("[a](../b.md)", 1),
        ("[a](../img/c.png)", 1),
        ("[a](no.html)", 1),
        ("[a](no/)", 1),
        ("[a](b.md/c.md)", 1),
    ],
)
def test_new_link_to_nothing_is_dead(text: str, line: int) -> None:
    assert find_dead_lines(text) == [line]
    assert find_dead_lines(f"{text}\n", TextFile(PAGE, text)) == []


@pytest.mark.parametrize(
    "text",
    [
        "[a](b.md#top) [a](./b.md?plain=1) [a](#top) [a]() [a](.) [a](..) [a](/) [a](img/) [a](/docs/b.md)",
        "[a](%C3%A9%20(1).md) [a](<é (1).md>) [a](&eacute;%20\\(1\\).md)",
        "[a](https://example.org/no.md) [a](//example.org/no.md) [a](mailto:ann@example.org)",
        "[a](../../../issues) [a](../sub/any.md)",
        "[a]({{ site.url }}/no.md) [a]({{url}}/no.md) <a href='{% url x %}'>a</a> [a](${BASE}/no.md)",
        "[a](url) ![a](thumbnail_url) [[no]] and `[[ -f no ]]`",
        "[a](b) [a](b/) [a](b.html) [a](../b/) [a](guide/index.html) [a](/b) [a](/d.png) [a](/blog/post)",
        "```\n[a](no.md)\n```\n\n    [a](no.md)\n\n`<img src='no.png'>` \\[a](no.md)",
        "<!-- [a](no.md) <img src='no.png'> -->\n\n[unused]: no.md",
        "A[^1] and $E[f](x)$\n\n[^1]: Ibidem",
    ],
)
def test_link_that_leads_somewhere_or_is_none_is_not_dead(text: str) -> None:
    assert find_dead_lines(text) == []


@pytest.mark.parametrize("text", ['<img src="../img/c.png">', "[a](../reference/types.html)"])
def test_link_that_works_only_on_a_site_needs_a_site(text: str) -> None:
    assert find_dead_lines(text) == [1]
    assert find_dead_lines(text, added=["mkdocs.yml"]) == []


@pytest.mark.parametrize(
    ("target", "gone"),
    [
        ("b.md#top", "docs/b.md"),
        ("b.html", "docs/b.md"),
        ("/b/", "docs/b.md"),
        ("%C3%A9%20(1).md", "docs/é (1).md"),
        ("img/", "docs/img/c.png"),
        ("guide/index.html", "docs/guide/README.md"),
        ("../sub/any.md", "sub"),
        ("../LICENSE", "LICENSE"),
    ],
)
def test_link_of_an_unchanged_file_to_what_has_gone_is_dead(target: str, gone: str) -> None:
    text = f"[dead before](no/b.md)\n[a]({target})"

    assert find_dead_lines(text, TextFile(PAGE, text), gone=[gone], added=["LICENSE.md"]) == [2]


def test_moved_file_has_dead_links_only_where_they_worked() -> None:
    old = TextFile("docs/guide/a.md", "[a](../../LICENSE)\n[a](../b.md)\n[a](../no.md)")

    assert find_dead_lines("[a](../../LICENSE)\n[a](../b.md)\n[a](no.md)", old) == [1, 2]


def test_file_with_too_many_links_is_beyond_the_limits() -> None:
    with pytest.raises(BeyondLimits):
        find_dead_lines("[](a)" * (MAX_LINKS + 1))


def test_each_line_with_the_same_dead_link_is_a_fault():
    assert find_dead_lines("[a](no.md) and [b](no.md)\n`[c](no.md)`\n[d](no.md)") == [1, 3]
