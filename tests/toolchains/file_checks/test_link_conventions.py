"""New links resolve as the links of the base do."""

import pytest

from bot.toolchains.file_checks.dead_links import LinkCheck
from bot.toolchains.file_checks.file_tree import FileTree
from bot.toolchains.file_checks.link_conventions import LinkConventions, choose_sample
from bot.toolchains.file_checks.real_links import list_links_of_pages, locate_real_links
from bot.toolchains.file_checks.text_file import BeyondLimits, TextFile

VAULT = {"vault/.obsidian/app.json": "", "vault/bread/Rye bread.md": "", "vault/files/crust.png": "", "Other.md": ""}
SITE = {"docs/guide/a.md": "", "docs/guide/b.md": "", "docs/api/c.md": "", "docs/top.md": ""}


def list_dead_targets(before, change, check_time=lambda: None):
    """List the dead links after ``change``, in which None deletes a file."""
    after = {path: text for path, text in (before | change).items() if text is not None}
    trees = [FileTree(dict.fromkeys(files, False)) for files in (before, after)]
    sample = {path: before[path].encode() for path in choose_sample(trees[0], change)}
    conventions = LinkConventions(*trees, list_links_of_pages(sample), check_time)
    dead = []
    for path, text in after.items():
        old = TextFile(path, before.get(path, ""))
        targets = LinkCheck(*trees).find_dead_targets(old, TextFile(path, text), conventions)
        dead += [target for target, _ in locate_real_links(TextFile(path, text), targets)]
    return dead


@pytest.mark.parametrize("evidence", [{"docs/guide/a.md": "[b](guide/b.md)"}, {"docs/_sidebar.md": ""}])
def test_link_may_start_at_the_root_of_a_site_that_reads_links_so(evidence):
    change = {"docs/api/new.md": "[a](guide/a.md) [top](top) [no](guide/no.md)", "new.md": "[a](guide/a.md)"}

    assert list_dead_targets(SITE | evidence, change) == ["guide/no.md", "guide/a.md"]


@pytest.mark.parametrize(
    "evidence",
    [
        {},
        {"docs/guide/a.md": "`[b](guide/b.md)`\n```\n[c](api/c.md)\n```"},
        {
            "docs/guide/a.md": "[mistake](guide/b.md) [b](b.md) [c](../api/c.md) [top](../top.md)",
            "docs/api/c.md": "[a](../guide/a.md) [b](../guide/b.md)",
        },
    ],
)
def test_example_or_single_mistake_of_the_base_is_no_convention(evidence):
    assert list_dead_targets(SITE | evidence, {"docs/api/new.md": "[a](guide/a.md)"}) == ["guide/a.md"]


@pytest.mark.parametrize("evidence", [{"docs/guide/a.md": "[c](c.md)"}, {f"{day}.md": "[[c]]" for day in range(10)}])
def test_link_may_have_a_bare_name_if_those_of_the_base_have(evidence):
    change = {"new.md": "[b](b.md) [no](no.md)"}

    assert list_dead_targets(SITE | evidence, change) == ["no.md"]
    assert list_dead_targets(SITE, change) == ["b.md", "no.md"]


@pytest.mark.parametrize(
    "text",
    [
        "[[Rye bread]] [[rye BREAD#Crust|the crust]] [[bread/Rye bread.md]] [[Rye bread^block]] [[#Top]]",
        "![[crust.png|200]] ![a](crust.png) [a](Rye%20bread.md) [[../bread/Rye bread]] [[/files/crust.png]]",
        "<code>[[No]]</code> [[baking]]\n\n[baking]: <../bread/Rye bread.md>",
        "$x[[i]]$ %% [[Later]] %% [[2]][note]\n\n$$\na[[1]]\n$$\n\n    [[source]]",
        "---\nabout: Write `[[No]]`\n---\n",
        "| a |\n|---|\n| [[Rye bread\\|rye]] |",
        "`[[No]]` \\[[No]] [[1]](https://example.org) [[{{title}}]] [[toc]] <!-- [[No]] -->\n```\n[[No]]\n```",
    ],
)
def test_link_in_a_vault_finds_its_note_by_name(text):
    assert list_dead_targets(VAULT, {"vault/daily/new.md": text}) == []


