"""Where GitHub refuses to tell people's rights, as it does to a token that may not push."""

from contextlib import suppress

from bot.api.caller import Caller
from bot.errors import Outage
from bot.features.claims.tools.screening import REMEMBERED
from bot.github.reader import permission_call, read_permission
from bot.vocabulary import Instant, IssueId, Permission, RepoId


class HiddenRights:
    """There every author seems to have no rights, and to ask about each would be in vain."""

    def __init__(self) -> None:
        self._looks: dict[RepoId, tuple[Instant, bool]] = {}

    def at(self, repo: RepoId, now: Instant) -> bool | None:
        """``None`` if it is time to :meth:`look`."""
        until, hidden = self._looks.get(repo, (0, None))
        return hidden if now < until else None

    async def look(self, caller: Caller, item: IssueId) -> None:
        """``item``: one whose author seems to have no rights."""
        home, issue = caller.state.repositories.get(item.repo), caller.state.items.get(item)
        now = caller.ports.now()
        if not (home and issue) or home.installation is None or self.at(item.repo, now) is not None:
            return
        if issue.author.bot or not issue.author.login:
            return
        call = permission_call(home.installation, home.snapshot.name, issue.author.login)
        with suppress(Outage):  # it is asked again
            outcome = await caller.access.github.send(call)
            right = read_permission(outcome, issue.author.id, or_unknown=True)
            self._looks[item.repo] = Instant(now + REMEMBERED), right is Permission.UNKNOWN
