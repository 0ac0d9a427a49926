"""Words the question to a person about a run, in the language of the issue's repository."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.vocabulary import IssueId, Language, RepoId, Visibility
from bot.features.agents.runs.texts import render_question, render_script_question
from bot.features.agents.tools.disclosure import find_hidden_repository_name
from bot.record.clients import AgentAttemptEnding
from bot.record.reverts import REVERT_PROFILE
from bot.record.text import Text
from bot.runner_api.runs import ScriptFailure
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason
from bot.state.feature_tables.run_requests import find_script
from bot.state.repo_settings import resolve_settings
from bot.state.views import get_issue_ref
from bot.state.visibility import may_show_code


def get_item_language(caller: Caller, item: IssueId) -> Language:
    """Return the language that is configured for the repository of ``item``."""
    return resolve_settings(caller.state, caller.state.repositories[item.repo].snapshot).language


def build_question_texts(
    calls: Calls,
    caller: Caller,
    item: IssueId,
    need: InterventionReason | None,
    *,
    ending: AgentAttemptEnding | None = None,
    failure: ScriptFailure | None = None,
) -> tuple[Text, ...]:
    """Return the question to a person about ``need`` as a tuple of one text to store, or of none without a need.

    ``ending`` and ``failure`` are those of the attempt that is ending, if there is one.
    """
    if need is None:
        return ()
    language = get_item_language(caller, item)
    name = str(get_issue_ref(caller.state, item))
    if script := find_script(item, caller.state):
        run = AGENT_RUNS.of(caller.state).get(item)
        if ending is None and run and run.attempts:
            ending = run.attempts[-1].ending
        shown = _select_what_readers_may_see(caller, item, failure or ScriptFailure())
        label = caller.state.policy.agent_rules.runner_label
        question = render_script_question(
            need, name, label, language, ending=ending, failure=shown, is_revert=script == REVERT_PROFILE
        )
    else:
        question = render_question(need, name, language)
    return (calls.build_text(question, item),)


def _select_what_readers_may_see(caller: Caller, item: IssueId, failure: ScriptFailure) -> ScriptFailure:
    """Return ``failure``, or only its exit code if its texts may tell what the readers of ``item`` must not know.

    A public repository gets only the exit code, since a script and its output are the user's own. Of a revert, which
    is ecos's script, it also gets the cause.
    """
    state = caller.state
    is_public = state.repositories[item.repo].snapshot.visibility is Visibility.PUBLIC
    may_quote_hidden_code = not all(may_show_code(state, RepoId(source), item.repo) for source in failure.sources)
    words = "\n".join((failure.detail, failure.output, *failure.failed_tests))
    hidden_name = find_hidden_repository_name(caller, words, item.repo)
    if not (is_public or may_quote_hidden_code or hidden_name):
        return failure
    may_name_cause = find_script(item, state) == REVERT_PROFILE and not hidden_name
    return ScriptFailure(exit_code=failure.exit_code, detail=failure.detail if may_name_cause else "")
