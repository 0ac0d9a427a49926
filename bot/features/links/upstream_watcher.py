"""Asks GitHub every hour about the upstream items, and the merges into side branches, that open items wait for.

The client sends conditional requests. Only a change leads to an entry of the log.
"""

from functools import partial

from bot.errors import Outage
from bot.github import reader
from bot.github.pulls import branches_of
from bot.orchestrator.inputs import upstream
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import LookDue
from bot.record.payload import Decided, Received
from bot.state.feature_tables.branches import BRANCHES, BranchesObserved, is_on_side_branch
from bot.state.imports import is_scan_installation
from bot.state.model import State
from bot.vocabulary import HOUR, Instant, IssueId, IssueRef, Visibility
from bot.work.status import build_work_for_readers

PREFIX = "look"


class Watcher(FeatureWorker):
    """It also polls at the start of a term, since ecos may have been down."""

    def on_decision(self, decided: Decided) -> None:
        """Check at once: a side branch may have been merged before the webhook of a merge into it arrived."""
        context = self._context
        if decided.cause.startswith(f"{PREFIX}:"):
            return  # Our own poll caused this decision.
        for fact in decided.facts:
            if type(fact) is BranchesObserved and is_on_side_branch(fact.item, context.state):
                context.scheduler.start(self._look(fact.item))

    async def run(self) -> None:
        context = self._context
        while True:
            began = context.now
            for item in _watched(context.state):
                await self._look(item)
            await context.scheduler.sleep_until(Instant(began + HOUR))

    async def _look(self, item: IssueId) -> None:
        context = self._context
        try:
            changed = await _has_changed(item, context)
        except Outage:
            return  # The next poll asks again.
        if changed:
            cause = f"{PREFIX}:{item.repo}/{item.number}@{context.state.applied}"
            await context.propose(Received(LookDue(item)), cause)


def _watched(state: State) -> list[IssueId]:
    work = build_work_for_readers(state, None)
    aside = (one for one in BRANCHES.of(state) if is_on_side_branch(one, state))
    awaited = (one for one in aside if any(map(work.is_open, work.find_stated_dependents(one))))
    return sorted({*upstream.list_followed_items(state), *awaited})


async def _has_changed(item: IssueId, context: Context) -> bool:
    state = context.state
    send = partial(context.send, background=True)
    known = state.items.get(item)
    home = state.repositories.get(item.repo)
    installation = (
        (home.installation or upstream.pick_reading_installation(state)) if home else None
    )
    if known is None or home is None or installation is None or is_scan_installation(installation):
        return False
    ref = IssueRef(home.snapshot.name, item.number)
    if home.installation is None:
        found = reader.read_repository(await send(reader.repository_call(installation, ref.repo)))
        public = found is not None and found.visibility is Visibility.PUBLIC
        if public != (home.snapshot.visibility is Visibility.PUBLIC):
            return True
        seen = reader.read_item(await send(reader.item_call(installation, ref))) if public else None
        if seen is not None and (seen.state, seen.updated_at) != (known.state, known.updated_at):
            return True
    if not is_on_side_branch(item, state):
        return False
    return await branches_of(send, installation, ref) not in (None, BRANCHES.of(state)[item])
