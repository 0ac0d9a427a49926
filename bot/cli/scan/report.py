"""Builds the JSON data about plans and their work from which ``ecos scan`` and ``ecos status`` make their screens."""

from collections.abc import Collection, Iterable, Sequence

from bot.basics.vocabulary import IssueId, ItemKind, Permission, RepoId
from bot.cli.scan.rows import (
    GeneralReminder,
    ItemInProgress,
    ItemReminder,
    ItemsAndLinks,
    PlanRollUp,
    ReadyIssue,
    ScannedItem,
    ScannedLink,
    ScannedPlan,
    ScanSummary,
    WaitingItem,
    WorkGroup,
    WorkTask,
)
from bot.features.agents.claims.texts import render_rank_reasons
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS, LiveFacts
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import Entry, collect_needs, list_advice, list_needs, select_brief_entries
from bot.features.oversight.awareness.open_work import OpenWork
from bot.features.oversight.awareness.ranking import list_signals
from bot.features.oversight.awareness.signal import AwarenessSignal
from bot.features.plans.rollup.data import PlanSummary
from bot.features.upkeep.plan_finder.report import (
    PlanFileLink,
    describe_plan_file,
    list_incomplete_repositories,
    list_plan_files,
)
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_day
from bot.record.link import Link
from bot.record.snapshots import Actor
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.imports import SCANS
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.state.views import get_issue_ref, list_parked_causes
from bot.text.advice import fit_on_one_line
from bot.work.activity import PlanActivity, assess_plan_activity, sort_plans_by_activity
from bot.work.breakdown import count_open_parts, count_work_apart
from bot.work.plan import is_finished_plan
from bot.work.ranking import RankedItem, find_open_items, group_by_status
from bot.work.reasons import STATUS_BY_REASON, ExplainedStatus, WorkStatus
from bot.work.texts import list_reason_texts

MAX_LISTED_ISSUES = 10
"""The most ready issues, and the most blocked issues, that the summary lists."""


def is_trusted_author(author: Actor, repo: RepoId, state: State) -> bool:
    """Return whether the last scan found that ``author`` has triage rights in ``repo``."""
    return repo in SCANS.of(state) and author.id in SCANS.of(state)[repo].trusted