@pytest.mark.parametrize(
    ("text", "target"),
    [
        ("[[Rye#Crust|rye]]", "[[Rye]]"),
        ("![[crumb.png]]", "[[crumb.png]]"),
        ("[[cake/Rye bread]]", "[[cake/Rye bread]]"),
        ("[[Other]]", "[[Other]]"),
        ("[crop:: [[Rye]]] costs $5 or $6", "[[Rye]]"),
        ("# Crops\n\n\t- [[Rye]]", "[[Rye]]"),
        ("- Crops\n\n    [[Rye]]", "[[Rye]]"),
        ('---\nrelated:\n    - "[[Rye]]"\n---\n', "[[Rye]]"),
        ("[^1]: [[Rye]]", "[[Rye]]"),
        ('---\nrelated: "[[Rye]]"\n---\n', "[[Rye]]"),
    ],
)
def test_wiki_link_to_nothing_is_dead_in_a_vault_and_text_elsewhere(text, target):
    assert list_dead_targets(VAULT, {"vault/new.md": text}) == [target]
    assert list_dead_targets(VAULT, {"new.md": text.replace("Other", "No")}) == []


def test_wiki_links_are_checked_where_the_base_has_one_that_works():
    assert list_dead_targets(SITE | {"docs/top.md": "[[a]]"}, {"new.md": "[[b]] [[no]]"}) == ["[[no]]"]
    assert list_dead_targets(SITE | {"docs/top.md": "[[none]]"}, {"new.md": "[[no]]"}) == []


def test_note_may_be_unwritten_where_many_are_but_the_work_may_not_remove_one():
    before = VAULT | {"vault/Home.md": "[[Oats]] [[Spelt]] [[Barley]] [[rye bread]]"}
    renaming = {"vault/bread/Rye bread.md": None, "vault/bread/Rye.md": "[[Rye bread]]"}

    assert list_dead_targets(before, {"vault/new.md": "[[Millet]] ![[millet.png]]"}) == ["[[millet.png]]"]
    assert list_dead_targets(before, renaming) == ["[[rye bread]]", "[[Rye bread]]"]


def test_note_that_moves_keeps_its_links_by_name():
    before = VAULT | {"vault/bread/Home.md": "[[Rye bread]] [a](<Rye bread.md>) [[bread/Rye bread]]"}
    move = {"vault/bread/Rye bread.md": None, "vault/baking/Rye bread.md": ""}

    assert list_dead_targets(before, move) == ["[[bread/Rye bread]]"]


def test_namesake_in_another_top_folder_does_not_stand_in_for_a_renamed_note():
    before = {"en/Home.md": "[[Sync]]", "en/tools/Sync.md": "", "fr/outils/Sync.md": ""}

    assert list_dead_targets(before, {"en/tools/Sync.md": None, "en/tools/Backup.md": ""}) == ["[[Sync]]"]
    assert list_dead_targets(before, {"en/tools/Sync.md": None, "shared/Sync.md": ""}) == []


def test_one_stray_link_excuses_no_link_that_a_move_breaks_on_github():
    before = {"README.md": "[stray](setup.md) [a](CHANGES.md)", "docs/setup.md": "", "CHANGES.md": ""}

    assert list_dead_targets(before, {"CHANGES.md": None, "docs/CHANGES.md": ""}) == ["CHANGES.md"]


def test_unrelated_namesake_or_the_trash_does_not_stand_in_for_a_deleted_file():
    before = VAULT | {"vault/a/Home.md": "[a](run.py) [[Rye bread]]", "vault/a/run.py": "", "vault/b/run.py": ""}
    change = {"vault/a/run.py": None, "vault/bread/Rye bread.md": None, "vault/.trash/Rye bread.md": ""}

    assert list_dead_targets(before, change) == ["run.py", "[[Rye bread]]"]


