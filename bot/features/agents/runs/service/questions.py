"""Words the question to a person about a run, in the language of the issue's repository."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.runs.texts import render_question, render_script_question
from bot.record.text import Text
from bot.state.feature_tables.attempts import (
    InterventionReason,
)
from bot.state.feature_tables.run_requests import find_script
from bot.state.repo_settings import resolve_settings
from bot.state.views import get_issue_ref


def get_item_language(caller: Caller, item: IssueId) -> Language:
    """Return the language that is configured for the repository of ``item``."""
    return resolve_settings(caller.state, caller.state.repositories[item.repo].snapshot).language


def build_question_texts(
    calls: Calls, caller: Caller, item: IssueId, need: InterventionReason | None
) -> tuple[Text, ...]:
    """Return the question to a person about ``need`` as a tuple of one text to store, or of none without a need."""
    if need is None:
        return ()
    language = get_item_language(caller, item)
    name = str(get_issue_ref(caller.state, item))
    if find_script(item, caller.state):
        question = render_script_question(need, name, caller.state.policy.agent_rules.runner_label, language)
    else:
        question = render_question(need, name, language)
    return (calls.build_text(question, item),)
