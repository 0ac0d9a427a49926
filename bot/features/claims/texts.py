"""The replies in threads, the same sentences for agents, and those of `ecos why`."""

from functools import partial

from bot.features.claims import facts
from bot.features.claims.barriers import WorkBarred
from bot.features.claims.discoveries.filing import BUDGET
from bot.features.claims.inbounds import (
    AgentChanged,
    ClaimDue,
    ClaimInterrupted,
    ClaimRefused,
    WorkCalled,
)
from bot.features.claims.messages import (
    ClaimedEarly,
    ClaimEnding,
    ClaimLost,
    ConsentNoted,
    ReadyShown,
    Reason,
    WorkRefused,
)
from bot.features.claims.rules import MOST_NOTES, hindrances
from bot.features.claims.teams.offers import offered_to
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.orchestrator.say.wording import format_day, format_minute
from bot.state.model import State
from bot.text.templates import Markdown, Texts
from bot.vocabulary import IssueId, Language
from bot.work.order import (
    MAX_COUNTED_DEPENDENTS,
    ItemFilter,
    ItemsByStatus,
    RankedItem,
    find_open_items,
    group_by_status,
)
from bot.work.status import Work
from bot.work.texts import ItemNamer, render_reasons, render_taken

TEXTS = Texts(__file__)
ROWS = 10


def why(one: RankedItem, name: ItemNamer, language: Language = Language.ENGLISH) -> Markdown:
    """The reasons for an item's rank."""
    return TEXTS[language].why(
        frees=one.frees,
        more=one.frees >= MAX_COUNTED_DEPENDENTS,
        path=one.path,
        plan=name(one.plan) if one.plan else "",
        priority=one.priority,
        since=format_day(one.created),
    )


def refusal(
    message: WorkRefused, work: Work, name: ItemNamer, language: Language = Language.ENGLISH
) -> Markdown:
    explains = message.reason in (Reason.BLOCKED, Reason.NOT_READY, Reason.UNFINISHED)
    reasons = (
        work.find_reasons_against_closing
        if message.reason is Reason.UNFINISHED
        else partial(hindrances, work=work)
    )
    return TEXTS[language].refused(
        reason=message.reason.value,
        name=name(message.item),
        status=render_taken(message.taken, language) if message.taken else "",
        stage=message.taken.stage.value if message.taken else "",
        reasons=render_reasons(reasons(message.item), name, language) if explains else "",
        most=BUDGET if message.reason is Reason.BUDGET else MOST_NOTES,
    )


def barred(
    message: WorkBarred, state: State, name: ItemNamer, language: Language = Language.ENGLISH
) -> Markdown:
    return TEXTS[language].barred(name=name(message.item), why=_barrier(message, state, language))


def skipped(first: WorkBarred, count: int, names: list[Markdown], state: State) -> str:
    """For ``count`` issues with the barrier of ``first``, of which ``names`` are the best."""
    listed = ", ".join(map(str, names)) + (", …" if count > len(names) else "")
    return f"Skipped {count} ({listed}): {_barrier(first, state, Language.ENGLISH)}"


def _barrier(message: WorkBarred, state: State, language: Language) -> Markdown:
    label = state.policy.agent_rules.label or ""
    return TEXTS[language].barrier(barrier=message.barrier.value, agent=message.agent, label=label)


def _barred(message: WorkBarred, audience: Audience) -> str:
    if not audience.can_see_item(message.item):
        return TEXTS[audience.language].gone()
    return barred(message, audience.state, audience.render_item_link, audience.language)


def early(
    item: IssueId, work: Work, name: ItemNamer, language: Language = Language.ENGLISH
) -> Markdown:
    """For a person who claimed ``item`` although it is not ready."""
    reasons = render_reasons(hindrances(item, work), name, language)
    return TEXTS[language].early(name=name(item), reasons=reasons)


def _sorted(message: ReadyShown, audience: Audience) -> ItemsByStatus:
    work = audience.work
    wanted = ItemFilter(None, message.labels, message.without)
    return group_by_status(
        (one for one in find_open_items(work, message.plan) if wanted.matches(one, work.state)),
        work,
    )


def _row(one: RankedItem, audience: Audience) -> Markdown:
    name = audience.render_item_link(one.item) + audience.render_title(one.item)
    worker = offered_to(one.item, audience.state)
    offer = (TEXTS[audience.language].offered(worker=worker),) if worker else ()
    return Markdown(" · ").join(
        (name, *offer, why(one, audience.render_item_link, audience.language))
    )


