"""Tells people of the changes that were left out when an attempt has published nothing."""

from contextlib import suppress
from functools import partial

from bot.api.arguments import MAX_TEXT_LENGTHS
from bot.basics.errors import Outage
from bot.basics.vocabulary import Language
from bot.findings.markdown import render_details
from bot.findings.wording import word_unpublished
from bot.record.proof import UnpublishedChange, clean_record
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.publishing.description import get_earlier_unpublished
from bot.runner.publishing.pushed_work import sanitize_text
from bot.runner_api.runs import AttemptSpec
from bot.text.plain import truncate_line
from bot.text.templates import MessageTemplates

_TEXTS = MessageTemplates(__file__)
_MAX_LIST_CHARS = 1_500
_MAX_PATH_CHARS = 120


async def add_unpublished_list(parts: RunnerParts, spec: AttemptSpec, workspace: Workspace, words: str) -> str:
    """Return an agent's reply or question, followed by its unpublished changes that no verdict shows."""
    changes: tuple[UnpublishedChange, ...] = ()
    with suppress(Outage):  # A damaged workspace must not cost the words.
        await workspace.collect_changes()
        changes = tuple(row for row in await workspace.list_unpublished() if row not in get_earlier_unpublished(spec))
    if not changes:
        return words
    clean = partial(sanitize_text, parts, spec, workspace)
    language = Language(spec.language)
    remarks = word_unpublished(clean_record(changes, clean, _MAX_PATH_CHARS), language)
    ending = f"\n\n{_TEXTS[language].unpublished()}\n{render_details(remarks, language, _MAX_LIST_CHARS)}"
    return (truncate_line(clean(words), MAX_TEXT_LENGTHS["question"] - len(ending) - 1) + ending).strip()
