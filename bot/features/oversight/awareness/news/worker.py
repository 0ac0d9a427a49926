"""Watches agents' work, and proposes a comment for each new turn of a person."""

from collections import defaultdict
from collections.abc import Sequence

from bot.basics.backoff import compute_backoff
from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Duration, Instant, IssueId
from bot.features.agents.runs.turns.live_facts import LiveFacts, get_live_facts
from bot.features.oversight.awareness.needs import Entry
from bot.features.oversight.awareness.news.events import PLAN_FINISHED, Event
from bot.features.oversight.awareness.news.facts import ToldCauses, TurnAnnounced, TurnsSeen
from bot.features.oversight.awareness.news.stored import find_changed_rows, restore_news_record
from bot.features.oversight.awareness.news.texts import describe_turns
from bot.features.oversight.awareness.news.threads import is_told_elsewhere, list_thread_events, map_items_to_threads
from bot.features.oversight.awareness.news.tracker import NewsTracker
from bot.features.oversight.awareness.stage.outlook import is_review_on_github
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.entry import Proposal
from bot.record.payload import Received
from bot.record.text import Place, make_salted_text
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.branch_inspections import is_head_unread
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from bot.state.feature_tables.shared_runs import SHARED_RUNS
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State

POLL_INTERVAL = Duration(3_000)
"""The shortest time between two polls. Two must find an event, since the webhooks of one step arrive one by one."""
BUSY_INTERVAL = Duration(30_000)
"""The longest time between two polls while a runner may disappear, or a comment may become due."""
MAX_WAIT_FOR_ROLL_UP = Duration(2 * 60_000)


def _select_if_agents_were_asked(state: State) -> State | None:
    """Return the state if ecos is an App whose users have ever asked for agents' work, and otherwise None."""
    is_app = state.app is not None and not state.app.as_user
    return state if is_app and any(table.of(state) for table in (AGENT_RUNS, RUN_REQUESTS, SHARED_RUNS)) else None


class TurnAnnouncer(FeatureWorker):
    """The background worker that tells people on GitHub when it is their turn."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(_select_if_agents_were_asked)
        await self._wait_for_own_entries()
        tracker = NewsTracker(restore_news_record(context.state, context.copied_upto, context.active_since))
        idle_polls = 0
        while True:
            state = _select_if_agents_were_asked(context.state)
            if state is None:
                had_requests = bool(RUN_REQUESTS.of(context.state))
                await changed.wait()
                if not had_requests:  # What holds up the first request is news, however old its issue is.
                    tracker.record.known_repos.update(issue.repo for issue in RUN_REQUESTS.of(context.state))
                continue
            live = get_live_facts(context)
            if not context.is_upgrading:
                await self._poll(tracker, live)
            longest = BUSY_INTERVAL if live.runners or tracker.has_untold_event() else Duration(DAY)
            next_poll = Instant(context.now + compute_backoff(POLL_INTERVAL, idle_polls, longest))
            await context.scheduler.sleep_until(Instant(context.now + POLL_INTERVAL))
            await changed.wait(next_poll)
            idle_polls = idle_polls + 1 if context.state is state else 0

    async def _poll(self, tracker: NewsTracker, live: LiveFacts) -> None:
        """Observe the current events, and log for each thread what has changed."""
        context = self._context
        state = context.state
        now = context.now
        fresh_repos = {repo for repo in state.repositories if not context.freshness.explain_staleness(repo)}
        awaits_runners = live.is_starting and not live.runners
        # A missing runner must be seen at once to count as old.
        live = replace(live, is_starting=False)
        audience = Audience(state, lambda _: None, context.pages, None, now)
        threads = await context.run_in_thread(lambda: map_items_to_threads(audience.work, live))
        events = await context.run_in_thread(lambda: list_thread_events(threads, audience, live))
        tracker.observe(events, fresh_repos.union(filter(None, tracker.record.known_repos)), now)

        news = defaultdict[IssueId, list[Entry]](list)
        due_events = [] if awaits_runners else tracker.list_due_events()
        for event in due_events:
            assert event.item is not None
            assert event.entry is not None
            subject = event.entry.item or event.item
            if {event.item.repo, subject.repo} <= fresh_repos and _is_settled(event, tracker, state, now):
                tracker.mark_told(event)
                if not is_told_elsewhere(event.entry, state) and get_silence_end(subject, state) <= now:
                    news[event.item].append(event.entry)
        changes = find_changed_rows(tracker.record, events, {*threads.values()}, state, context.copied_upto)
        undecided = {inbound.item for inbound in context.inbounds.values() if isinstance(inbound, TurnsSeen)}
        drafts = [
            self._encode_row(thread, causes, news[thread], state)
            for thread, causes in changes.items()
            if news[thread] or thread not in undecided  # A parked entry is not repeated.
        ]
        if drafts:
            await context.commit(*drafts)
            await self._wait_for_own_entries()

    def _encode_row(self, thread: IssueId, causes: ToldCauses, news: Sequence[Entry], state: State) -> Proposal:
        """Build the entry of the log that stores ``causes``, and posts ``news`` if there are any."""
        context = self._context
        cause = f"turns:{thread.repo}/{thread.number}@{state.applied_index}"
        if not news:
            return context.payload_cache.encode(Received(TurnsSeen(thread, causes)), cause, ())
        audience = Audience(state, context.words, context.pages, state.repositories[thread.repo].snapshot, context.now)
        place = Place(thread.repo, thread.number)
        text = make_salted_text(describe_turns(news, audience), self._gather_dependencies.salt(), place)
        announcement = TurnAnnounced(thread, text.id, tuple(sorted(audience.named)))
        return context.payload_cache.encode(Received(TurnsSeen(thread, causes, announcement)), cause, (text,))

    async def _wait_for_own_entries(self) -> None:
        """Wait until the state has all that was told, also by an earlier leader."""
        context = self._context
        causes = [cause for cause, inbound in context.inbounds.items() if isinstance(inbound, TurnsSeen)]
        for cause in causes:
            await context.wait_for_decision(cause)


def _is_settled(event: Event, tracker: NewsTracker, state: State, now: Instant) -> bool:
    """Return whether ``event`` has stayed, and the review that its comment links to is written or overdue."""
    awaits_roll_up = event.kind == PLAN_FINISHED and not _is_review_current(event, state)
    return tracker.measure_age(event, now) >= (MAX_WAIT_FOR_ROLL_UP if awaits_roll_up else POLL_INTERVAL)


def _is_review_current(event: Event, state: State) -> bool:
    """Return whether the plan's roll-up reviews the last pushes. A runner's report can come before their webhooks."""
    assert event.item is not None
    assert event.entry is not None
    has_unread_head = any(is_head_unread(pull, state.head_commits.get(pull, ""), state) for pull in event.entry.pulls)
    return is_review_on_github(event.item, state) and not has_unread_head