def _ready_shown(message: ReadyShown, audience: Audience) -> str:
    found = _sorted(message, audience)
    say = TEXTS[audience.language]
    ready = sorted(
        found.ready, key=lambda one: offered_to(one.item, audience.state) != message.worker
    )
    rows = (f"{nth}. {_row(one, audience)}" for nth, one in enumerate(ready[:ROWS], 1))
    head = say.ready(**found.count_by_status())
    if not ready:
        return head
    return "\n".join(
        (head, "", *rows, "", say.take(first=str(audience.render_short_name(ready[0].item))))
    )


def _refused(message: WorkRefused, audience: Audience) -> str:
    say = TEXTS[audience.language]
    if not audience.can_see_item(message.item):
        return say.gone()
    best = _sorted(ReadyShown(), audience).ready[:1] if message.reason is Reason.TAKEN else ()
    others = (say.next_best(row=_row(one, audience)) for one in best)
    return " ".join(
        (refusal(message, audience.work, audience.render_item_link, audience.language), *others)
    )


def _marks(fact: facts.MarksObserved, log: LogFormatter) -> str:
    marks = fact.marked.marks
    assigned = ", ".join(marks.assignees) or "nobody"
    return (
        f"{log.format_item(fact.item)} has priority {marks.priority}, and is assigned to {assigned}"
    )


WORDINGS = (
    MessageRenderer(ReadyShown, _ready_shown),
    MessageRenderer(WorkRefused, _refused),
    MessageRenderer(WorkBarred, _barred),
    MessageRenderer(
        ClaimedEarly,
        lambda message, to: early(message.item, to.work, to.render_item_link, to.language),
    ),
    MessageRenderer(
        ClaimEnding,
        lambda message, to: TEXTS[to.language].ending(
            login=message.login, until=format_minute(message.until)
        ),
    ),
    MessageRenderer(
        ClaimLost,
        lambda message, to: TEXTS[to.language].lost(login=message.login, expired=message.expired),
    ),
    MessageRenderer(
        ConsentNoted,
        lambda message, to: TEXTS[to.language].consent(name=message.name, given=message.given),
    ),
)
SENTENCES = (
    LogDescription(
        WorkCalled, lambda one, log: f"{one.by} called {one.verb} for {log.format_item(one.item)}"
    ),
    LogDescription(
        ClaimRefused,
        lambda one, log: f"{one.by} was refused {log.format_item(one.item)}: it was taken",
    ),
    LogDescription(AgentChanged, lambda one, log: f"the operator changed the agent {one.name}"),
    LogDescription(
        ClaimDue, lambda one, log: f"the claim of {log.format_item(one.item)} needs a look"
    ),
    LogDescription(
        ClaimInterrupted,
        lambda one, log: f"ecos was away while {log.format_item(one.item)} was claimed",
    ),
    LogDescription(
        facts.ClaimExtended,
        lambda one, log: (
            f"the claim of {log.format_item(one.item)} lasts {one.by // 60_000} min longer"
        ),
    ),
    LogDescription(
        facts.ItemClaimed, lambda one, log: f"{one.holder} claimed {log.format_item(one.item)}"
    ),
    LogDescription(
        facts.ClaimRenewed, lambda one, log: f"the claim of {log.format_item(one.item)} is renewed"
    ),
    LogDescription(
        facts.ClaimStaged,
        lambda one, log: f"the claim of {log.format_item(one.item)} is {one.stage}",
    ),
    LogDescription(
        facts.ClaimEnded,
        lambda one, log: f"the claim of {log.format_item(one.item)} ended: {one.end}",
    ),
    LogDescription(
        facts.LapsesCleared, lambda one, log: f"a person looked at {log.format_item(one.item)}"
    ),
    LogDescription(facts.NoteAdded, lambda one, log: f"{one.by} noted {log.quote_text(one.text)}"),
    LogDescription(
        facts.NotesCopied,
        lambda one, log: f"the notes of {log.format_item(one.item)} moved with it",
    ),
    LogDescription(
        facts.HolderAddressed, lambda one, log: f"the holder of {log.format_item(one.item)} is told"
    ),
    LogDescription(facts.MarksObserved, _marks),
    LogDescription(
        facts.AgentRegistered,
        lambda one, log: f"the agent {one.name} is {'added' if one.agent else 'removed'}",
    ),
    LogDescription(
        facts.ConsentChanged,
        lambda one, log: f"the agent {one.name} is {'confirmed' if one.consent else 'stopped'}",
    ),
)
