"""Watches linked master issues, and reports when one has changed since the last update that was proposed.

It compares at fixed clock times. So a busy log costs one comparison per interval, and the time of a draft reveals
nothing about hidden items. Both sides of the comparison are in the state, so the next leader finds the same.
"""

from bot.basics.vocabulary import FOREVER, Duration, Index, Instant, IssueId
from bot.features.plans.drafts import stamps
from bot.features.plans.drafts.details import StatusMark, apply_mark_changes
from bot.features.plans.drafts.inbounds import DraftOutdated, MastersSeen
from bot.features.plans.drafts.purposes import get_purpose_definition
from bot.features.plans.drafts.stamps import has_outdated_quotation
from bot.features.plans.drafts.table import OPEN_DRAFTS, SEEN_MASTERS, Draft, get_seen_marks, list_open_drafts
from bot.features.plans.drafts.writers import master_progress
from bot.features.plans.drafts.writers.draft_writer import build_item_audience
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state import repo_settings
from bot.state.feature_tables.silence import get_silence_end

LINK_CHECK_INTERVAL = Duration(1_000)
"""The minimum interval between two checks of the links between master issues."""
MAX_DEFERRED_COMPARISONS = 10
"""A change is reported after this many comparisons, even if further changes keep coming."""

ChangeReport = MastersSeen | DraftOutdated


class MasterWatcher(FeatureWorker):
    """The worker that compares linked master issues with their last recorded state, and reports the changes."""

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._deferred_reports: dict[IssueId, tuple[ChangeReport, int]] = {}
        """For each issue, what the last comparison found, and how many comparisons in a row found something."""
        self._compared_versions: object = None
        """The versions of the state that the last comparison saw."""
        self._busy_cache = (Index(-1), False)
        """The log index at which the worker last computed whether it is busy, and the result."""

    @property
    def busy(self) -> bool:
        if self._busy_cache[0] != (applied := self._context.state.applied_index):
            self._busy_cache = (applied, any(map(self._try_find_change, self._list_items_to_compare())))
        return self._busy_cache[1]

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(lambda state: state.versions)
        context.watch_state(lambda state: state.imports, changed)
        context.watch_state(lambda state: state.imports, imports := WakeSignal(context.scheduler))
        due: Instant | None = context.now
        while True:
            await self._record_link_changes()
            if due is not None and due <= context.now:
                await self._report_stable_changes()
            due = self._compute_next_comparison_time()
            watching = bool(self._list_items_to_compare())
            await changed.wait(due)
            if watching:  # pause, but not through an import: it could begin and end unnoticed
                await imports.wait(min(due or FOREVER, self._compute_next_tick(LINK_CHECK_INTERVAL)))

    def _compute_next_comparison_time(self) -> Instant | None:
        """Return when to compare next: at the next fixed time if anything is new or deferred, or else when a
        mute ends.
        """
        context = self._context
        items = self._list_items_to_compare()
        if items and (self._deferred_reports or self._compared_versions is not context.state.versions):
            return self._compute_next_tick(context.limits.redraft)
        mute_ends = (get_silence_end(item, context.state) for item in items)
        return min((mute_end for mute_end in mute_ends if context.now < mute_end < FOREVER), default=None)

    def _compute_next_tick(self, interval: Duration) -> Instant:
        """Return the next clock time that is a multiple of ``interval``, or of the redraft delay if that is shorter."""
        interval = min(interval, self._context.limits.redraft)
        return Instant((self._context.now // interval + 1) * interval)

    async def _report_stable_changes(self) -> None:
        """Report each change once two comparisons agree, so that a burst of changes leads to one draft."""
        self._compared_versions = self._context.state.versions
        deferred = self._deferred_reports
        self._deferred_reports = {}
        for item in self._list_items_to_compare():
            if (report := self._try_find_change(item)) is None:
                continue
            previous_report, comparison_count = deferred.get(item, (None, 0))
            no_news = isinstance(report, MastersSeen) and not report.news
            if no_news or report == previous_report or comparison_count >= MAX_DEFERRED_COMPARISONS:
                await self._log_report(report)
            else:
                self._deferred_reports[item] = (report, comparison_count + 1)

    async def _record_link_changes(self) -> None:
        """Record the state of a newly linked master issue at once, so that its next change counts as news."""
        for item in self._list_items_to_compare():
            seen_masters = {mark.master for mark in get_seen_marks(item, self._context.state)}
            is_known = item in self._context.state.items
            differs = is_known and seen_masters != {
                *master_progress.list_watched_masters(item, build_item_audience(item, self._context))
            }
            if differs and (report := self._try_find_change(item)):
                await self._log_report(report)

    async def _log_report(self, report: ChangeReport) -> None:
        cause = f"masters:{report.item.repo}/{report.item.number}:{self._context.now}"
        await self._context.propose(Received(report), cause)

    def _list_items_to_compare(self) -> list[IssueId]:
        master_issues = repo_settings.find_master_issues(self._context.state)
        return sorted({*SEEN_MASTERS.of(self._context.state), *(master_issues if len(master_issues) > 1 else ())})

    def _try_find_change(self, item: IssueId) -> ChangeReport | None:
        """Return what to report for ``item``, if anything. An exception is parked, so that the other issues go on."""
        try:
            return self._find_change(item)
        except Exception as error:  # noqa: BLE001 whatever it is, the other master issues go on
            park_failed_work(self._context, error, "comparing master issues", item)
            return None

    def _find_change(self, item: IssueId) -> ChangeReport | None:
        """Return what to report for ``item``: changed links to master issues, an outdated draft, or news.
        Else ``None``.
        """
        context = self._context
        state = self._context.state
        undecided = (inbound for inbound in context.inbounds.values() if isinstance(inbound, ChangeReport))
        if item not in state.items or any(report.item == item for report in undecided):
            return None
        readers = build_item_audience(item, context)
        current_marks = tuple(master_progress.list_current_marks(item, readers))
        link_changes, news = master_progress.diff_marks(get_seen_marks(item, state), current_marks)
        if link_changes:
            return MastersSeen(item, link_changes)
        if get_silence_end(item, state) > context.now:
            return None
        drafts = {draft_id: OPEN_DRAFTS.of(state)[draft_id] for draft_id in list_open_drafts(item, state)}
        has_waiting_news = bool(news) and not master_progress.is_first_import_running(readers)
        for draft_id, draft in drafts.items():
            if (
                draft.body
                and (draft.is_master_issue_update or has_waiting_news)
                and _is_draft_outdated(draft, current_marks, readers)
            ):
                return DraftOutdated(draft_id, item)
        return MastersSeen(item, news, news=True) if has_waiting_news and not drafts else None


def _is_draft_outdated(draft: Draft, current_marks: tuple[StatusMark, ...], readers: Audience) -> bool:
    """Return whether ``draft`` can no longer be approved.

    An update is also outdated if its issue is closed, or if there is more news.
    """
    item = draft.item
    state = readers.state
    if get_purpose_definition(draft.purpose).is_stale(draft, state) or has_outdated_quotation(
        draft, state, readers.words
    ):
        return True
    _, later_changes = master_progress.diff_marks(
        apply_mark_changes(get_seen_marks(item, state), draft.news), current_marks
    )
    changed_work = {mark.item for mark in later_changes}.intersection(stamps.list_linked_work(item, state))
    return draft.is_master_issue_update and (bool(changed_work) or not readers.is_open(item))