class PlanReport:
    """Builds JSON data about the plans, items and links of the repositories ``repos``.

    ``audience`` holds the view of a scan.
    """

    def __init__(self, audience: Audience, repos: Collection[RepoId]) -> None:
        self._audience = audience
        self._state = audience.state
        self._repos = {*repos}

    def build_summary(self, bot_view: Audience | None = None, live: LiveFacts = NO_LIVE_FACTS) -> ScanSummary:
        """Return the plans, what needs a person, and the blocked and ready work.

        ``bot_view`` and ``live`` come from the user's bot, if they have one.
        """
        state = self._state
        repos = self._repos
        items = [item for item in state.items.values() if item.id.repo in repos]
        work = self._audience.work
        backlog = group_by_status((item_id for item_id in find_open_items(work) if item_id.repo in repos), work)
        ready = backlog.ready
        blocked = sorted(backlog.list_with_status(WorkStatus.BLOCKED), key=self._rank_by_recency)
        statements = (statement for origin, statement in state.statements.items() if origin.item.repo in repos)
        return {
            "repositories": sorted(str(state.repositories[repo].snapshot.name) for repo in repos),
            "partial": not repos.isdisjoint(state.imports),
            "rights_unknown": any(statement.provenance.right is Permission.UNKNOWN for statement in statements),
            "counts": {
                "items": len(items),
                "open": sum(self._audience.is_open(item.id) for item in items),
                "links": len(self._list_links()),
                "ready": len(ready),
                "blocked": len(blocked),
                "parked": len(list_parked_causes(state)),
            },
            "plans": self.list_plans(),
            "plan_files": self._list_plan_files(),
            "plan_file_gaps": list_incomplete_repositories(state, repos),
            "attention": self._list_brief_entries(bot_view, live),
            "blocked": [*map(self._describe_blocked_item, blocked[:MAX_LISTED_ISSUES])],
            "ready": [*map(self._describe_ready_issue, ready[:MAX_LISTED_ISSUES])],
        }

    def list_plans(self) -> list[ScannedPlan]:
        """Return all plans, the live ones first, by recent progress."""
        state = self._state
        plans = (master for master in find_master_issues(state) if master.repo in self._repos and master in state.items)
        activities = {plan: assess_plan_activity(plan, self._audience.work) for plan in plans}
        return [self._describe_plan(plan, activities[plan]) for plan in sort_plans_by_activity(activities)]

    def list_items_and_links(self) -> ItemsAndLinks:
        """Return every item and every link of the repositories, including closed items."""
        items = sorted(item for item in self._state.items if item.repo in self._repos)
        return {"items": [*map(self._describe_item, items)], "links": [*map(self._describe_link, self._list_links())]}

    def build_roll_up(self, item: IssueId) -> PlanRollUp:
        """Return the plan ``item`` with its work, grouped by status. An entry of a checklist has only a title."""
        summary = PlanSummary(item, self._audience)
        ticked, unticked = summary.list_task_texts(self._audience)
        ticked_uncounted = self._audience.get_entry_texts(item, summary.progress.ticked_uncounted_tasks)
        work: dict[WorkGroup, Sequence[ScannedItem | WorkTask]] = {
            "waiting": [self._describe_blocked_item(wait.item) for wait in summary.waits],
            "in_progress": [*map(self._describe_item_in_progress, summary.in_progress)],
            "on_hold": [*map(self._describe_item, summary.on_hold)],
            "ready": [*map(self._describe_item, summary.ready)],
            "tasks": [WorkTask(title=title) for title in unticked],
            "goals": [WorkTask(title=title) for title in summary.list_goal_texts(self._audience)],
            "done": [
                *self._describe_ended_pieces(summary.list_ended_pieces(WorkStatus.DONE)),
                *(WorkTask(title=title) for title in ticked),
            ],
            "uncounted_ticked": [WorkTask(title=title) for title in ticked_uncounted],
            "uncounted_pulls": [*map(self._describe_item, summary.count.uncounted_pulls)],
            "dropped": self._describe_ended_pieces(summary.list_ended_pieces(WorkStatus.DROPPED)),
        }
        activity = assess_plan_activity(item, self._audience.work)
        plan = self._describe_plan(item, activity)
        return {
            **plan,
            "reasons": self._list_obstacles(item) or plan["reasons"],
            "work": work,
            "indirect": summary.indirect,
        }

    def _list_obstacles(self, plan: IssueId) -> list[str]:
        """List why ``plan`` is on hold or blocked. That it is a plan and has open parts is no such reason."""
        explained = self._audience.work.explain_status(plan)
        reasons = tuple(
            reason
            for reason in explained.reasons
            if STATUS_BY_REASON[reason.why] in (WorkStatus.ON_HOLD, WorkStatus.BLOCKED)
        )
        return list_reason_texts(
            ExplainedStatus(explained.status, reasons), self._audience.render_short_name, self._audience.words
        )

    def _list_plan_files(self) -> list[PlanFileLink]:
        repositories = self._state.repositories
        pages = self._audience.pages
        return [
            describe_plan_file(repositories[repo].snapshot, path, self._state, pages)
            for repo, path in list_plan_files(self._state, self._repos, self._audience.words)
        ]

    def _list_brief_entries(self, bot_view: Audience | None, live: LiveFacts) -> list[ItemReminder | GeneralReminder]:
        """List the lines of ``ecos brief`` that concern these repositories.

        A line about a paused profile is included, since that profile holds up all of them.
        """
        all_signals = list_signals(self._audience)
        needs = self._find_needs(all_signals, bot_view, live)
        sources = needs | dict.fromkeys(list_advice(all_signals), self._audience)
        relevant = [entry for entry in sources if not entry.item or entry.item.repo in self._repos]
        return [
            self._describe_reminder(entry, fit_on_one_line(str(describe_entry(entry, sources[entry], more))))
            for entry, more in select_brief_entries(relevant)
        ]

    def _describe_reminder(self, entry: Entry, text: str) -> ItemReminder | GeneralReminder:
        if entry.item:
            return ItemReminder(**self._describe_item(entry.item), rule=entry.rule, text=text)
        return GeneralReminder(item=None, url=None, rule=entry.rule, text=text)

    def _find_needs(
        self, all_signals: Sequence[AwarenessSignal], bot_view: Audience | None, live: LiveFacts
    ) -> dict[Entry, Audience]:
        """Return what needs a person, each entry with the view in which it was found: the scan's or the bot's.

        Only the bot knows of questions, proposals and repairs. If the bot is not running, only the scan knows
        what was opened or closed since it stopped.
        """
        scan_needs = dict.fromkeys(collect_needs(all_signals, self._audience, NO_LIVE_FACTS), self._audience)
        if bot_view is None:
            return scan_needs
        needs = {
            entry: bot_view
            for entry in list_needs(bot_view, live)
            if entry.item is None or self._audience.is_open(entry.item)
        }
        watched_repos = OpenWork(bot_view).watched_repositories
        for entry in scan_needs:
            if entry.item and not (entry.item.repo in watched_repos and bot_view.is_open(entry.item)):
                needs[entry] = self._audience
        return needs

    def _list_links(self) -> list[Link]:
        return sorted(
            link
            for link, record in self._state.links.items()
            if record.is_in_effect and (link.source.repo in self._repos or link.target.repo in self._repos)
        )

    def _describe_item(self, item: IssueId) -> ScannedItem:
        snapshot = self._state.items[item]
        name = self._state.repositories[item.repo].snapshot.name
        path = "issues" if snapshot.kind is ItemKind.ISSUE else "pull"
        explained = self._audience.work.explain_status(item)
        return {
            "item": self._format_reference(item),
            "kind": snapshot.kind,
            "state": snapshot.state,
            "title": self._audience.words(snapshot.title),
            "trusted": is_trusted_author(snapshot.author, item.repo, self._state),
            "url": f"{self._audience.pages}/{name}/{path}/{item.number}",
            "status": explained.status.value,
            "reasons": list_reason_texts(explained, self._audience.render_short_name, self._audience.words),
        }

    def _describe_link(self, link: Link) -> ScannedLink:
        return {
            "source": self._format_reference(link.source),
            "relation": link.relation,
            "target": self._format_reference(link.target),
            "confirmed": self._state.links[link].is_confirmed,
        }

    def _describe_plan(self, item: IssueId, activity: PlanActivity) -> ScannedPlan:
        summary = PlanSummary(item, self._audience)
        return {
            **self._describe_item(item),
            **summary.count_by_status(),
            "open_parts": count_open_parts(summary.places, self._audience.work),
            "not_in_total": count_work_apart(summary.places, summary.count),
            "suggestions": summary.waiting_suggestions,
            "can_be_closed": is_finished_plan(item, self._audience.work),
            "activity": activity.liveness.value,
            "last_progress": format_day(activity.progressed_at) if activity.progressed_at else None,
        }

    def _describe_ready_issue(self, ranked: RankedItem) -> ReadyIssue:
        last_active = format_day(self._state.items[ranked.item].updated_at)
        return {
            **self._describe_item(ranked.item),
            "why": str(render_rank_reasons(ranked, self._audience.render_short_name)),
            "active": last_active,
        }

    def _describe_blocked_item(self, item: IssueId) -> WaitingItem:
        blockers = self._audience.work.find_blockers(item)
        return {
            **self._describe_item(item),
            "waits_for": [self._format_reference(blocker.item) for blocker in blockers],
        }

    def _describe_item_in_progress(self, item: IssueId) -> ItemInProgress:
        holder = find_taken_reason(item, self._state)
        return {
            **self._describe_item(item),
            "by": holder.by if holder else "",
            "can_be_closed": is_finished_plan(item, self._audience.work),
        }

    def _describe_ended_pieces(self, pieces: Iterable[Sequence[IssueId]]) -> list[ScannedItem]:
        """Describe each done or dropped piece of a plan by its first item."""
        return [self._describe_item(items[0]) for items in pieces]

    def _rank_by_recency(self, item: IssueId) -> tuple[bool, int, IssueId]:
        """Return a sort key that puts open items first, and among them the most recently updated."""
        return not self._audience.is_open(item), -self._state.items[item].updated_at, item

    def _format_reference(self, item: IssueId) -> str:
        return str(get_issue_ref(self._state, item))
