"""The rights of the writers in a repository that is being imported. Each is asked for once, or taken from one list."""

from collections.abc import Awaitable, Callable

from bot.frozen import dataclass, field
from bot.github import reader
from bot.github.port import Call, Outcome
from bot.github.reader import collaborators_call, read_collaborators
from bot.record.snapshots import Actor
from bot.state.imports import is_scan_installation
from bot.state.model import Repository
from bot.vocabulary import Permission, UserId, Visibility


@dataclass(slots=True)
class Rights:
    """``others``: the right of everybody who is not ``known``; ``None`` if GitHub must be asked about each."""

    known: dict[UserId, Permission] = field(default_factory=dict)
    others: Permission | None = None

    def of(self, user: UserId) -> Permission | None:
        return self.known.get(user, self.others)


async def rights_in(
    home: Repository,
    writer: Actor,
    send: Callable[[Call], Awaitable[Outcome]],
    *,
    probe: bool = False,
) -> Rights:
    """Ask for the list of collaborators. Raises Outage.

    If it is refused, a scan or a ``probe`` asks for the right of one ``writer``, to learn whether any can be seen.
    """
    repository = home.snapshot
    installation = home.installation
    assert installation is not None, "only what is installed is imported"
    call = collaborators_call(installation, repository.name)
    outcome = await send(call)
    try:
        listed = read_collaborators(outcome)
    except reader.NotOffered:
        if not (probe or is_scan_installation(installation)):
            return Rights()
        outcome = await send(reader.permission_call(installation, repository.name, writer.login))
        right = reader.read_permission(outcome, writer.id, or_unknown=True)
        if right is Permission.UNKNOWN:
            return Rights({repository.owner: Permission.ADMIN}, right)
        return Rights({writer.id: right})
    known = {user: right for user, right in listed.items() if right is not None}
    # An App may not see all members of an organization. A personal account is in its own list.
    sees_all = is_scan_installation(installation) or repository.owner in known
    if not sees_all or len(known) < len(listed) or reader.next_page(call, outcome):
        return Rights(known)
    known.setdefault(repository.owner, Permission.ADMIN)  # even if a server does not list the owner
    public = repository.visibility is Visibility.PUBLIC
    return Rights(known, Permission.READ if public else Permission.NONE)