def test_wiki_link_outside_of_a_vault_finds_a_file_with_dashes_unless_it_had_spaces():
    before = {"Home.md": "[[First Steps]] [[Last Steps]]", "First-Steps.md": "", "Last Steps.md": ""}

    assert list_dead_targets(before, {"New-Page.md": "[[New Page]]"}) == []
    assert list_dead_targets(before, {"First-Steps.md": None}) == ["[[First Steps]]"]
    assert list_dead_targets(before, {"Last Steps.md": None, "Last-Steps.md": ""}) == ["[[Last Steps]]"]


def test_new_address_is_not_judged_on_a_site_that_computes_many():
    before = {"_config.yml": "", "blog/index.md": "[a](/blog/2026/a/) [b](/blog/2026/b/) [c](/feed.xml)"}

    assert list_dead_targets(before, {"new.md": "[d](/blog/2027/d/) [e](e.md)"}) == ["e.md"]


def test_accent_that_macos_has_written_apart_is_the_same_letter():
    before = VAULT | {"vault/Cafe\u0301.md": "", "vault/Home.md": "[[caf\xe9]]"}

    assert list_dead_targets(before, {"vault/new.md": "[[CAF\xc9]]"}) == []
    assert list_dead_targets(before, {"vault/Cafe\u0301.md": None}) == ["[[caf\xe9]]"]


def test_word_or_note_that_the_base_links_to_without_having_it_is_no_news():
    assert list_dead_targets(SITE | {"docs/top.md": "[a](g) [a](no.md)"}, {"new.md": "[a](g) [a](h) [a](no.md)"}) == [
        "h",
        "no.md",
    ]
    assert list_dead_targets(VAULT | {"vault/Home.md": "[[Oats]]"}, {"vault/new.md": "[[oats]] [[Ots]]"}) == ["[[Ots]]"]


def test_links_of_a_template_are_for_the_place_of_its_copy():
    assert list_dead_targets(SITE, {"templates/plan.md": "[a](spec.md)", "plan-template.md": "[a](spec.md)"}) == []
    assert list_dead_targets(SITE | {"hugo.toml": ""}, {"templates/plan.md": "[a](spec.md)"}) == ["spec.md"]


def test_sample_of_a_large_repository_is_small_and_has_the_pages_near_the_change():
    base = FileTree({f"part{number // 100:03}/page{number:05}.md": False for number in range(20_000)})

    sample = choose_sample(base, ["part123/page12345a.md"])

    assert len(sample) <= 201
    assert {"part000/page00000.md", "part123/page12345.md", "part123/page12346.md"} <= set(sample)


def test_search_ends_when_its_time_is_over():
    def check_time():
        raise BeyondLimits

    with pytest.raises(BeyondLimits):
        list_dead_targets(SITE, {"new.md": "[a](no.md)"}, check_time)


@pytest.mark.parametrize(
    ("text", "is_link"),
    [
        ("It grew by 5%% a year.\n\nLINK\n\nOr by 6%%", True),
        ("The shell's id is $$.\n\nLINK\n\n$$\na\n$$", True),
        ("| a | b |\n|---|---|\n| a | $$ |\n| LINK | $$ |", True),
        ("- $$\n- LINK\n- $$", True),
        ("`%%` LINK `%%` and \\$$ LINK \\$$", True),
        ('Set $A, see LINK, and set "$B".', True),
        ("\\` LINK \\`", True),
        ("`a``b` LINK `c`", True),
        ("1. a\n\n   b\n\n    LINK", True),
        ("# Crops\n\t- a\n\t\t- LINK", True),
        ("".join(f"{'  ' * depth}- a\n" for depth in range(15)) + f"{'  ' * 15}- LINK", True),
        ("`<!--` a\n\nLINK\n\n-->", True),
        ("`a\nLINK`", False),
        ("```\nLINK", False),
        ("- ~~~\n  LINK\n  ~~~", False),
        ("> a\n>\n>     LINK", False),
        ("# Title\n    LINK", False),
        ("- a\n\n      LINK", False),
        ("<pre>\n\nLINK\n</pre>", False),
        ("a %% b\nLINK %% c", False),
        ("%% a\n\nLINK\n\n- b\n%%", False),
        ("$$\na\n\nLINK\n$$", False),
    ],
    ids=lambda value: str(value)[:20],
)
@pytest.mark.parametrize(("link", "target"), [("[[No]]", "[[No]]"), ("[a](no.md)", "no.md")])
def test_wiki_links_and_ordinary_ones_are_hidden_by_the_same_code_comments_and_formulas(text, is_link, link, target):
    page = text.replace("LINK", link)

    assert list_dead_targets(VAULT, {"vault/new.md": page}) == ([target] if is_link else [])
    assert bool(list_links_of_pages({"a.md": page.encode()})["a.md"]) is is_link


