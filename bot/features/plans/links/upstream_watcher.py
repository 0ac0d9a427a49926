"""Asks GitHub every hour about the upstream items, and the merges into side branches, that open items wait for.

The client sends conditional requests. Only a change leads to an entry of the log.
"""

from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import HOUR, Instant, IssueId, IssueRef, Visibility
from bot.github import reader
from bot.github.pulls import fetch_pull_branches
from bot.orchestrator.inputs import upstream
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import ItemPollDue
from bot.record.payload import Decided, Received
from bot.state.feature_tables.branches import BRANCHES, BranchesObserved, is_on_side_branch
from bot.state.imports import is_scan_installation
from bot.state.model import State
from bot.work.status import build_work_for_readers

CAUSE_PREFIX = "look"


class Watcher(FeatureWorker):
    """The worker that polls the awaited upstream items and merges into side branches every hour.

    It also polls at the start of a term, since ecos may have been down.
    """

    def on_decision(self, decided: Decided) -> None:
        """Poll a pull request at once when a decision finds it on a side branch.

        That branch may itself have been merged before the webhook of the merge into it arrived.
        """
        context = self._context
        if decided.cause.startswith(f"{CAUSE_PREFIX}:"):
            return  # Our own poll caused this decision.
        for fact in decided.facts:
            if type(fact) is BranchesObserved and is_on_side_branch(fact.item, context.state):
                context.scheduler.start(self._poll_item(fact.item))

    async def run(self) -> None:
        context = self._context
        while True:
            began = context.now
            for item in _list_items_to_poll(context.state):
                await self._poll_item(item)
            await context.scheduler.sleep_until(Instant(began + HOUR))

    async def _poll_item(self, item: IssueId) -> None:
        """Ask GitHub about ``item``, and have it read again if it has changed."""
        context = self._context
        try:
            changed = await _has_changed_on_github(item, context)
        except Outage:
            return  # The next poll asks again.
        if changed:
            cause = f"{CAUSE_PREFIX}:{item.repo}/{item.number}@{context.state.applied_index}"
            await context.propose(Received(ItemPollDue(item)), cause)


def _list_items_to_poll(state: State) -> list[IssueId]:
    """List the followed upstream items, and the pull requests on side branches that open items wait for."""
    work = build_work_for_readers(state, None)
    on_side_branches = (pull for pull in BRANCHES.of(state) if is_on_side_branch(pull, state))
    awaited = (pull for pull in on_side_branches if any(map(work.is_open, work.find_stated_dependents(pull))))
    return sorted({*upstream.list_followed_items(state), *awaited})


async def _has_changed_on_github(item: IssueId, context: WorkerContext) -> bool:
    state = context.state
    send = partial(context.send, background=True)
    stored_item = state.items.get(item)
    repository = state.repositories.get(item.repo)
    installation = (repository.installation or upstream.pick_reading_installation(state)) if repository else None
    if stored_item is None or repository is None or installation is None or is_scan_installation(installation):
        return False
    ref = IssueRef(repository.snapshot.name, item.number)
    if repository.installation is None:
        fetched_repository = reader.read_repository(await send(reader.build_repository_call(installation, ref.repo)))
        is_public = fetched_repository is not None and fetched_repository.visibility is Visibility.PUBLIC
        if is_public != (repository.snapshot.visibility is Visibility.PUBLIC):
            return True
        fetched_item = reader.read_item(await send(reader.build_item_call(installation, ref))) if is_public else None
        if fetched_item is not None and (fetched_item.state, fetched_item.updated_at) != (
            stored_item.state,
            stored_item.updated_at,
        ):
            return True
    if not is_on_side_branch(item, state):
        return False
    return await fetch_pull_branches(send, installation, ref) not in (None, BRANCHES.of(state)[item])
