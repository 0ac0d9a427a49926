"""Copies passages of a plan into an issue, and completes for agents what did not fit on GitHub. Pure.

The copy is one block of code. So it stays exactly as the plan has it, and neither GitHub nor ecos finds a
mention, a command, a link, a task or a heading in it.
"""

from collections.abc import Sequence

from bot.basics.vocabulary import IssueId, Language
from bot.crews.split_draft import Passage
from bot.features.agents.split_drafts.passages.tables import FILED_PASSAGES, STORED_FILES
from bot.features.agents.split_drafts.passages.whole_plan import WholePlan, get_plan_version, read_plan_version
from bot.features.agents.split_drafts.texts import TEXTS
from bot.record.text import TextLookup
from bot.state.model import State
from bot.state.visibility import may_show_code
from bot.text.escape import format_code_block
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.blocks import normalize_newlines, would_last_block_absorb_appended_comment

MAX_COPIED_CHARS = 50_000
"""The maximum length of a copy on GitHub. The rest of a body is for the summary, the footer and additions."""
MAX_COPIED_LINES = 3_000
_MARKUP = compile_lazily(r"^\s*(?:#+|[-+*]|[0-9]+[.)])\s+(?:\[ \])?|\*\*|\.\s*$|[`\\\s]")
_FENCE = compile_lazily(r"```|~~~")


def append_passages(summary: str, passages: Sequence[Passage], whole: WholePlan, language: Language) -> str:
    """Return an issue's ``summary`` with a copy of its ``passages`` below, unless it says all of that already."""
    if not do_passages_add_to(summary, passages, whole):
        return summary
    if would_last_block_absorb_appended_comment(summary, "\n\n"):
        # A fence in the copy would close the summary's open one, and what follows would be live.
        summary = format_code_block(summary)
    copy = _render_copy(_join_passages(passages, whole.lines), language)
    return f"{summary}\n\n{TEXTS[language].from_plan()}\n\n{copy}"


def do_passages_add_to(summary: str, passages: Sequence[Passage], whole: WholePlan) -> bool:
    """Return whether ``passages`` have code, or a line that ``summary`` lacks."""
    text = _join_passages(passages, whole.lines)
    said = "".join(_MARKUP.sub("", line) for line in summary.split("\n"))
    has_more = any(_MARKUP.sub("", line) not in said for line in text.split("\n"))
    return has_more or _FENCE.search(text) is not None


def complete_passages(issue: IssueId, description: str, state: State, get_text: TextLookup) -> str | None:
    """Return the ``description`` of a filed issue with its passages uncut. A copy that somebody edited stays."""
    filed = FILED_PASSAGES.of(state).get(issue)
    if filed is None:
        return None
    if not may_show_code(state, filed.plan.repo, issue.repo):
        return description
    whole = read_plan_version(filed.plan, filed.version, state, get_text)
    copied = _join_passages(filed.passages, whole.lines)
    uncut = _join_passages(filed.passages, whole.text_for_agents.split("\n"))
    description = normalize_newlines(description)
    for copy in {_render_copy(copied, language) for language in Language}:
        description = description.replace(copy, format_code_block(uncut, "markdown"))
    return description


def complete_outline(plan: IssueId, description: str, state: State, get_text: TextLookup) -> str | None:
    """Return the whole text of ``plan``, if its description is only an outline."""
    if plan not in STORED_FILES.of(state):
        return None
    whole = read_plan_version(plan, get_plan_version(plan, state), state, get_text)
    return whole.text_for_agents if whole.is_outline and not whole.lacks_file else None


def _join_passages(passages: Sequence[Passage], lines: Sequence[str]) -> str:
    texts = ("\n".join(lines[passage.first - 1 : passage.last]) for passage in passages)
    return "\n\n".join(text.strip("\n") for text in texts)


def _render_copy(text: str, language: Language) -> str:
    """Render ``text`` as a block of code. If it is too long for an issue, render its beginning and say so."""
    text = text.replace("<!-- ecos", "<!--  ecos")  # ecos finds some of its markers even in code
    shown = "\n".join(text.split("\n")[:MAX_COPIED_LINES])
    while len(block := format_code_block(shown, "markdown")) > MAX_COPIED_CHARS:
        shown = shown[: min(len(shown), MAX_COPIED_CHARS) * 19 // 20]
        shown = shown.rpartition("\n")[0] or shown
    return block if shown == text else f"{block}\n\n{TEXTS[language].passage_cut()}"
