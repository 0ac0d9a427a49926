"""Collects the signals of all awareness rules, ranks them, and renders them as sentences.

The current time is taken from ``audience.now``.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence

from bot.basics.vocabulary import Instant, IssueId, Language, RepoId
from bot.features.agents.runs.fault_names import read_fault_names
from bot.features.agents.runs.texts import quote_question
from bot.features.oversight.awareness import ci_outages, concerns
from bot.features.oversight.awareness.old_pins.rule import build_old_pin_values, find_old_pin_signals
from bot.features.oversight.awareness.open_work import OpenWork, UsualClosingDays
from bot.features.oversight.awareness.signal import (
    FIGURE_NAMES,
    SILENCED_RULES,
    AwarenessRuleId,
    AwarenessSignal,
    BriefLine,
    RuleSilence,
)
from bot.orchestrator.say.audience import Audience
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.attempts import AGENT_RUNS, find_intervention_reason
from bot.state.feature_tables.holds import HOLD_TABLES, find_open_question
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.feature_tables.run_requests import lacks_required_label
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES
from bot.text.templates import Markdown, MessageTemplates
from bot.work.reasons import WorkStatus
from bot.work.repairs import has_revert_failed
from bot.work.texts import render_reasons
from bot.work.unlinking import list_unlink_commands

TEXTS = MessageTemplates(__file__)
MAX_BRIEF_LINES = 7
MAX_LINES_PER_RULE = 3
MAX_NAMED_ITEMS = 3
"""The largest number of items of a list that a sentence names."""

_RANK_BY_RULE = {rule: rank for rank, rule in enumerate(AwarenessRuleId)}
_QUESTION_RULES = {AwarenessRuleId.QUESTION, AwarenessRuleId.NOT_PLANNED}
"""The rules whose signal is an agent's question or draft."""
_RULES_WITHOUT_ITEM_LIST = {
    AwarenessRuleId.STALE,
    AwarenessRuleId.ORPHAN,
    AwarenessRuleId.CLOSABLE,
    AwarenessRuleId.RUNNER,
    AwarenessRuleId.GIVEN_BACK,
    AwarenessRuleId.UNAPPROVED,
    AwarenessRuleId.UNREPAIRED,
    AwarenessRuleId.OLD_PIN,
}
"""The rules whose sentence does not list the items of the evidence."""
_RULES_WITH_COMMAND = {
    *_QUESTION_RULES,
    AwarenessRuleId.UNREPAIRED,
    AwarenessRuleId.RUNNER,
    AwarenessRuleId.GIVEN_BACK,
    AwarenessRuleId.OLD_PIN,
}
"""The rules whose remedy in a thread differs from that in a terminal."""
_NO_PROGRESS_RULES = {
    *_QUESTION_RULES,
    AwarenessRuleId.RUNNER,
    AwarenessRuleId.GIVEN_BACK,
    AwarenessRuleId.CRITICAL_PATH,
    AwarenessRuleId.UNBLOCKED,
    AwarenessRuleId.UNOWNED,
    AwarenessRuleId.STALE,
}
"""The rules which all say that an item makes no progress. An item gets only the first of them that applies."""


def list_signals(audience: Audience, usual_closing_days: UsualClosingDays | None = None) -> list[AwarenessSignal]:
    """List all signals that are not silenced, the most urgent first.

    This reads every item, so call it outside the event loop.
    """
    work = OpenWork(audience, usual_closing_days)
    open_items = [
        snapshot
        for snapshot in audience.work.open_items_including_hidden
        if snapshot.id.repo in work.visible_repositories
    ]
    items = {snapshot.id for snapshot in open_items}
    planned = work.collect_with_awaited(work.masters & items)
    linked_items = {item for item in items if item in audience.state.links_of}
    parents = {parent for item in linked_items for parent in work.get_neighbors(item).parents}
    tables = (table.of(audience.state) for table in (*HOLD_TABLES, AGENT_RUNS))
    held_items = {item for table in tables for item in table if item in items}
    held_items.update(work.runner_faults)
    candidates = (*_run_rules(linked_items | held_items, planned, parents, work), *find_old_pin_signals(work))
    unapproved = (concerns.find_unapproved_signal(item, work) for item in items - linked_items - held_items)
    return _rank_signals((*candidates, *unapproved, *concerns.find_orphan_signals(open_items, planned, work)), work)


