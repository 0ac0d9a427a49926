"""Plans and their work as data, for ``ecos scan`` and ``ecos status``: the JSON from which their screens are made."""

from collections.abc import Collection, Iterable, Sequence
from typing import Any

from bot.features.awareness.needs import (
    Entry,
    collect_needs,
    describe_entry,
    list_advice,
    list_needs,
    select_brief_entries,
)
from bot.features.awareness.open_work import OpenWork
from bot.features.awareness.ranking import list_signals
from bot.features.awareness.signal import Signal
from bot.features.claims.texts import render_rank_reasons
from bot.features.plan_finder.report import (
    describe_plan_file,
    list_incomplete_repositories,
    list_plan_files,
)
from bot.features.rollup.data import PlanSummary
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_day
from bot.record.link import Link
from bot.record.snapshots import Actor
from bot.state.feature_tables.claims import find_taken_reason
from bot.state.imports import SCANS
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.state.views import get_issue_ref, list_parked_causes
from bot.vocabulary import IssueId, ItemKind, Permission, RepoId
from bot.work.activity import PlanActivity, assess_activity, sort_plans_by_activity
from bot.work.order import RankedItem, find_open_items, group_by_status
from bot.work.reasons import Status
from bot.work.texts import serialize_status

Data = dict[str, Any]
LISTED = 10
"""So many of the ready issues are listed, and of the blocked ones."""


def trusted(author: Actor, repo: RepoId, state: State) -> bool:
    """Whether the last scan found that ``author`` has triage rights."""
    return repo in SCANS.of(state) and author.id in SCANS.of(state)[repo].trusted


