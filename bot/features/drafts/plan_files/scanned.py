"""Shows in the view of a scan the plans and parts that some ecos has filed. Pure.

A scan cannot tell which account is the user's bot, so it goes by the marks in the issues of any bot. That is why none
of this enters the log, on which a server may go on.
"""

from bot.features.drafts.split.origin import find_plan, read_origin
from bot.features.drafts.split.recognition import describe_part, list_part_facts
from bot.frozen import replace
from bot.record.inbound import ItemSnapshot
from bot.record.link import Link, LinkDeclared, Origin, Provenance
from bot.record.text import TextLookup
from bot.state.feature_tables.plans import PLAN_ENTRIES, TRACKED_MASTERS
from bot.state.fold.facts import apply_fact
from bot.state.imports import is_filled_by_scan
from bot.state.model import State
from bot.state.visibility import may_readers_know_if_reachable
from bot.text.plan.source_mark import read_mark
from bot.vocabulary import ItemKind, Permission, Relation
from bot.work.endings import is_dropped


def add_filed_issues(state: State, words: TextLookup) -> State:
    """Return a copy with the master issues of files and the issues of splits; ``state`` unless a scan filled it."""
    if not is_filled_by_scan(state):
        return state
    view = state.create_branch()
    of_bots = (item for item in state.items.values() if item.author.bot)
    for issue in sorted(of_bots, key=lambda item: item.id):
        if issue.kind is not ItemKind.ISSUE or issue.body is None or is_dropped(issue.id, state):
            continue
        body = words(issue.body) or ""
        if read_mark(body) is not None:
            _add_master_issue(view, issue)
        origin = read_origin(body)
        plan = find_plan(origin, view) if origin else None
        if origin and plan and plan in view.items:
            TRACKED_MASTERS.put(view, plan, True, None)
            found = describe_part(issue.id, plan, origin, view, words)
            for fact in list_part_facts(found, view, issue.author.id, issue.created_at):
                apply_fact(view, fact, view.applied, issue.created_at)
    return view


def _add_master_issue(view: State, issue: ItemSnapshot) -> None:
    """Make ``issue`` a plan whose work is also the items that its lines name."""
    TRACKED_MASTERS.put(view, issue.id, True, None)
    listed = PLAN_ENTRIES.of(view).get(issue.id)
    if listed is None:
        return
    PLAN_ENTRIES.put(view, issue.id, replace(listed, by_bot=False), None)
    by = Provenance(issue.author.id, "ecos", Permission.TRIAGE)
    for part in (item for entry in listed.entries for item in entry.items):
        if part in view.items and may_readers_know_if_reachable(view, part.repo, issue.id.repo):
            link = Link(part, Relation.PART_OF, issue.id)
            declared = LinkDeclared(link, Origin(issue.id), by, issue.created_at)
            apply_fact(view, declared, view.applied, issue.created_at)