def list_plan_signals(
    master: IssueId, audience: Audience, usual_closing_days: UsualClosingDays | None = None
) -> list[AwarenessSignal]:
    """List the ranked signals about the master issue ``master`` and its work."""
    if not audience.can_see_item(master) or master not in audience.state.items:
        return []
    work = OpenWork(audience, usual_closing_days)
    items = work.collect_with_awaited([master]) if audience.is_open(master) else set()
    candidates = _run_rules(items, items, {master, *_list_closed_parts(items, work)}, work)
    return _rank_signals((*candidates, *find_old_pin_signals(work, {master})), work)


def list_need_signals(items: Collection[IssueId], audience: Audience) -> list[AwarenessSignal]:
    """List the ranked signals that stop work on ``items`` until a person acts, whichever plan the items belong to.

    These are the signals of the rules in ``BLOCKING_CONCERNS``.
    """
    work = OpenWork(audience)
    candidates = _run_need_rules({*filter(audience.is_open, items)}, work)
    return _rank_signals((*candidates, *find_old_pin_signals(work, items)), work)


def _run_need_rules(items: set[IssueId], work: OpenWork) -> Iterator[AwarenessSignal | None]:
    """Apply the rules whose signals stop work to ``items``. A rule that does not apply yields ``None``."""
    yield from ci_outages.find_ci_outage_signals(items, work)
    for item in items:
        yield from (concerns.find_hold_signal(item, work), concerns.find_runner_fault_signal(item, work))
        yield from (concerns.find_unapproved_signal(item, work), concerns.find_unrepaired_signal(item, work))
        yield concerns.find_dropped_dependency_signal(item, work)


def _list_closed_parts(items: Iterable[IssueId], work: OpenWork) -> Iterator[IssueId]:
    """Yield the closed parts of ``items``. For a master issue, yield all items of its plan, open or not."""
    for item in items:
        yield from (work.get_plan_items(item) if item in work.masters else work.get_neighbors(item).closed_parts)


def _run_rules(
    items: set[IssueId], planned: set[IssueId], parents: set[IssueId], work: OpenWork
) -> Iterator[AwarenessSignal | None]:
    """Apply all awareness rules except the one for orphans. A rule that does not apply yields ``None``.

    The rules about plans apply only to ``planned``, and the rule about closed parents only to ``parents``.
    """
    yield from concerns.find_cycle_signals(items, work)
    yield from _run_need_rules(items, work)
    yield from (concerns.find_closed_parent_signal(parent, work) for parent in parents)
    yield from (concerns.find_unblocked_signal(item, work) for item in items)
    for item in planned:
        if item in work.masters:
            yield from (concerns.find_stalled_path_signal(item, work), concerns.find_scope_growth_signal(item, work))
            yield concerns.find_closable_signal(item, work)
        else:
            yield from (concerns.find_unowned_signal(item, work), concerns.find_stale_signal(item, work))


def _rank_signals(candidates: Iterable[AwarenessSignal | None], work: OpenWork) -> list[AwarenessSignal]:
    """Return the signals that apply now, the most urgent first, without duplicates and without silenced ones.

    Silenced signals are dropped last, so that no other rule repeats them.
    """
    due_signals = [
        signal
        for signal in candidates
        if signal and signal.since <= work.now and signal.item.repo in work.watched_repositories
    ]
    due_signals.sort(
        key=lambda signal: (_RANK_BY_RULE[signal.rule], -signal.weight, -signal.since, signal.item, signal.evidence)
    )
    first_signals: dict[tuple[IssueId, AwarenessRuleId | None], AwarenessSignal] = {}
    for signal in due_signals:
        first_signals.setdefault((signal.item, None if signal.rule in _NO_PROGRESS_RULES else signal.rule), signal)
    silenced_items: dict[AwarenessRuleId, set[IssueId]] = {rule: set() for rule in AwarenessRuleId}
    for item, silence in list_silences(work.audience):
        silenced_items[silence.rule].add(item)
    for items in silenced_items.values():
        covered_items = work.collect_with_awaited(items & work.masters)
        items.update(covered_items, {*_list_closed_parts(covered_items, work)} - work.masters)
    return [signal for signal in first_signals.values() if signal.item not in silenced_items[signal.rule]]


