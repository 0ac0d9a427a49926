"""Words whether ecos tests the merge of a pull request and updates its branch."""

from bot.basics.vocabulary import IssueId, Language
from bot.findings.finding import Finding
from bot.findings.foreign_commits import KINDS_THAT_STOP_ONCE
from bot.findings.stored import is_exempt_from_tests, list_pull_findings
from bot.findings.wording import word_finding
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merge_tests import MergeTestGap, NamedFailures, list_finished_tests
from bot.state.feature_tables.merges import AnnouncedMergeTest, MergeStage, RequestedPull
from bot.state.model import State
from bot.text.escape import quote_as_code
from bot.text.templates import Markdown, MessageTemplates

_TEXTS = MessageTemplates(__file__)
_MAX_NAME_CHARS = 200
_MAX_NAMES_PER_DETAIL = 5


def announce_test(
    pull: IssueId, head: str, announced_test: AnnouncedMergeTest, audience: Audience, language: Language
) -> Markdown:
    """Say who tests the merge of ``pull`` at ``head`` and what that misses, or why nobody does.

    Older requests have none.
    """
    say = _TEXTS[language]
    if announced_test.file_checker:
        is_exempt = is_exempt_from_tests(pull, head, audience.state, audience.words)
        return say.no_test_needed() if is_exempt else say.file_check_announced()
    if announced_test.untested:
        return say.untested_announced(
            why=announced_test.untested.value,
            is_comment=audience.where is not None,
            is_sandbox=audience.state.is_sandbox,
        )
    if not announced_test.profile:
        return Markdown("")
    announce = say.late_test_announced if announced_test.comes_late else say.test_announced
    return Markdown(" ").join(
        filter(None, (announce(profile=announced_test.profile), announce_gap(announced_test.gap, audience, language)))
    )


def announce_gap(gap: MergeTestGap | None, audience: Audience, language: Language) -> Markdown:
    """Return the sentences that say what the last test has not compared, if there is anything."""
    return _TEXTS[language].gap_announced(gap=describe_gap(gap, audience, language)) if gap else Markdown("")


def announce_update(requested: RequestedPull, language: Language) -> Markdown:
    """Return the sentence that announces a merge of the base into the branch, if the request covers one."""
    return _TEXTS[language].update_announced() if requested.may_update else Markdown("")


def describe_gap(gap: MergeTestGap, audience: Audience, language: Language) -> Markdown:
    """Say what a test has not compared and why, as a clause. It names every command, since a request covers them."""
    commands = [audience.words(command.words) or "…" for command in gap.commands]
    return _TEXTS[language].test_gap(outcome=gap.outcome.value if gap.outcome else "", commands=commands)


def describe_failures(failures: NamedFailures | None, audience: Audience, language: Language) -> Markdown:
    """Return the sentence that names what newly fails, unless the names are erased or not for ``audience``."""
    if failures is None or not all(map(audience.may_read_code, failures.sources)):
        return Markdown("")
    names = [Markdown(quote_as_code(name, _MAX_NAME_CHARS)) for name in map(audience.words, failures.names) if name]
    if not names:
        return Markdown("")
    return _TEXTS[language].new_failures(names=Markdown(", ").join(names), more=failures.count - len(names))


def list_test_doubts(pull: IssueId, head: str, audience: Audience) -> list[Finding]:
    """List the findings for which the test of ``pull`` at ``head`` stops a merge that did not know of them."""
    findings = list_pull_findings(pull, audience.state, audience.words, head)
    return [finding for finding in findings if finding.kind in KINDS_THAT_STOP_ONCE]


def explain_doubts(pull: IssueId, head: str, audience: Audience, language: Language) -> Markdown:
    """Say that the test has found what the list did not show, with the evidence if ``audience`` may read the code."""
    sentences = []
    for doubt in dict.fromkeys(word_finding(row, language) for row in list_test_doubts(pull, head, audience)):
        sentences.append(Markdown(doubt.words))
        for detail in doubt.details if audience.may_read_code(pull.repo) else ():
            names = ", ".join(quote_as_code(name, _MAX_NAME_CHARS) for name in detail.names[:_MAX_NAMES_PER_DETAIL])
            if names:
                sentences.append(Markdown(f"{detail.words} {names}."))
    return _TEXTS[language].doubts_unannounced(doubts=Markdown(" ").join(sentences))


def find_merged_gap(requested: RequestedPull, state: State) -> MergeTestGap | None:
    """Return what the test of a merged pull request has not compared."""
    tests = list_finished_tests(requested.pull, state)
    if requested.stage is not MergeStage.MERGED or not tests:
        return None
    is_current = tests[-1].files[0].commits[0] == requested.judged_base
    return tests[-1].gap if is_current else None


def explain_merged_gap(requested: RequestedPull, audience: Audience, language: Language) -> Markdown | None:
    """Say what the test of a merged pull request has not compared, in the words after its name."""
    gap = find_merged_gap(requested, audience.state)
    return _TEXTS[language].merged_with_gap(gap=describe_gap(gap, audience, language)) if gap else None