def test_of_long_pages_the_sample_has_the_first_links():
    pages = {"long.md": b"[a](a.md) `b`\n\n" + b"a" * 2_000_000 + b" [c](c.md)", "short.md": b"`a` [b](b.md)"}

    assert list_links_of_pages(pages) == {"long.md": [("a.md", False)], "short.md": [("b.md", False)]}


@pytest.mark.parametrize(
    ("text", "dead"),
    [
        ("$5, see [a](a.md), or 6$", ["a.md"]),
        ("$5, see ![a](img/a.png#top), or 6$", ["img/a.png#top"]),
        ("$5, see [a], or 6$\n\n[a]: a.md", ["a.md"]),
        ("$E[f](x)$, $g[i](0.5)$ and $h[i](a/b)$", []),
        ("$$ [a](a.md) $$ `$5 [a](a.md) 6$`", []),
    ],
)
def test_link_to_a_file_between_two_single_dollar_signs_is_no_formula(text, dead):
    assert list_dead_targets(VAULT, {"vault/new.md": text}) == dead


def build_themed_site(theme, count, start=""):
    """Return a site with ``count`` pages, each of which shows a picture from the folder ``theme``."""
    files = {"mkdocs.yml": ""}
    for number in range(count):
        files |= {f"docs/{number}.md": f"![a]({start}img/{number}.svg)", f"{theme}/img/{number}.svg": ""}
    return files


@pytest.mark.parametrize(("theme", "start"), [("theme", ""), ("docs/.overrides", "/"), ("site/material", "../")])
def test_picture_may_be_in_the_folder_from_which_the_site_serves_those_of_the_base(theme, start):
    text = "![a](../img/new.svg) ![b](/img/new.svg) ![no](../img/old.svg) ![no](../img/no.svg) [no](../img/a.md)"
    change = {"docs/guide/new.md": text, f"{theme}/img/new.svg": "", "old/img/old.svg": "", f"{theme}/img/a.md": ""}

    dead = list_dead_targets(build_themed_site(theme, 2, start), change)

    assert dead == ["../img/old.svg", "../img/no.svg", "../img/a.md"]


def test_picture_of_the_theme_may_be_moved_there_but_not_deleted():
    before = build_themed_site("theme", 3) | {"docs/a.md": "![a](img/a.svg)", "docs/img/a.svg": ""}
    change = {"docs/img/a.svg": None, "theme/img/a.svg": "", "theme/img/0.svg": None}

    assert list_dead_targets(before, change) == ["img/0.svg"]


@pytest.mark.parametrize(
    "change_of_base",
    [{"mkdocs.yml": None}, {f"docs/ok{number}.md": "![a](ok.svg)" for number in range(5)} | {"docs/ok.svg": ""}],
    ids=["no site", "a single mistake"],
)
def test_picture_in_another_folder_is_dead_unless_a_site_has_that_habit(change_of_base):
    before = {path: text for path, text in (build_themed_site("theme", 1) | change_of_base).items() if text is not None}

    assert list_dead_targets(before, {"docs/new.md": "![a](img/new.svg)", "theme/img/new.svg": ""}) == ["img/new.svg"]
