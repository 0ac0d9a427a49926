"""Words the warnings of a merge for one reader. Terminal, pages and threads only lay them out. Pure."""

from collections.abc import Collection, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.features.pulls.merging.comments.sending import format_sending_command
from bot.features.pulls.merging.findings.listing import OpenQuestion, PlanObjection, UsersFinding
from bot.features.pulls.merging.findings.open_reverts import RevertFinding
from bot.features.pulls.merging.outside.texts import describe_outside_dependents
from bot.features.pulls.merging.request.repair_advice import may_ask_agent
from bot.features.pulls.merging.texts import TEXTS as MERGE_TEXTS
from bot.findings.detail import FindingDetail
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind, Weight
from bot.findings.wording import TEXTS, word_finding
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import render_item_names
from bot.record.comment import build_comment_anchor
from bot.state.feature_tables.claims import find_closing_pull
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.advice import fit_on_one_line
from bot.text.templates import Markdown
from bot.work.repairs import has_revert_failed

MAX_SENDING_COMMANDS = 3


class WordedWarning(Record):
    """A warning in words."""

    kind: FindingKind
    item: IssueId
    anchor: str
    """The place in the item's thread that it is about, or empty."""
    lines: Markdown
    """What happened, as the rest of a sentence that begins with the item's name, and below it the next step."""
    details: tuple[FindingDetail, ...]
    """The evidence, if the reader may see it."""
    verdict_words: str
    """A short form, for a review that gives the reason elsewhere. It is empty for what is only unfinished."""
    is_about_commits: bool

    @property
    def words(self) -> str:
        return str(fit_on_one_line(self.lines))

    def is_reason_in_review_of(self, plan: IssueId) -> bool:
        """Return whether the review of ``plan`` gives this as the reason for a verdict, or as its reviewer's result."""
        # A reader who may not see the objections may not be told of the plan's review at all.
        is_own_objection = self.kind is FindingKind.PLAN_REVIEWER_OBJECTS and self.item == plan and self.details
        return bool(self.is_about_commits or is_own_objection)


def word_warnings(
    warnings: Sequence[Finding], audience: Audience, language: Language, readable: Collection[RepoId] | None = None
) -> list[WordedWarning]:
    """Word ``warnings``. Several in a row with the same next step give it once, at the end.

    ``readable`` has the repositories whose code a viewer of the dashboard may read. For others, ``audience`` says that.
    """
    may_read = audience.may_read_code if readable is None else readable.__contains__
    is_on_page = readable is not None
    steps = [
        (warning.item, _word_next_step(warning, audience, language, is_on_page=is_on_page)) for warning in warnings
    ]
    worded = []
    for position, warning in enumerate(warnings):
        assert warning.item is not None
        finding = word_finding(warning, language)
        verdict = _word_verdict(warning, language)
        happened = _add_circumstances(finding.words, warning, audience, language)
        is_step_repeated = steps[position + 1 : position + 2] == [steps[position]] and not warning.comment
        facts = " ".join(filter(None, map(str, (verdict, happened))))
        lines = "\n".join(filter(None, (facts, "" if is_step_repeated else steps[position][1])))
        row = WordedWarning(
            kind=warning.kind,
            item=warning.item,
            anchor=build_comment_anchor(warning.comment) if warning.comment else "",
            lines=Markdown(lines),
            details=finding.details if all(map(may_read, (warning.item.repo, *warning.sources))) else (),
            verdict_words=verdict,
            is_about_commits=warning.issue is not None,
        )
        worded.append(row)
    # A commit that weakens the tests of a whole pull request is a finding about each of its issues.
    return [*dict.fromkeys(worded)]


def is_shown_in_review(warning: Finding, plan: IssueId, audience: Audience) -> bool:
    (worded,) = word_warnings([warning], audience, audience.language)
    return worded.is_reason_in_review_of(plan)


def _add_circumstances(words: str, warning: Finding, audience: Audience, language: Language) -> str:
    """Return what happened, which for some findings is more than the ``words`` of their kind."""
    say = MERGE_TEXTS[language]
    match warning:
        case UsersFinding(library=library) if library:
            return describe_outside_dependents(library, warning.unread, audience, language)
        case RevertFinding(bases=bases, reverts=reverts):
            names = {"reverts": render_item_names(reverts, audience), "pulls": render_item_names(bases, audience)}
            return " ".join((words, str(TEXTS[language].reverted_by(**names))))
        case PlanObjection(is_outdated=True):
            return str(say.outdated_objection())
        case OpenQuestion(item=issue) if issue and has_revert_failed(issue, audience.state):
            return str(TEXTS[language].revert_failed())
        case OpenQuestion(kind=FindingKind.QUESTION, is_left_out=True):
            return " ".join((words, str(say.in_no_pull())))
        case _:
            return words


def _word_verdict(warning: Finding, language: Language) -> str:
    weight = warning.kind.weight
    return "" if weight is Weight.UNFINISHED else str(TEXTS[language].has_verdict(result=weight.verdict.value))


def _word_next_step(warning: Finding, audience: Audience, language: Language, *, is_on_page: bool) -> str:
    assert warning.item is not None
    targets = [*filter(audience.can_see_item, warning.act_on[:MAX_SENDING_COMMANDS])]
    repository = audience.state.repositories[warning.item.repo].snapshot.name
    step = TEXTS[language].next_step(
        kind=warning.kind.value,
        is_doubt=warning.kind.weight is Weight.DOUBT,
        name=str(get_issue_ref(audience.state, targets[0] if targets else warning.item)),
        commands=[format_sending_command(target, audience) for target in targets],
        address=Markdown(f"{audience.pages}/{repository}/{warning.page_path}"),
        is_comment=audience.where is not None,
        has_revert_failed=has_revert_failed(warning.item, audience.state),
        has_no_agent=not may_agent_change(warning.item, audience.state),
        has_controls=is_on_page,
    )
    return str(step)


def may_agent_change(item: IssueId, state: State) -> bool:
    """Return whether words after ``ecos repair`` would reach an agent. Those for a plan go to its planner."""
    snapshot = state.items.get(item)
    pull = snapshot if snapshot and snapshot.is_open_pull else find_closing_pull(item, state)
    return pull is None or may_ask_agent(pull.id, state)
