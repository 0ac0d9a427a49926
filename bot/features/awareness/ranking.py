"""What needs a person: the signals of all rules, ranked, and put into words. The time is ``audience.now``."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence

from bot.features.awareness import ci_outages, concerns
from bot.features.awareness.open_work import Habits, OpenWork
from bot.features.awareness.signal import FIGURES, QUIET, Concern, Line, Quiet, Signal
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.holds import HOLD_TABLES, find_open_question
from bot.state.feature_tables.run_requests import lacks_required_label
from bot.text.escape import quoted
from bot.text.templates import Markdown, Texts
from bot.vocabulary import Instant, IssueId, Language

TEXTS = Texts(__file__)
LINES = 7
LINES_OF_A_RULE = 3
NAMED = 3
"""The most items of a list that a sentence names."""

_RANK = {rule: rank for rank, rule in enumerate(Concern)}
_ASKED = {Concern.QUESTION, Concern.NOT_PLANNED}
_WITHOUT_NAMES = {
    Concern.STALE,
    Concern.ORPHAN,
    Concern.CLOSABLE,
    Concern.RUNNER,
    Concern.GIVEN_BACK,
    Concern.UNAPPROVED,
    Concern.UNREPAIRED,
}
_IDLE = {
    *_ASKED,
    Concern.RUNNER,
    Concern.GIVEN_BACK,
    Concern.CRITICAL_PATH,
    Concern.UNBLOCKED,
    Concern.UNOWNED,
    Concern.STALE,
}
"""These rules all say that an item makes no progress, so an item gets only the first that applies."""


def signals(audience: Audience, habits: Habits | None = None) -> list[Signal]:
    """All signals that are not silenced, most urgent first. Reads every item: call it off the event loop."""
    work = OpenWork(audience, habits)
    opened = [one for one in audience.work.all_open_items if one.id.repo in work.seen]
    items = {one.id for one in opened}
    planned = work.under(work.masters & items)
    linked = {one for one in items if one in audience.state.links_of}
    parents = {one for item in linked for one in work.around(item).parents}
    tables = (table.of(audience.state) for table in (*HOLD_TABLES, AGENT_RUNS))
    held = {item for table in tables for item in table if item in items}
    held.update(work.runner_faults)
    found = _found(linked | held, planned, parents, work)
    unapproved = (concerns.unapproved(item, work) for item in items - linked - held)
    return _ranked((*found, *unapproved, *concerns.orphans(opened, planned, work)), work)


def signals_of(master: IssueId, audience: Audience, habits: Habits | None = None) -> list[Signal]:
    """The signals about ``master`` and its work."""
    if not audience.can_see_item(master) or master not in audience.state.items:
        return []
    work = OpenWork(audience, habits)
    items = work.under([master]) if audience.is_open(master) else set()
    return _ranked(_found(items, items, {master, *_closed_parts(items, work)}, work), work)


def waiting_for_people(items: Iterable[IssueId], audience: Audience) -> list[Signal]:
    """Find the signals of the rules in ``NEEDS`` about ``items``, whichever plan they belong to."""
    work = OpenWork(audience)
    return _ranked(_find_needs({*filter(audience.is_open, items)}, work), work)


def _find_needs(items: set[IssueId], work: OpenWork) -> Iterator[Signal | None]:
    yield from ci_outages.find_signals(items, work)
    for item in items:
        yield from (concerns.held(item, work), concerns.runner(item, work))
        yield from (concerns.unapproved(item, work), concerns.unrepaired(item, work))
        yield concerns.dropped(item, work)


def _closed_parts(items: Iterable[IssueId], work: OpenWork) -> Iterator[IssueId]:
    for item in items:
        yield from work.of_master(item) if item in work.masters else work.around(item).closed_parts


def _found(
    items: set[IssueId], planned: set[IssueId], parents: set[IssueId], work: OpenWork
) -> Iterator[Signal | None]:
    yield from concerns.circles(items, work)
    yield from _find_needs(items, work)
    yield from (concerns.closed_parent(one, work) for one in parents)
    yield from (concerns.unblocked(item, work) for item in items)
    for item in planned:
        if item in work.masters:
            yield from (concerns.stalled_path(item, work), concerns.scope(item, work))
            yield concerns.closable(item, work)
        else:
            yield from (concerns.unowned(item, work), concerns.stale(item, work))


def _ranked(found: Iterable[Signal | None], work: OpenWork) -> list[Signal]:
    """Rank the signals. Silenced ones are dropped last, so that no other rule repeats them."""
    due = [one for one in found if one and one.since <= work.now and one.item.repo in work.watched]
    due.sort(key=lambda one: (_RANK[one.rule], -one.weight, -one.since, one.item, one.evidence))
    first: dict[tuple[IssueId, Concern | None], Signal] = {}
    for one in due:
        first.setdefault((one.item, None if one.rule in _IDLE else one.rule), one)
    quiet: dict[Concern, set[IssueId]] = {rule: set() for rule in Concern}
    for item, rules in silenced(work.audience):
        quiet[rules.rule].add(item)
    for items in quiet.values():
        below = work.under(items & work.masters)
        items.update(below, {*_closed_parts(below, work)} - work.masters)
    return [one for one in first.values() if one.item not in quiet[one.rule]]


def silenced(audience: Audience) -> list[tuple[IssueId, Quiet]]:
    table = QUIET.of(audience.state)
    now = audience.now or audience.state.recorded_at
    items = sorted(filter(audience.can_see_item, table))
    return [(item, one) for item in items for one in table[item] if one.until > now]


def silenced_in(master: IssueId, audience: Audience) -> list[tuple[IssueId, Quiet]]:
    """The silences that cover ``master`` or some of its work, also from another master issue."""
    if not (found := silenced(audience)):
        return []
    work = OpenWork(audience)

    def covered(item: IssueId) -> set[IssueId]:
        below = work.under({item} & work.masters)
        return {item, *below} | ({*_closed_parts(below, work)} - work.masters)

    here = covered(master)
    return [(item, one) for item, one in found if here & covered(item)]


def brief(found: Sequence[Signal], since: Instant = Instant(0)) -> list[Line]:
    """Choose at most seven lines for ranked signals."""
    recent = [signal for signal in found if signal.since >= since]
    chosen = choose_lines([signal.rule for signal in recent])
    return [Line(recent[place], more) for place, more in chosen]


def choose_lines(rules: Sequence[str], unlimited: Collection[str] = ()) -> list[tuple[int, int]]:
    """Choose at most seven places in ``rules``, each with how many more of its rule have none.

    Each rule gets one before any gets a second. Only those in ``unlimited`` get more than three.
    """
    total = Counter[str]()
    best = list[tuple[int, int]]()
    for place, rule in enumerate(rules):
        total[rule] += 1
        if total[rule] <= LINES_OF_A_RULE or rule in unlimited:
            best.append((total[rule], place))
    chosen = sorted(place for _, place in sorted(best)[:LINES])
    total.subtract(rules[place] for place in chosen)
    last = {rules[place]: place for place in chosen}
    return [(place, total[rules[place]] if place in last.values() else 0) for place in chosen]


def critical_path(master: IssueId, audience: Audience) -> tuple[IssueId, ...]:
    """The longest dependency chain of open work, earliest item first; empty if nothing waits."""
    return OpenWork(audience).critical_path(master) if audience.can_see_item(master) else ()


def sentence(
    signal: Signal, audience: Audience, more: int = 0, language: Language | None = None
) -> str:
    """Plain text, or Markdown for a thread. ``more``: as in ``Line``. ``language`` replaces the audience's."""
    say = TEXTS[language or audience.language]
    evidence = signal.evidence
    values: dict[str, object] = dict(zip(FIGURES[signal.rule], signal.figures, strict=True))
    if signal.rule is Concern.CRITICAL_PATH:
        values["master"] = audience.render_item_link(evidence[0])
        evidence = evidence[1:]
    if signal.rule is Concern.UNAPPROVED:
        label = audience.state.policy.agent_rules.label
        values["label"] = label if lacks_required_label(signal.item, audience.state) else ""
    if signal.rule is Concern.RUNNER:
        shown_by = evidence[0] if evidence else signal.item
        run = AGENT_RUNS.of(audience.state).get(shown_by)
        attempts = run.attempts if run else ()
        last = next((past for past in attempts if past.ended == signal.since), None)
        values |= {"profile": last.profile if last else "", "ending": last.ending if last else ""}
        values["name"] = str(audience.render_short_name(shown_by))
    if signal.rule in ci_outages.RULES:
        values |= ci_outages.describe_check(signal, audience)
    if signal.rule in _ASKED:
        question = find_open_question(signal.item, audience.state)
        words = audience.words(question.text) if question else None
        values["asker"] = str(question.by) if question else ""
        values["words"] = Markdown(quoted(words) if words else "")
    elif signal.rule not in _WITHOUT_NAMES:
        names = Markdown(", ").join(map(audience.render_item_link, evidence[:NAMED]))
        rest = signal.figures[0] - NAMED if len(evidence) >= NAMED else 0
        values["names"] = say.some(names=names, rest=rest)
    item = audience.render_item_link(signal.item) + audience.render_title(signal.item)
    text = getattr(say, signal.rule.name.lower())(item=item, **values)
    return str(say.with_more(text=text, more=more))


def silencing(signal: Signal, audience: Audience) -> str:
    """The command that silences ``signal`` for two weeks."""
    return f"/ecos silence {signal.rule} {audience.render_short_name(signal.item)} for 14d"
