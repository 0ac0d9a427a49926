"""How the text of a plan file is converted into its issue, and how later versions are merged in."""

import pytest

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.plans.file_argument import is_file_argument, parse_file_argument
from bot.features.agents.plan_files.arguments import FileNamed
from bot.features.agents.plan_files.defusing import defuse_markdown
from bot.features.agents.plan_files.merging import fingerprint_lines, merge_file_into_issue
from bot.features.agents.plan_files.plan_text import build_plan_text
from bot.text.escape import format_code_block
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline
from bot.text.plan.source_mark import SourceFileMark, parse_source_file_mark, render_source_file_mark
from bot.text.relations import build_grammar_settings

PLAN = "# Cards\n\n- [ ] Store the cards\n- [x] Choose a format\n- [ ] Show the balance"


@pytest.mark.parametrize(
    ("written", "expected"),
    [
        ("Ask @ana and @shop/team.", "Ask `@ana` and `@shop/team`."),
        ("- [ ] #2 It fits\n\n## Issue #1", "- [ ] №2 It fits\n\n## Issue №1"),
        ("GH-3, \\#4, &#35;5, #6#7, _#888_", "`GH-3`, №4, №5, №6№7, _`#888`_"),
        ("/ecos approve\n/ec\u200bos mute", "`/ecos` approve\n`/ecos` mute"),
        ("> ~~@ana~~", "> ~~`@ana`~~"),
        ("[^1]: @ana", "[^1]: `@ana`"),
        ("A ` and @ana", "A \\` and `@ana`"),
        ("`a`#222`b`", "`a`<!-- -->`#222`<!-- -->`b`"),
        ("| ` | @a | ` |\n|-|-|-|", "| \\` | `@a` | \\` |\n|-|-|-|"),
        ('<div title="#1">@ana</div>', '<div title="#1">@<!-- -->ana</div>'),
        ("Do <!-- unseen -->this\n```\n@ana", "Do this\n```\n@ana\n```"),
    ],
)
def test_mentions_issue_numbers_and_commands_in_a_plan_file_are_neutralized(written, expected):
    assert defuse_markdown(written) == expected


def test_code_urls_and_full_issue_references_in_a_plan_file_are_unchanged():
    text = "`@a #1`, a@b.fr, &#233;, [x](#2-y), https://x.test/@a#3, shop/web#4\n\n    @a"
    assert defuse_markdown(text) == text


@pytest.mark.parametrize("head", ["# {}", '---\ntitle: "{}"\n---'])
def test_mentions_and_issue_numbers_in_a_plan_file_title_are_neutralized(head):
    content = head.format("Plan #2 for @ana, after #1190") + "\n\n- [ ] Store\n- [ ] Show"
    assert build_plan_text("plan.md", content).title == "Plan №2 for `@ana`, after `#1190`"


@pytest.mark.parametrize("tag", ["<script>", "<pre>", "<![CDATA[", "<style>\n\n<textarea>"])
def test_unclosed_html_tag_hides_neither_tasks_nor_the_source_marker(tag):
    text = build_plan_text("plan.md", f"{tag} is refused, says @ana.\n\n{PLAN}").text
    mark = SourceFileMark("a" * 20, "b" * 20, fingerprint_lines(text))

    assert text.endswith(f"is refused, says `@ana`.\n\n{PLAN}")
    assert parse_source_file_mark(f"{text}\n\n{render_source_file_mark(mark)}") == mark


def test_secret_token_in_a_plan_file_does_not_reach_its_issue():
    key = "ghp_" + "aB3dE5fG7hJ9kL1mN2pQ4rS6tU8vW0xY1zC3"
    assert key not in repr(build_plan_text("plan.md", f"# Use {key}\n\n- [ ] Revoke {key}"))


@pytest.mark.parametrize("saved", [PLAN.replace("# ", "#\xa0").replace("- [", "-\xa0["), f"\x1b[1m{PLAN}\x1b[0m"])
def test_non_breaking_spaces_and_ansi_colour_codes_in_a_plan_file_are_normalized(saved):
    assert build_plan_text("plan.md", saved) == build_plan_text("plan.md", PLAN)


