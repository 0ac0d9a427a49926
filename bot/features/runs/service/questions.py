"""Words the question to a person about a run, in the language of the issue's repository."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.features.runs.texts import render_question
from bot.record.text import Text
from bot.state.feature_tables.attempts import (
    InterventionReason,
)
from bot.state.repo_settings import resolve_settings
from bot.vocabulary import IssueId, Language


def get_item_language(caller: Caller, item: IssueId) -> Language:
    """Return the language that is configured for the repository of ``item``."""
    return resolve_settings(caller.state, caller.state.repositories[item.repo].snapshot).language


def build_question_texts(
    calls: Calls, caller: Caller, item: IssueId, need: InterventionReason | None
) -> tuple[Text, ...]:
    """Return the question to a person about ``need`` as a tuple of one text to store, or of none without a need."""
    return (calls.build_text(render_question(need, get_item_language(caller, item)), item),) if need else ()