class Report:
    """``audience``: with the view of a scan. ``repos``: those that the report is about."""

    def __init__(self, audience: Audience, repos: Collection[RepoId]) -> None:
        self._audience = audience
        self._state = audience.state
        self._repos = {*repos}

    def summary(self, served: Audience | None = None) -> Data:
        """Return plans, what needs a person, and blocked and ready work. ``served``: the view of the user's bot."""
        state = self._state
        repos = self._repos
        items = [one for one in state.items.values() if one.id.repo in repos]
        work = self._audience.work
        backlog = group_by_status((one for one in find_open_items(work) if one.repo in repos), work)
        ready = backlog.ready
        blocked = sorted(backlog.list_with_status(Status.BLOCKED), key=self._newest)
        statements = (one for at, one in state.statements.items() if at.item.repo in repos)
        return {
            "repositories": sorted(str(state.repositories[one].snapshot.name) for one in repos),
            "partial": not repos.isdisjoint(state.imports),
            "rights_unknown": any(one.provenance.right is Permission.UNKNOWN for one in statements),
            "counts": {
                "items": len(items),
                "open": sum(self._audience.is_open(one.id) for one in items),
                "links": len(self._links()),
                "ready": len(ready),
                "blocked": len(blocked),
                "parked": len(list_parked_causes(state)),
            },
            "plans": self.plans(),
            "plan_files": self._list_plan_files(),
            "plan_file_gaps": list_incomplete_repositories(state, repos),
            "attention": self._list_attention(served),
            "blocked": [*map(self._waiting, blocked[:LISTED])],
            "ready": [*map(self._ranked, ready[:LISTED])],
        }

    def plans(self) -> list[Data]:
        """Return all plans, the live ones first, by recent progress."""
        state = self._state
        plans = (
            one
            for one in find_master_issues(state)
            if one.repo in self._repos and one in state.items
        )
        activities = {plan: assess_activity(plan, self._audience.work) for plan in plans}
        return [self._plan(plan, activities[plan]) for plan in sort_plans_by_activity(activities)]

    def everything(self) -> Data:
        """Each item and each link, closed ones included."""
        items = sorted(one for one in self._state.items if one.repo in self._repos)
        return {"items": [*map(self._item, items)], "links": [*map(self._link, self._links())]}

    def roll_up(self, item: IssueId) -> Data:
        """The plan ``item`` with its work. An entry of a checklist has only a title."""
        shown = PlanSummary(item, self._audience)
        ticked, unticked = shown.list_task_texts(self._audience)
        work = {
            "waiting": [self._waiting(one.item) for one in shown.waits],
            "in_progress": [*map(self._taken, shown.in_progress)],
            "on_hold": [*map(self._item, shown.on_hold)],
            "ready": [*map(self._item, shown.ready)],
            "tasks": [{"title": one} for one in unticked],
            "done": [
                *self._ended(shown.list_ended_pieces(Status.DONE)),
                *({"title": one} for one in ticked),
            ],
            "dropped": self._ended(shown.list_ended_pieces(Status.DROPPED)),
        }
        activity = assess_activity(item, self._audience.work)
        return self._plan(item, activity) | {"work": work, "indirect": shown.indirect}

    def _list_plan_files(self) -> list[Data]:
        repositories = self._state.repositories
        pages = self._audience.pages
        return [
            describe_plan_file(repositories[repo].snapshot.name, path, pages)
            for repo, path in list_plan_files(self._state, self._repos, self._audience.words)
        ]

    def _list_attention(self, served: Audience | None) -> list[Data]:
        """List the lines of ``ecos brief`` about these repositories. A paused profile holds up all of them."""
        found = list_signals(self._audience)
        needs = self._find_needs(found, served)
        sources = needs | dict.fromkeys(list_advice(found), self._audience)
        here = [entry for entry in sources if not entry.item or entry.item.repo in self._repos]
        return [
            (self._item(entry.item) if entry.item else {"item": None, "url": None})
            | {"rule": entry.rule, "text": describe_entry(entry, sources[entry], more)}
            for entry, more in select_brief_entries(here)
        ]

    def _find_needs(
        self, found: Sequence[Signal], served: Audience | None
    ) -> dict[Entry, Audience]:
        """Find the needs, each with the view that has it.

        Only the bot knows of questions, proposals and repairs. If it is not running, only the scan knows what was
        opened or closed since.
        """
        scanned = dict.fromkeys(collect_needs(found, self._audience), self._audience)
        if served is None:
            return scanned
        known = {
            entry: served
            for entry in list_needs(served)
            if entry.item is None or self._audience.is_open(entry.item)
        }
        followed = OpenWork(served).watched_repositories
        for entry in scanned:
            if entry.item and not (entry.item.repo in followed and served.is_open(entry.item)):
                known[entry] = self._audience
        return known

    def _links(self) -> list[Link]:
        return sorted(
            link
            for link, record in self._state.links.items()
            if record.is_in_effect
            and (link.source.repo in self._repos or link.target.repo in self._repos)
        )

    def _item(self, item: IssueId) -> Data:
        known = self._state.items[item]
        name = self._state.repositories[item.repo].snapshot.name
        path = "issues" if known.kind is ItemKind.ISSUE else "pull"
        return {
            "item": self._name(item),
            "kind": known.kind,
            "state": known.state,
            "title": self._audience.words(known.title),
            "trusted": trusted(known.author, item.repo, self._state),
            "url": f"{self._audience.pages}/{name}/{path}/{item.number}",
        } | serialize_status(
            self._audience.work.explain_status(item),
            self._audience.render_short_name,
            words=self._audience.words,
        )

    def _link(self, link: Link) -> Data:
        return {
            "source": self._name(link.source),
            "relation": link.relation,
            "target": self._name(link.target),
            "confirmed": self._state.links[link].is_confirmed,
        }

    def _plan(self, item: IssueId, activity: PlanActivity) -> Data:
        return {
            **self._item(item),
            **PlanSummary(item, self._audience).count_by_status(),
            "activity": activity.liveness.value,
            "last_progress": format_day(activity.progressed_at) if activity.progressed_at else None,
        }

    def _ranked(self, one: RankedItem) -> Data:
        active = format_day(self._state.items[one.item].updated_at)
        return self._item(one.item) | {
            "why": str(render_rank_reasons(one, self._audience.render_short_name)),
            "active": active,
        }

    def _waiting(self, item: IssueId) -> Data:
        blockers = self._audience.work.find_blockers(item)
        return self._item(item) | {"waits_for": [self._name(one.item) for one in blockers]}

    def _taken(self, item: IssueId) -> Data:
        held = find_taken_reason(item, self._state)
        return self._item(item) | {"by": held.by if held else ""}

    def _ended(self, pieces: Iterable[Sequence[IssueId]]) -> list[Data]:
        return [self._item(items[0]) for items in pieces]

    def _newest(self, item: IssueId) -> tuple[bool, int, IssueId]:
        return not self._audience.is_open(item), -self._state.items[item].updated_at, item

    def _name(self, item: IssueId) -> str:
        return str(get_issue_ref(self._state, item))