def test_source_marker_is_not_recognized_in_a_code_block_or_copied_file_text():
    mark = SourceFileMark("a" * 20, "b" * 20, fingerprint_lines(PLAN))
    line = render_source_file_mark(mark)
    assert parse_source_file_mark(f"Text\r\n\r\n{line}\r\n") == mark
    assert parse_source_file_mark(format_code_block(line)) is None
    assert parse_source_file_mark(defuse_markdown(f"Text\n\n{line}")) is None


@pytest.mark.parametrize(
    ("in_issue", "in_file", "expected"),
    [
        (("[ ] Store", "[x] Store"), ("Cards", "Gifts"), ("# Gifts", "[x] Store")),
        (("cards", "cards (web#3)"), ("[ ] Store", "[x] Store"), ("[x] Store the cards (web#3)",)),
        (("cards", "cards (#3)"), ("the cards", "the gift cards"), ("the gift cards (#3)",)),
        (("balance", "balance\nA note"), ("[x] Choose", "[ ] Choose"), ("[ ] Choose", "A note")),
        (("the balance", "the rest"), ("the balance", "a sum"), ("Show a sum", "Show the rest")),
    ],
)
def test_merge_keeps_edits_from_both_the_issue_and_the_plan_file(in_issue, in_file, expected):
    merged = merge_file_into_issue(fingerprint_lines(PLAN), PLAN.replace(*in_issue), PLAN.replace(*in_file))
    assert all(words in merged for words in expected), merged
    assert merged.count("Store") == 1


def test_merge_does_not_restore_a_line_deleted_in_the_issue_or_the_file():
    in_issue = PLAN.replace("- [ ] Store the cards\n", "")
    in_file = PLAN.replace("- [ ] Show the balance", "- [ ] Print")
    merged = merge_file_into_issue(fingerprint_lines(PLAN), in_issue, in_file)
    assert merged == "# Cards\n\n- [x] Choose a format\n- [ ] Print"


def test_long_plan_file_is_reduced_to_its_outline():
    prose = "Many words about it. " * 1_200
    phases = "".join(f"## Phase {nth}\n\n{prose}\n\n- [ ] Task {nth}\n\n" for nth in (1, 2, 3))
    text = f"---\nstatus: draft\n---\n# Cards\n\n{phases}## Dépendances\n\n- EPIC-02\n"

    plan = build_plan_text("plan.md", text)

    assert (plan.title, plan.is_outline, plan.is_cut) == ("Cards", True, False)
    assert plan.text.startswith("---\nstatus: draft\n---\n")
    assert plan.text.endswith("## Phase 3\n\n- [ ] Task 3\n\n## Dépendances\n\n- EPIC-02")


def test_hash_numbers_in_a_plan_file_refer_to_its_tasks_and_define_their_order():
    text = "## Tasks\n\n- [ ] #1 Base\n- [ ] #2 Screen (depends on #1)"
    found = read_outline(parse_markdown(build_plan_text("plan.md", text).text), build_grammar_settings())
    assert [(ordering.earlier, ordering.later) for ordering in found.sequence] == [((0,), (1,))]


@pytest.mark.parametrize(
    ("argument", "expected"),
    [
        ("api:docs/a b.md", FileNamed("docs/a b.md", "api")),
        ("acme/api:.kiro\\tasks.md", FileNamed(".kiro/tasks.md", "acme/api")),
        ("c:plan.md", FileNamed("plan.md", "c")),
        ("https://github.com/acme/api/blob/a/b/%C3%A9.md#L2", FileNamed("a/b/é.md", "acme/api", has_ref=True)),
    ],
)
def test_file_argument_is_parsed_from_repository_path_or_github_url(argument, expected):
    assert is_file_argument(argument)
    assert parse_file_argument(argument, None, "github.com") == expected


@pytest.mark.parametrize("argument", ["C:\\plans\\x.md", "c:/plans/x.md", "\\\\nas\\plans\\x.md"])
def test_windows_path_is_treated_as_a_local_file(argument):
    with pytest.raises(UserMistake, match="add --repository"):
        parse_file_argument(argument, None, "github.com")


@pytest.mark.parametrize("item", ["api#1", "12", "--issue", "https://github.com/a/b/issues/1#top"])
def test_issue_reference_is_not_treated_as_a_file_argument(item):
    assert not is_file_argument(item)


def test_file_url_on_another_host_is_refused():
    with pytest.raises(Misconfigured, match=r"not on github\.com"):
        parse_file_argument("https://github.com.example.test/acme/api/blob/main/a.md", None, "github.com")
