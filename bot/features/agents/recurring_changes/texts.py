"""Describes recurring changes and their occurrences, for the list, the brief and the replies."""

from collections.abc import Iterable, Iterator

from bot.basics.vocabulary import OPERATOR, IssueId, Language, RepoId
from bot.features.agents.recurring_changes.choice import find_open_occurrence
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_minute, truncate_list
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.feature_tables.recurring_changes import (
    RECURRING_CHANGES,
    OccurrenceOutcome,
    OmissionReason,
    RecurringChange,
)
from bot.text.escape import quote_as_code
from bot.text.templates import Markdown, MessageTemplates
from bot.work.endings import is_dropped

TEXTS = MessageTemplates(__file__)
MAX_NAMED_REPOSITORIES = 25
MAX_FAULT_CHARS = 400


@kind("orders-shown")
class RecurringChangesShown(Message):
    """The reply that lists the recurring changes. The list is read from the state when the reply is written."""

    def render(self, audience: Audience) -> str:
        return render_recurring_changes(audience)


@kind("order-end-answered")
class RecurringChangeEndAnswered(Message):
    """The reply to the command that ends the order of ``item``."""

    item: IssueId
    was_there: bool

    def render(self, audience: Audience) -> str:
        name = audience.render_item_link(self.item) if audience.can_see_item(self.item) else ""
        return TEXTS[audience.language].ended(name=name, was_there=self.was_there)


def list_visible_recurring_changes(audience: Audience) -> list[tuple[IssueId, RecurringChange]]:
    """List the recurring changes whose plans ``audience`` may see, each with its plan."""
    recurring_changes = RECURRING_CHANGES.of(audience.state)
    return [(plan, recurring_changes[plan]) for plan in sorted(recurring_changes) if audience.can_see_item(plan)]


def list_visible_omissions(
    recurring_change: RecurringChange, audience: Audience
) -> list[tuple[RepoId, OmissionReason]]:
    """List what the last occurrence has left out. What a preview has found is only for those who may see the code."""
    omissions = recurring_change.report.omissions if recurring_change.report else ()
    sees_source = recurring_change.copy is None or audience.may_read_code(recurring_change.copy.repo)
    return [(repo, reason) for repo, reason in omissions if sees_source and audience.may_read_code(repo)]


def needs_attention(plan: IssueId, recurring_change: RecurringChange, audience: Audience) -> bool:
    """Return whether the order has ended by itself, or its round has failed, or is skipped for one that is open."""
    report = recurring_change.report
    if report is not None and report.outcome is OccurrenceOutcome.SKIPPED:
        return find_open_occurrence(plan, recurring_change, audience.state, audience.words) is not None
    return report is not None and (recurring_change.has_ended or report.has_failed)


def describe_last_occurrence(
    plan: IssueId, recurring_change: RecurringChange, audience: Audience, language: Language
) -> Markdown:
    """Say what came of the occurrence that was due last, and what a person can do about it."""
    say = TEXTS[language]
    report = recurring_change.report
    master = recurring_change.last_round
    if report and report.outcome is OccurrenceOutcome.SKIPPED:
        master = find_open_occurrence(plan, recurring_change, audience.state, audience.words) or master
    is_visible = recurring_change.new_round is None and audience.can_see_item(master)
    last_occurrence = audience.render_item_link(master) if is_visible else ""
    failed = [
        repo for repo, reason in list_visible_omissions(recurring_change, audience) if reason is OmissionReason.FAILED
    ]
    # The words of a fault may quote any of the repositories.
    may_quote = audience.where is None and all(map(audience.can_name_repo, recurring_change.repos))
    fault = audience.words(report.fault) if report and report.fault and may_quote else None
    return say.last_round(
        outcome=report.outcome.value if report else OccurrenceOutcome.OPENED.value,
        time=format_minute(report.at if report else recurring_change.given_at),
        last_round=last_occurrence,
        is_dropped=is_visible and is_dropped(master, audience.state),
        login=recurring_change.by.login,
        failed=_name_repositories(failed, audience, language),
        fault=Markdown(quote_as_code(fault, MAX_FAULT_CHARS)) if fault else "",
        command=format_end_command(plan, audience),
    )


def describe_trouble(plan: IssueId, audience: Audience, language: Language) -> Markdown:
    """Render the brief's line about the order of ``plan``."""
    recurring_change = RECURRING_CHANGES.of(audience.state)[plan]
    return TEXTS[language].trouble(
        item=audience.render_item_link(plan) + audience.render_title(plan),
        words=describe_last_occurrence(plan, recurring_change, audience, language),
        due="" if recurring_change.has_ended else format_minute(recurring_change.due),
    )


def format_end_command(plan: IssueId, audience: Audience) -> str:
    name = audience.render_short_name(plan)
    return f"/ecos orders --end {name}" if audience.where else f"ecos orders --end '{name}'"


def _name_repositories(repos: Iterable[RepoId], audience: Audience, language: Language) -> Markdown:
    """Name those of ``repos`` that ``audience`` may know of. Nothing hints at the others."""
    names = sorted(audience.render_repo_name(repo) for repo in repos if audience.can_name_repo(repo))
    shown = Markdown(", ").join(names[:MAX_NAMED_REPOSITORIES])
    return TEXTS[language].some(names=shown, rest=len(names[MAX_NAMED_REPOSITORIES:]))


def _list_recurring_change_sentences(
    plan: IssueId, recurring_change: RecurringChange, audience: Audience
) -> Iterator[Markdown]:
    language = audience.language
    say = TEXTS[language]
    source = ""
    if recurring_change.copy and audience.may_read_code(recurring_change.copy.repo):
        source = f"{audience.render_repo_name(recurring_change.copy.repo)}:{recurring_change.copy.path}"
    yield say.order(
        item=audience.render_item_link(plan) + audience.render_title(plan),
        script=recurring_change.script,
        source=source,
        period=recurring_change.period.value,
        names=_name_repositories(recurring_change.repos, audience, language),
        login="" if recurring_change.by.by == OPERATOR else recurring_change.by.login,
    )
    yield describe_last_occurrence(plan, recurring_change, audience, language)
    omissions = list_visible_omissions(recurring_change, audience)
    for reason in OmissionReason:
        repos = [repo for repo, own_reason in omissions if own_reason is reason]
        if repos and reason is not OmissionReason.FAILED:
            yield say.omitted(omission=reason.value, names=_name_repositories(repos, audience, language))
    if not recurring_change.has_ended:
        yield say.next_round(due=format_minute(recurring_change.due))


def render_recurring_changes(audience: Audience) -> str:
    """Render the list of the recurring changes that ``audience`` may see."""
    rows = [
        f"- {' '.join(_list_recurring_change_sentences(plan, recurring_change, audience))}"
        for plan, recurring_change in list_visible_recurring_changes(audience)
    ]
    return "\n".join(truncate_list(rows, audience)) or TEXTS[audience.language].no_orders()
