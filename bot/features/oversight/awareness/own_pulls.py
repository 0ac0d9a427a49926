"""Says what ecos knows against a person's pull request, without asking GitHub. Pure."""

from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.runs.head_tests.result import HeadOutcome, judge_head
from bot.features.oversight.awareness.ranking import MAX_NAMED_ITEMS, TEXTS
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.ci_runs import judge_stored_checks
from bot.state.feature_tables.repairs import RepairReason, is_persons_pull, list_open_repair_requests
from bot.text.templates import Markdown


def describe_flaw(pull: IssueId, audience: Audience, language: Language) -> Markdown | None:
    """Say what would stop the merge of a person's ``pull`` first, in the words after its name, if anything would."""
    state = audience.state
    if not is_persons_pull(pull, state):
        return None
    texts = TEXTS[language]
    result = judge_head(pull, state.head_commits.get(pull, ""), state, audience.words)
    flaws = {request.flaw for request in list_open_repair_requests(pull, state)}
    if result.outcome is HeadOutcome.CONFLICT or RepairReason.CONFLICTS in flaws:
        return texts.has_conflict()
    if result.outcome is HeadOutcome.FAILED:
        names = result.names[:MAX_NAMED_ITEMS] if audience.may_read_code(pull.repo) else ()
        return texts.fails_tests(names=names, has_more=result.count > len(names))
    red = judge_stored_checks(pull, state, read_text=audience.words).failed
    if failed := [check for check in red if check.why_unstarted is None]:
        return texts.has_failed_check(name=failed[0].name)
    return texts.has_unstarted_check(name=red[0].name) if red else None
