"""Caches the permissions of the authors of texts in a repository that is being imported.

Each permission is fetched once, or taken from the list of collaborators.
"""

from collections.abc import Awaitable, Callable

from msgspec import Struct, field

from bot.basics.vocabulary import Permission, UserId, Visibility
from bot.github import reader
from bot.github.port import Call, Outcome
from bot.github.reader import build_collaborators_call, read_collaborators
from bot.record.snapshots import Actor
from bot.state.imports import is_scan_installation
from bot.state.model import Repository


class PermissionCache(Struct):
    """The known permissions of users in one repository."""

    known: dict[UserId, Permission] = field(default_factory=dict)
    others: Permission | None = None
    """The permission of everybody who is not in ``known``; ``None`` if GitHub must be asked about each of them."""

    def get_permission(self, user: UserId) -> Permission | None:
        """Return the permission of ``user``, or ``None`` if GitHub must be asked."""
        return self.known.get(user, self.others)


async def fetch_permissions(
    stored_repository: Repository, writer: Actor, send: Callable[[Call], Awaitable[Outcome]], *, probe: bool = False
) -> PermissionCache:
    """Fetch the permissions in a repository from its list of collaborators. Raises Outage.

    If GitHub refuses the list, a scan or a ``probe`` asks for the permission of one ``writer``, to learn
    whether any permission can be seen.
    """
    repository = stored_repository.snapshot
    installation = stored_repository.installation
    assert installation is not None, "only what is installed is imported"
    call = build_collaborators_call(installation, repository.name)
    outcome = await send(call)
    try:
        collaborators = read_collaborators(outcome)
    except reader.NotOffered:
        if not (probe or is_scan_installation(installation)):
            return PermissionCache()
        outcome = await send(reader.build_permission_call(installation, repository.name, writer.login))
        right = reader.read_permission(outcome, writer.id, or_unknown=True)
        if right is Permission.UNKNOWN:
            return PermissionCache({repository.owner: Permission.ADMIN}, right)
        return PermissionCache({writer.id: right})
    permissions = {user: right for user, right in collaborators.items() if right is not None}
    # An App may not see all members of an organization. A personal account is in its own list.
    sees_all = is_scan_installation(installation) or repository.owner in permissions
    if not sees_all or len(permissions) < len(collaborators) or reader.build_next_page_call(call, outcome):
        return PermissionCache(permissions)
    permissions.setdefault(repository.owner, Permission.ADMIN)  # even if a server does not list the owner
    is_public = repository.visibility is Visibility.PUBLIC
    return PermissionCache(permissions, Permission.READ if is_public else Permission.NONE)
