"""Who may see and do what in a repository; a user's role is what GitHub calls ``role_name``."""

from bot.basics.vocabulary import Permission, Visibility
from bot.lab.sandbox.model.records import Repository, User
from bot.lab.sandbox.model.store import Store


def role_of(store: Store, user: User, repo: Repository) -> Permission:
    """The owner is admin, and others have the role that was given to them.

    Without a role, everybody can read public repositories, and the owner's enterprise can read internal ones.
    """
    if user.id == repo.owner:
        return Permission.ADMIN
    given = store.roles.get((repo.id, user.id), Permission.NONE)
    if given is Permission.NONE and _may_view(store, user, repo):
        return Permission.READ
    return given


def _may_view(store: Store, user: User, repo: Repository) -> bool:
    match repo.visibility:
        case Visibility.PUBLIC:
            return True
        case Visibility.INTERNAL:
            enterprise = store.users[repo.owner].enterprise
            return enterprise is not None and user.enterprise == enterprise
        case Visibility.PRIVATE:
            return False


def association(store: Store, user: User, repo: Repository) -> str:
    """``author_association``: gives no right, and is only shown next to a name."""
    if user.id == repo.owner:
        return "OWNER"
    given = store.roles.get((repo.id, user.id), Permission.NONE)
    return "COLLABORATOR" if given is not Permission.NONE else "NONE"
