"""Words whether ecos tests the merge of a pull request and updates its branch."""

from bot.state.feature_tables.merge_tests import MergeTestOutcome, list_finished_tests
from bot.state.feature_tables.merges import MergeStage, MergeTestPlan, PinnedPull
from bot.state.model import State
from bot.text.templates import Markdown, MessageTemplates
from bot.vocabulary import Language

_TEXTS = MessageTemplates(__file__)
_OUTCOMES_WITHOUT_VERDICT = (MergeTestOutcome.BASE_FAILS, MergeTestOutcome.NO_COMMAND)


def announce_test(plan: MergeTestPlan, language: Language) -> Markdown:
    """Return the sentence that says who tests a merge, or why nobody does. Older requests have none."""
    if plan.untested:
        return _TEXTS[language].untested_announced(why=plan.untested.value)
    if plan.comes_late:
        return _TEXTS[language].late_test_announced(profile=plan.profile)
    return _TEXTS[language].test_announced(profile=plan.profile) if plan.profile else Markdown("")


def announce_update(pinned: PinnedPull, language: Language) -> Markdown:
    """Return the sentence that announces a merge of the base into the branch, if the request covers one."""
    return _TEXTS[language].update_announced() if pinned.may_update else Markdown("")


def explain_untested_merge(pinned: PinnedPull, state: State, language: Language) -> Markdown | None:
    """Say why a pull request was merged without the pass that its list promised, in the words after its name."""
    tests = list_finished_tests(pinned.pull, state)
    if pinned.stage is not MergeStage.MERGED or not tests:
        return None
    is_current = tests[-1].files[0].commits[0] == pinned.judged_base
    if is_current and tests[-1].outcome in _OUTCOMES_WITHOUT_VERDICT:
        return _TEXTS[language].merged_untested(why=tests[-1].outcome.value)
    return None
