"""Describes orders and their rounds, for the list, the brief and the replies."""

from collections.abc import Iterable, Iterator

from bot.basics.vocabulary import OPERATOR, IssueId, Language, RepoId
from bot.features.agents.orders.choice import find_open_round
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_minute, truncate_list
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.feature_tables.orders import ORDERS, OmissionReason, Order, RoundOutcome
from bot.text.escape import quote_as_code
from bot.text.templates import Markdown, MessageTemplates
from bot.work.endings import is_dropped

TEXTS = MessageTemplates(__file__)
MAX_NAMED_REPOSITORIES = 25
MAX_FAULT_CHARS = 400


@kind("orders-shown")
class OrdersShown(Message):
    """The reply that lists the orders. The list is read from the state when the reply is written."""

    def render(self, audience: Audience) -> str:
        return render_orders(audience)


@kind("order-end-answered")
class OrderEndAnswered(Message):
    """The reply to the command that ends the order of ``item``."""

    item: IssueId
    was_there: bool

    def render(self, audience: Audience) -> str:
        name = audience.render_item_link(self.item) if audience.can_see_item(self.item) else ""
        return TEXTS[audience.language].ended(name=name, was_there=self.was_there)


def list_visible_orders(audience: Audience) -> list[tuple[IssueId, Order]]:
    """List the orders whose plans ``audience`` may see, each with its plan."""
    orders = ORDERS.of(audience.state)
    return [(plan, orders[plan]) for plan in sorted(orders) if audience.can_see_item(plan)]


def list_visible_omissions(order: Order, audience: Audience) -> list[tuple[RepoId, OmissionReason]]:
    """List what the last round has left out. What a look has found is only for those who may see the code."""
    omissions = order.report.omissions if order.report else ()
    sees_source = order.copy is None or audience.may_read_code(order.copy.repo)
    return [(repo, reason) for repo, reason in omissions if sees_source and audience.may_read_code(repo)]


def needs_attention(plan: IssueId, order: Order, audience: Audience) -> bool:
    """Return whether the order has ended by itself, or its round has failed, or is skipped for one that is open."""
    report = order.report
    if report is not None and report.outcome is RoundOutcome.SKIPPED:
        return find_open_round(plan, order, audience.state, audience.words) is not None
    return report is not None and (order.has_ended or report.has_failed)


def describe_last_round(plan: IssueId, order: Order, audience: Audience, language: Language) -> Markdown:
    """Say what came of the round that was due last, and what a person can do about it."""
    say = TEXTS[language]
    report = order.report
    master = order.last_round
    if report and report.outcome is RoundOutcome.SKIPPED:
        master = find_open_round(plan, order, audience.state, audience.words) or master
    is_visible = order.new_round is None and audience.can_see_item(master)
    last_round = audience.render_item_link(master) if is_visible else ""
    failed = [repo for repo, reason in list_visible_omissions(order, audience) if reason is OmissionReason.FAILED]
    # The words of a fault may quote any of the repositories.
    may_quote = audience.where is None and all(map(audience.can_name_repo, order.repos))
    fault = audience.words(report.fault) if report and report.fault and may_quote else None
    return say.last_round(
        outcome=report.outcome.value if report else RoundOutcome.OPENED.value,
        time=format_minute(report.at if report else order.given_at),
        last_round=last_round,
        is_dropped=is_visible and is_dropped(master, audience.state),
        login=order.by.login,
        failed=_name_repositories(failed, audience, language),
        fault=Markdown(quote_as_code(fault, MAX_FAULT_CHARS)) if fault else "",
        command=format_end_command(plan, audience),
    )


def describe_trouble(plan: IssueId, audience: Audience, language: Language) -> Markdown:
    """Render the brief's line about the order of ``plan``."""
    order = ORDERS.of(audience.state)[plan]
    return TEXTS[language].trouble(
        item=audience.render_item_link(plan) + audience.render_title(plan),
        words=describe_last_round(plan, order, audience, language),
        due="" if order.has_ended else format_minute(order.due),
    )


def format_end_command(plan: IssueId, audience: Audience) -> str:
    name = audience.render_short_name(plan)
    return f"/ecos orders --end {name}" if audience.where else f"ecos orders --end '{name}'"


def _name_repositories(repos: Iterable[RepoId], audience: Audience, language: Language) -> Markdown:
    """Name those of ``repos`` that ``audience`` may know of. Nothing hints at the others."""
    names = sorted(audience.render_repo_name(repo) for repo in repos if audience.can_name_repo(repo))
    shown = Markdown(", ").join(names[:MAX_NAMED_REPOSITORIES])
    return TEXTS[language].some(names=shown, rest=len(names[MAX_NAMED_REPOSITORIES:]))


def _list_order_sentences(plan: IssueId, order: Order, audience: Audience) -> Iterator[Markdown]:
    language = audience.language
    say = TEXTS[language]
    source = ""
    if order.copy and audience.may_read_code(order.copy.repo):
        source = f"{audience.render_repo_name(order.copy.repo)}:{order.copy.path}"
    yield say.order(
        item=audience.render_item_link(plan) + audience.render_title(plan),
        script=order.script,
        source=source,
        period=order.period.value,
        names=_name_repositories(order.repos, audience, language),
        login="" if order.by.by == OPERATOR else order.by.login,
    )
    yield describe_last_round(plan, order, audience, language)
    omissions = list_visible_omissions(order, audience)
    for reason in OmissionReason:
        repos = [repo for repo, own_reason in omissions if own_reason is reason]
        if repos and reason is not OmissionReason.FAILED:
            yield say.omitted(omission=reason.value, names=_name_repositories(repos, audience, language))
    if not order.has_ended:
        yield say.next_round(due=format_minute(order.due))


def render_orders(audience: Audience) -> str:
    """Render the list of the orders that ``audience`` may see."""
    rows = [
        f"- {' '.join(_list_order_sentences(plan, order, audience))}" for plan, order in list_visible_orders(audience)
    ]
    return "\n".join(truncate_list(rows, audience)) or TEXTS[audience.language].no_orders()
