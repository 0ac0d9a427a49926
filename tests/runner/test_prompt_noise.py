"""The prompt has none of ecos's footers, and says each title and criterion once."""

import pytest

import bot.github.own.seal
from bot.basics.vocabulary import Instant, Language
from bot.features.agents.plan_files.master_issue import TEXTS as PLAN_FILE_TEXTS
from bot.features.agents.split_drafts.texts import TEXTS as SPLIT_TEXTS
from bot.github.own.seal import append_seal
from bot.runner.prompts.task import AttemptSituation, render_prompt
from bot.text.hidden_text import mark_block_quotes_as_untrusted, strip_hidden_text
from bot.text.templates import Markdown, MessageTemplates


def seal_and_read(text, language):
    """Return ``text`` as ``context`` has it once ecos has written it with a person's token."""
    note = MessageTemplates(bot.github.own.seal.__file__)[language].note()
    sealed = append_seal(text, note, b"key", Instant(1), "place")
    return mark_block_quotes_as_untrusted(strip_hidden_text(sealed))


def build_filed_issue(title, language):
    say = SPLIT_TEXTS[language]
    paragraphs = (
        say.line_body(words=Markdown(f"`web: {title}`"), above=Markdown("`Phase 1`")),
        say.own_criteria(),
        f"- {title} works",
        say.shared_criteria(),
        "- Nothing is rounded up",
        "---\n" + say.footer(name=Markdown("acme/api#1"), draft="0a754f4b", login="anna"),
    )
    return {"title": title, "text": seal_and_read("\n\n".join(map(str, paragraphs)), language)}


def render_quoted_part(context):
    return render_prompt(AttemptSituation("acme/web#7", "main"), context).partition("## The issue\n")[2]


@pytest.mark.parametrize("language", Language)
def test_repair_prompt_of_a_split_plan_has_no_footer_and_each_title_and_criterion_once(language):
    say = SPLIT_TEXTS[language]
    source = PLAN_FILE_TEXTS[language].source(name="plan.md", version="f31fcf2", is_outline=False, is_cut=False)
    plan = (
        f"# Halves\n\n- [ ] web: Show it\n  - {say.own_criteria()}\n    - [ ] Show it works\n\n"
        f"## {say.own_criteria()}\n- [x] **Nothing** is\n  rounded up\n- [ ] It is fast\n\n> {source}"
    )
    other_issue = {"item": "acme/web#8"} | build_filed_issue("Print it", language)
    context = build_filed_issue("Show it", language) | {
        "joined_issues": [other_issue],
        "blockers": [{"item": "acme/web#8", "title": "Print it"}],
        "plan": [{"title": "Halves", "text": seal_and_read(plan, language)}],
        "pull_requests": [{"item": "acme/web#9", "title": "Halves"}],
    }

    prompt = render_quoted_part(context)

    assert "ecos" not in prompt
    assert "\n>\n>\n" not in prompt
    once = ("Halves", "rounded up", "Show it works", "It is fast", say.shared_criteria())
    assert [text for text in once if prompt.count(text) != 1] == []
    assert not {"> Show it", "> Print it"} & {*prompt.splitlines()}
    assert "> - [ ] web: Show it\n" in prompt


@pytest.mark.parametrize(
    "text",
    [
        "Fix the prefix of `Fix it`",
        "Steps:\n\n- Run it",
        "## Acceptance criteria\n- x > 1",
        "```\nAcceptance criteria:\n- x < 1\n\n\n\n```",
        "Text\n\n---\nPart of acme/api#1. See `0a754f4b`.\n\n<sub>Thanks to ecos</sub>",
    ],
)
def test_prompt_keeps_a_persons_text_that_only_resembles_noise(text):
    issue = {"title": "First", "text": "Steps:\n\n- Run it\n\nAcceptance criteria:\n\n- x < 1"}

    prompt = render_quoted_part(issue | {"plan": [{"title": "Fix", "text": text}]})

    quoted_lines = (f"> {line}".rstrip() for line in ("Fix", "", *text.splitlines()))
    assert prompt.endswith("\n".join(quoted_lines) + "\n")


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("title", ["Bake rye in all ovens", "Bake rye in…", "Bake rye in all"])
def test_worker_reads_the_sentence_of_its_plan_once(language, title):
    sentence = "Bake rye in all ovens."
    source = PLAN_FILE_TEXTS[language].typed_source(names=Markdown("`acme/web`"), version="f31fcf2", is_outline=False)
    copy = f"{SPLIT_TEXTS[language].from_plan()}\n\n```markdown\n{sentence}\n```"
    context = {
        "title": "Heat the oven",
        "text": f"It is cold.\n\n{copy}",
        "joined_issues": [{"title": "Knead", "text": f"It is lumpy.\n\n{copy}"}],
        "plan": [{"title": title, "origin": "agent", "text": seal_and_read(f"{sentence}\n\n> {source}", language)}],
        "pull_requests": [{"title": title}],
    }

    prompt = render_quoted_part(context)

    assert [prompt.count(text) for text in ("Bake rye", sentence, "It is lumpy.", "f31fcf2")] == [1, 1, 1, 0]
    assert "### agent\n\nIt says only what the issue above quotes from it.\n" in prompt


def test_plan_is_shown_if_the_issue_has_a_copy_of_only_a_part():
    context = {"text": "The plan says:\n\n```markdown\nBake rye.\n```", "plan": [{"text": "Bake rye.\n\nSell it."}]}

    assert render_quoted_part(context).endswith("> Bake rye.\n>\n> Sell it.\n")