def list_silences(audience: Audience) -> list[tuple[IssueId, RuleSilence]]:
    """List the silences that are in effect now at items that the audience may read, each with its item."""
    table = SILENCED_RULES.of(audience.state)
    now = audience.now or audience.state.recorded_at
    items = sorted(filter(audience.can_see_item, table))
    return [(item, silence) for item in items for silence in table[item] if silence.until > now]


def list_plan_silences(master: IssueId, audience: Audience) -> list[tuple[IssueId, RuleSilence]]:
    """List the silences that cover ``master`` or some of its work, also those set on another master issue."""
    if not (silences := list_silences(audience)):
        return []
    work = OpenWork(audience)

    def collect_covered_items(item: IssueId) -> set[IssueId]:
        below = work.collect_with_awaited({item} & work.masters)
        return {item, *below} | ({*_list_closed_parts(below, work)} - work.masters)

    plan_items = collect_covered_items(master)
    return [(item, silence) for item, silence in silences if plan_items & collect_covered_items(item)]


def select_brief_lines(ranked_signals: Sequence[AwarenessSignal], since: Instant = Instant(0)) -> list[BriefLine]:
    """Choose at most seven lines for the brief from those of ``ranked_signals`` that began at ``since`` or later."""
    recent = [signal for signal in ranked_signals if signal.since >= since]
    chosen = choose_line_positions([signal.rule for signal in recent])
    return [BriefLine(recent[position], omitted_count) for position, omitted_count in chosen]


def choose_line_positions(rules: Sequence[str], unlimited: Collection[str] = ()) -> list[tuple[int, int]]:
    """Choose at most seven positions in ``rules``, which has the rule of each ranked entry.

    Each rule gets one position before any rule gets a second, and only the rules in ``unlimited`` get more
    than three. Each position comes with a count: for the last position of a rule, the number of that rule's
    entries that were not chosen, and otherwise 0.
    """
    count_by_rule = Counter[str]()
    candidates = list[tuple[int, int]]()
    for position, rule in enumerate(rules):
        count_by_rule[rule] += 1
        if count_by_rule[rule] <= MAX_LINES_PER_RULE or rule in unlimited:
            candidates.append((count_by_rule[rule], position))
    chosen = sorted(position for _, position in sorted(candidates)[:MAX_BRIEF_LINES])
    count_by_rule.subtract(rules[position] for position in chosen)
    last_position_by_rule = {rules[position]: position for position in chosen}
    return [
        (position, count_by_rule[rules[position]] if position in last_position_by_rule.values() else 0)
        for position in chosen
    ]


def find_critical_path(master: IssueId, audience: Audience) -> tuple[IssueId, ...]:
    """Return the longest dependency chain of a plan's open work, earliest item first; empty if nothing waits."""
    return OpenWork(audience).find_critical_path(master) if audience.can_see_item(master) else ()


