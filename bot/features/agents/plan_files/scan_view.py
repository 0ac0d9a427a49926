"""Adds to the view of a scan the plans and the issues of splits that any installation of ecos has filed. Pure.

A scan cannot tell which account is the user's bot, so it goes by the marks in the issues of any bot. That is
why none of this enters the log, which a server may continue later.
"""

from bot.basics.record import replace
from bot.basics.vocabulary import ItemKind, Permission, Relation
from bot.features.agents.split.origin import find_origin_plan, parse_split_origin
from bot.features.agents.split.recognition import build_part_found, list_part_facts
from bot.record.inbound import ItemSnapshot
from bot.record.link import Link, Origin, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.text import TextLookup
from bot.state.feature_tables.plans import PLAN_ENTRIES, TRACKED_MASTERS
from bot.state.fold.facts import apply_fact
from bot.state.imports import is_filled_by_scan
from bot.state.model import State
from bot.state.visibility import may_readers_know_if_reachable
from bot.text.plan.source_mark import parse_source_file_mark
from bot.work.endings import is_dropped


def add_filed_issues(state: State, words: TextLookup) -> State:
    """Return a copy of a scan's ``state`` in which the master issues of files and the issues of splits are linked.

    A state that no scan has filled is returned as it is.
    """
    if not is_filled_by_scan(state):
        return state
    view = state.create_branch()
    bot_items = (item for item in state.items.values() if item.author.bot)
    for issue in sorted(bot_items, key=lambda item: item.id):
        if issue.kind is not ItemKind.ISSUE or issue.body is None or is_dropped(issue.id, state):
            continue
        body = words(issue.body) or ""
        if parse_source_file_mark(body) is not None:
            _add_master_issue(view, issue)
        origin = parse_split_origin(body)
        plan = find_origin_plan(origin, view) if origin else None
        if origin and plan and plan in view.items:
            TRACKED_MASTERS.put(view, plan, True, None)
            part_found = build_part_found(issue.id, plan, origin, view, words)
            for fact in list_part_facts(part_found, view, issue.author.id, issue.created_at):
                apply_fact(fact, view, view.applied_index, issue.created_at)
    return view


def _add_master_issue(view: State, issue: ItemSnapshot) -> None:
    """Make ``issue`` a plan whose work is also the items that its lines name."""
    TRACKED_MASTERS.put(view, issue.id, True, None)
    stored_entries = PLAN_ENTRIES.of(view).get(issue.id)
    if stored_entries is None:
        return
    PLAN_ENTRIES.put(view, issue.id, replace(stored_entries, by_bot=False), None)
    by = Provenance(issue.author.id, "ecos", Permission.TRIAGE)
    for part in (item for entry in stored_entries.entries for item in entry.items):
        if part in view.items and may_readers_know_if_reachable(view, part.repo, issue.id.repo):
            link = Link(part, Relation.PART_OF, issue.id)
            declared = LinkAddedByCommand(link, Origin(issue.id), by, issue.created_at)
            apply_fact(declared, view, view.applied_index, issue.created_at)
