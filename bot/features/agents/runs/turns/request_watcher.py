"""Finds the requests that hold up a connected runner, and logs when such a wait begins and ends."""

from collections.abc import Iterator, Sequence
from contextlib import suppress

from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import Instant, IssueId, Permission
from bot.features.agents.claims.barriers import list_agent_issues
from bot.features.agents.runs.consent.facts import RequestWaitSeen
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.features.agents.runs.turns.live_facts import LiveFacts, get_live_facts
from bot.github import reader
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.jobs.board import CHECK_INTERVAL
from bot.orchestrator.jobs.job import JobView, Readiness
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.record.readings import DRAFTING_KIND
from bot.state.feature_tables.approvals import find_current_approval
from bot.state.feature_tables.consent import REQUEST_WAITS, RequestWait, list_request_waits
from bot.state.feature_tables.job_waits import JobObstacle
from bot.state.feature_tables.repair_causes import find_pull_to_repair
from bot.state.feature_tables.repairs import REPAIRS, is_push_allowed
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from bot.state.feature_tables.standing_back import is_standing_back
from bot.work.named_people import NamedPeople
from bot.work.requests import list_attempt_requests
from bot.work.status import WorkModel


class RequestWatcher(FeatureWorker):
    """The background worker that looks for such requests regularly, while a runner is connected."""

    def __init__(self, context: WorkerContext, gather_dependencies: GatherDependencies) -> None:
        super().__init__(context, gather_dependencies)
        self._last_seen: dict[IssueId, RequestWait] = {}
        self._issue_waits: tuple[object, list[RequestWait]] = (None, [])
        """What the waits of issues were last found for, and those waits."""
        self._of_outsiders = set[RequestWait]()

    async def run(self) -> None:
        context = self._context
        board = context.job_board
        changed = context.watch_state(lambda state: state.applied_index if list_request_waits(state) else None)
        board.on_connect = changed.set
        while True:
            await self._log_changes()
            if board.takers:
                await context.scheduler.sleep_until(Instant(context.now + CHECK_INTERVAL))
            else:
                await changed.wait()

    async def _log_changes(self) -> None:
        context = self._context
        if context.is_upgrading or is_standing_back(context.state):
            return
        live = get_live_facts(context)
        waits = sorted((*self._list_job_waits(), *self._list_issue_waits(live)), key=lambda wait: wait.at)
        # Another runner may be about to connect, or ecos about to read the consent that allows the request.
        earlier, self._last_seen = self._last_seen, {wait.item: wait for wait in waits}
        for item, wait in self._last_seen.items():
            was_seen_twice = wait == earlier.get(item)
            is_stored = wait == REQUEST_WAITS.of(context.state).get(item)
            if was_seen_twice and not is_stored and not await self._is_by_outsider(wait):
                await self._log_wait(wait)
        is_complete = bool(context.job_board.takers) and not live.is_starting
        for wait in list_request_waits(context.state):
            has_ended = not WorkModel(context.state, lambda _: True, context.now).is_open(wait.item)
            if wait.item not in self._last_seen and (is_complete or has_ended):
                await self._log_wait(replace(wait, is_over=True))

    def _list_job_waits(self) -> Iterator[RequestWait]:
        context = self._context
        board = context.job_board
        for job in board.list_jobs(JobView(context.state, context.words, context.now)) if board.takers else ():
            if job.kind == DRAFTING_KIND:  # It waits for no consent, and its draft says why the agent has not run.
                continue
            if job.requests and job.readiness is Readiness.READY and board.explain_wait(job) is JobObstacle.NOT_ALLOWED:
                takers = board.list_takers_lacking(job, JobObstacle.NOT_ALLOWED)
                taker = min(takers, key=lambda taker: (taker.agent not in job.owners, taker.key))
                assert taker.people, "each connected runner has said for whom it works"
                yield taker.people.describe_wait(taker.list_unallowed(job.requests), taker.agent)

    def _list_issue_waits(self, live: LiveFacts) -> list[RequestWait]:
        """List the waits of attempts. That reads every item, so it is done only after a change."""
        context = self._context
        named = [runner.people for runner in live.runners if runner.people]
        version = (context.state.applied_index, live.runners, live.rights)
        if version != self._issue_waits[0]:
            work = WorkModel(context.state, lambda _: True, context.now)
            finder = TurnFinder(work, live)
            turns = map(finder.find_turn, _list_items_with_requests(named, work) if named else ())
            self._issue_waits = version, [turn.wait for turn in turns if turn.wait]
        return self._issue_waits[1]

    async def _is_by_outsider(self, wait: RequestWait) -> bool:
        """Return whether the item of ``wait`` lacks the approval that an outsider's text needs, or may lack it.

        That has its own message, and an outsider must not make ecos write.
        """
        state = self._context.state
        item = state.items.get(wait.item)
        if item is None:
            return True
        is_by_other_person = wait.by.id != item.author.id and not wait.by.bot
        if is_by_other_person or item.author.bot or find_current_approval(item.id, state):
            return False
        repository = state.repositories[item.id.repo]
        if repository.installation is None or wait in self._of_outsiders:
            return True
        call = reader.build_permission_call(repository.installation, repository.snapshot.name, item.author.login)
        with suppress(Outage):
            if reader.read_permission(await self._context.send(call), item.author.id).is_at_least(Permission.TRIAGE):
                return False
            self._of_outsiders = {wait, *self._of_outsiders.intersection(self._last_seen.values())}
        return True

    async def _log_wait(self, wait: RequestWait) -> None:
        context = self._context
        cause = f"request-wait:{wait.item.repo}/{wait.item.number}@{context.state.applied_index}"
        await context.propose(Received(RequestWaitSeen(wait.item, wait)), cause)
        await context.wait_for_decision(cause)


def _list_items_with_requests(named: Sequence[NamedPeople], work: WorkModel) -> Iterator[IssueId]:
    """Yield the issues and the people's pull requests for agents, unless all of ``named`` clearly accept them."""
    state = work.state
    pulls = sorted(pull for pull in REPAIRS.of(state) if is_push_allowed(pull, state))
    # An issue of a script, or one that was requested for one profile, has no label.
    requested = sorted(filter(work.is_open, RUN_REQUESTS.of(state)))
    for item in dict.fromkeys((*list_agent_issues(state), *requested, *pulls)):
        requests = list_attempt_requests(item, find_pull_to_repair(item, state), work)
        if any(people.list_unallowed(requests, lambda *_: False) for people in named):
            yield item