def render_signal(signal: AwarenessSignal, audience: Audience, more: int = 0, language: Language | None = None) -> str:
    """Render ``signal`` as its fact, and below that a labelled line for each command.

    ``more`` is the number of further signals of the same rule that have no line. ``language`` replaces the
    audience's language.
    """
    language = language or audience.language
    texts = TEXTS[language]
    evidence = signal.evidence
    values: dict[str, object] = dict(zip(FIGURE_NAMES[signal.rule], signal.figures, strict=True))
    if signal.rule in _RULES_WITH_COMMAND:
        values["in_thread"] = audience.where is not None
        values["name"] = str(audience.render_short_name(signal.item))
    if signal.rule is AwarenessRuleId.CRITICAL_PATH:
        values["master"] = audience.render_item_link(evidence[0])
        values["review_reasons"] = _explain_review(signal.item, audience, language)
        evidence = evidence[1:]
    if signal.rule is AwarenessRuleId.DROPPED:
        values["unlinks"] = list_unlink_commands([signal.item], audience.work, audience.render_short_name)
    if signal.rule is AwarenessRuleId.UNAPPROVED:
        label = audience.state.policy.agent_rules.label
        values["label"] = label if lacks_required_label(signal.item, audience.state) else ""
    if signal.rule is AwarenessRuleId.RUNNER:
        shown_by = evidence[0] if evidence else signal.item
        run = AGENT_RUNS.of(audience.state).get(shown_by)
        attempts = run.attempts if run else ()
        attempt = next((past for past in attempts if past.ended == signal.since), None)
        values |= {"profile": attempt.profile if attempt else "", "ending": attempt.ending if attempt else ""}
        # A command may have paths of the runner's machine.
        fault = attempt.set_up_fault if attempt and audience.where is None else None
        values["command"] = (fault and audience.words(fault.command)) or ""
        values["unreadable"] = (fault and fault.unreadable and audience.words(fault.unreadable)) or ""
        values["program"] = (fault and fault.missing_program and audience.words(fault.missing_program)) or ""
        values["env_file"] = (fault and fault.unlisted_env_file and audience.words(fault.unlisted_env_file)) or ""
        values["is_link"] = bool(attempt and attempt.set_up_fault and attempt.set_up_fault.is_link)
        values |= read_fault_names(attempt.set_up_fault if attempt else None, audience)
        values["name"] = str(audience.render_short_name(shown_by))
        values["repository"] = str(audience.state.repositories[shown_by.repo].snapshot.name)
        values["base"] = _name_base_branch(shown_by.repo, audience)
    if signal.rule is AwarenessRuleId.OLD_PIN:
        values |= build_old_pin_values(signal.item, audience)
    if signal.rule in ci_outages.CI_OUTAGE_RULES:
        values |= ci_outages.build_check_template_values(signal, audience)
    if signal.rule in _QUESTION_RULES:
        question = find_open_question(signal.item, audience.state)
        question_text = audience.words(question.text) if question else None
        values["asker"] = str(question.by) if question else ""
        need = find_intervention_reason(signal.item, audience.state)
        values["words"] = Markdown(quote_question(question_text, need) if question_text else "")
        if signal.rule is AwarenessRuleId.QUESTION:
            values["needs_no_change"] = bool(question and question.unchanged_in)
            values["has_revert_failed"] = has_revert_failed(signal.item, audience.state)
            values["is_at_pull"] = is_persons_pull(signal.item, audience.state)
    elif signal.rule not in _RULES_WITHOUT_ITEM_LIST:
        names = Markdown(", ").join(map(audience.render_item_link, evidence[:MAX_NAMED_ITEMS]))
        unnamed_count = signal.figures[0] - MAX_NAMED_ITEMS if len(evidence) >= MAX_NAMED_ITEMS else 0
        values["names"] = texts.some(names=names, rest=unnamed_count)
    item = audience.render_item_link(signal.item) + audience.render_title(signal.item)
    text = getattr(texts, signal.rule.name.lower())(item=item, **values)
    return str(texts.with_more(text=text, more=more))


def _name_base_branch(repo: RepoId, audience: Audience) -> str:
    """Return the name of the branch that agents start from, or nothing if ecos has not read it."""
    summary = MANIFEST_SUMMARIES.of(audience.state).get(repo)
    return find_configured_base(audience.state, repo) or (summary.default_branch if summary else "")


def _explain_review(item: IssueId, audience: Audience, language: Language) -> Markdown:
    """Say why ``item`` is in review, or nothing if it has another status."""
    explained = audience.work.explain_status(item)
    reasons = explained.reasons if explained.status is WorkStatus.IN_REVIEW else ()
    return render_reasons(reasons, audience.render_item_link, language)


def format_silence_command(signal: AwarenessSignal, audience: Audience) -> str:
    """Return the ``/ecos`` command that silences ``signal`` for two weeks."""
    return f"/ecos silence {signal.rule} {audience.render_short_name(signal.item)} for 14d"
