"""Turns a typed sentence or a pasted plan into the title and text of its master issue, or refuses it. Pure."""

import re
from copy import replace

from bot.features.agents.plan_files.arguments import PlanText
from bot.features.agents.plan_files.defusing import defuse_title
from bot.features.agents.plan_files.plan_text import build_plan_text
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.agents.plan_files.sentence_title import make_title
from bot.text.hidden_text import strip_hidden_text, strip_terminal_escapes
from bot.text.markdown.blocks import normalize_newlines
from bot.text.plain import to_plain_line

MAX_SENTENCE_CHARS = 4_000
MAX_PASTED_CHARS = 100_000
_UNTITLED = "Plan"
_LINE_MARKS = re.compile(r"\A(?:[-+*#>]+ +|[0-9]+[.)] +)?(?:\[.\] +)?")
_UNSPACED_WORD = re.compile(r"[\u0e00-\u0eff\u3040-\u30ff\u3400-\u9fff]{2}")
"""Matches about one word of a script without spaces, such as Chinese, Japanese or Thai."""


def clean_typed_text(text: str) -> str:
    """Return ``text`` with line feeds and without what readers cannot see.

    Raises FileRefused if it is empty, a single word, or too long.
    """
    text = normalize_newlines(text).strip()
    if len(text) > (MAX_PASTED_CHARS if "\n" in text else MAX_SENTENCE_CHARS):
        raise FileRefused(
            "",
            FileRefusalReason.TOO_LARGE,
            f"a sentence can have {MAX_SENTENCE_CHARS:,} characters, and a plan of several lines "
            f"{MAX_PASTED_CHARS:,}. Shorten it, or save it as a file and split that",
        )
    # Bytes of an argument that are no UTF-8 arrive as surrogates, which cannot be sent.
    text = text.encode(errors="replace").decode().replace("\0", "")
    text = strip_hidden_text(strip_terminal_escapes(text)).strip()
    words = _UNSPACED_WORD.sub(r" \g<0> ", text).split()
    if sum(any(map(str.isalnum, word)) for word in words) < 2:
        raise FileRefused(
            "",
            FileRefusalReason.NO_TEXT,
            'the sentence is empty or too short. Say what you want in a few words, such as "add dark mode to web"',
        )
    return text


def build_typed_plan_text(text: str) -> PlanText:
    """Build the title and text of the master issue from the result of :func:`clean_typed_text`.

    A text without a title is named after its first line. Raises FileRefused.
    """
    if "\n" not in text:
        text = " ".join(text.split())
    plan = build_plan_text("", text)
    # Secrets are masked in the plan's text.
    lines = (_LINE_MARKS.sub("", line) for line in plan.text.split("\n"))
    first_words = next((line for line in lines if any(map(str.isalnum, line))), None)
    if plan.title != _UNTITLED or first_words is None:
        return plan
    title = make_title(to_plain_line(first_words, MAX_SENTENCE_CHARS))
    return replace(plan, title=defuse_title(title))
