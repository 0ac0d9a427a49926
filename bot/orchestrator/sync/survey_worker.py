"""When a survey is made, and which causes wait for it.

A survey is made at the start of a term, when a webhook comes from an unknown installation, when GitHub refuses or
restores access to an installation, and regularly while one is suspended or its repositories are not listed. One is also
made when a repository leaves or returns, since the webhook that said so may be late, and when the time of
one that is out of reach is over. What it finds enters the log
as inbounds of its own. A cause whose installation is unknown waits for that, because it decides what a name like
``WAZAA#29`` means.
"""

from collections.abc import Callable, Iterator

from bot.errors import Outage
from bot.github.reader import NotOffered
from bot.orchestrator.inputs.admission import admitted, reselects
from bot.orchestrator.inputs.incoming_text import has_left, source_of
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.sync.survey import Found, await_app, give_up_overdue, news, survey, taken_over
from bot.record.inbound import Inbound, InstallationChange, InstallationChanged
from bot.record.payload import Received
from bot.state.model import State
from bot.state.reach import list_retention_deadlines
from bot.vocabulary import InstallationId, Instant

SURVEY = "survey"
"""The survey's name in the log and among the delays."""
REFUSALS = 5
"""After this many refusals in a row, ecos goes on without a list of repositories. A new one may be refused at first."""


def is_undecided_survey(cause: str, state: State) -> bool:
    waiting = state.waiting.get(cause) if cause.startswith(f"{SURVEY}:") else None
    return waiting is not None and waiting.parked is None


class SurveyWorker:
    """``opened`` is called when causes that waited may continue."""

    def __init__(self, context: Context) -> None:
        self._context = context
        self.opened: Callable[[], None] = lambda: None
        self._due = context.watch(lambda state: state.installations)
        context.watch(lambda state: state.left, self._due)
        # Wake up when the machine resumes, since timers stand still while it sleeps.
        context.watch(lambda _: context.since, self._due)
        self._left = context.state.left
        """``state.left`` at the start of the last survey."""
        self._wanted = True
        self._deciding = True
        self._checked: set[InstallationId] = set()
        self._strangers: set[InstallationId] = set()
        self._looked_at = Instant(0)
        self._refusals = 0
        """How often in a row GitHub did not show a list of repositories."""

    async def run(self) -> None:
        context = self._context
        failures = 0
        context.shut_out = self.refused
        context.survey_wanted = self._want
        while True:
            while not self._is_due():
                await self._due.wait(self._look_again_at())
            self._wanted = False
            self._left = context.state.left
            try:
                complete = self._refusals < REFUSALS
                found = await survey(lambda: context.state, context.send, complete=complete)
                if not context.as_user:
                    await_app(found, context.state)
            except Outage as outage:
                self._refusals += isinstance(outage, NotOffered)
                again = context.put_off(SURVEY, str(outage), failures)
                failures = failures + 1
                self._wanted = True
                self._deciding = False
                self.opened()
                await context.rest(again)
                continue
            failures = 0
            self._looked_at = context.now
            for one in found:
                what = f"list of repositories for {one.installation.account.login}"
                context.notices.note(what, one.unlisted)
            if all(one.unlisted is None for one in found):
                self._refusals = 0
            await self._decided(found)

    def blocks(self, installation: InstallationId | None) -> bool:
        """Whether a cause of ``installation`` must wait. Requests a survey if that is needed.

        The results of a survey are decided first, since a name may belong to any installation. While GitHub does not
        answer, causes of known installations do not wait.
        """
        if self._deciding or installation in self._strangers:
            return True
        if self._context.state.is_suspended(installation):
            return True
        return self.expect(installation)

    def expect(self, installation: InstallationId | None) -> bool:
        """Request a survey if ``installation`` is unknown, and was not looked for. Returns whether it did."""
        if installation is None or installation in self._context.state.installations:
            return False
        if installation in self._checked:
            return False
        self._strangers.add(installation)
        self._want()
        return True

    def received(self, inbound: Inbound) -> None:
        """Request a survey if an installation was suspended or unsuspended, since no webhooks came meanwhile.

        Also if its account was renamed: then all its repositories have other names. And for a webhook from a
        repository that left: it may have returned. And if the policy may select other repositories now.
        """
        suspended = (
            isinstance(inbound, InstallationChanged)
            and inbound.change is InstallationChange.CHANGED
        )
        state = self._context.state
        moved = has_left(inbound, state) or reselects(inbound, state)
        if suspended or moved or self._renamed(inbound):
            self._want()

    def refused(self, installation: InstallationId) -> None:
        """Called when ``installation`` gets no token: check whether it is suspended, unless just checked."""
        just_now = self._context.now < self._looked_at + self._context.limits.longest_retry
        if not just_now and not self._context.state.is_suspended(installation):
            self._want()

    def adopted(self) -> None:
        """A new policy may list more owners. In a group it comes without a restart of the leader."""
        self._want()

    def lost(self) -> None:
        """Called when GitHub does not find a repository by its name: look up the new one, unless just done."""
        if self._context.now >= self._looked_at + self._context.limits.renamed:
            self._want()

    def _want(self) -> None:
        self._wanted = True
        self._due.set()

    def _is_due(self) -> bool:
        """The webhook that ends a suspension may be lost, and a list that was refused may be shown later."""
        again = self._look_again_at()
        moved = self._context.state.left is not self._left
        return self._wanted or moved or (again is not None and again <= self._context.now)

    def _look_again_at(self) -> Instant | None:
        state = self._context.state
        deadlines = list_retention_deadlines(state).values()
        is_overdue = any(deadline <= self._looked_at for deadline in deadlines)
        is_suspended = any(account.suspended for account in state.installations.values())
        if self._refusals or is_suspended or is_overdue:
            return Instant(self._looked_at + self._context.limits.suspended)
        return min(deadlines, default=None)

    def _renamed(self, inbound: Inbound) -> bool:
        """Whether the owner's login in a webhook is unknown."""
        source = source_of(inbound)
        if source is None or source.repository is None or source.installation is None:
            return False
        account = self._context.state.installations.get(source.installation)
        return (
            account is not None
            and account.id == source.repository.owner
            and not account.has_or_had_login(source.repository.name.owner)
        )

    async def _decided(self, found: tuple[Found, ...]) -> None:
        """Log the changes and wait for their decisions. Then release waiting causes, unless another survey is due."""
        context = self._context
        self._deciding = True
        at = f"{SURVEY}:{context.term}:{context.now}"
        pieces = {f"{at}:{number}": one for number, one in enumerate(self._pieces(found))}
        await context.scheduler.together([self._piece(cause, one) for cause, one in pieces.items()])
        for number, one in enumerate(
            taken_over(context.state, as_user=context.as_user), len(pieces)
        ):
            await self._piece(f"{at}:{number}", one)
        self._deciding = False
        context.surveyed = True
        context.caught_up()
        if not self._wanted:
            self._checked |= self._strangers - set(context.state.installations)
            self._strangers.clear()
        self.opened()

    async def _piece(self, cause: str, piece: InstallationChanged) -> None:
        await self._context.propose(Received(piece), cause)
        await self._context.decided(cause)

    def _pieces(self, found: tuple[Found, ...]) -> Iterator[InstallationChanged]:
        """The changes to decide. If another webhook determined the first owner meanwhile, other owners are left out."""
        state = self._context.state
        for listed in found:
            for piece in news(give_up_overdue(listed, state, self._looked_at), state):
                if admitted(piece, state):
                    yield piece
