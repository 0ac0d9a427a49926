"""An issue's relations: ``sub_issues_summary``, ``issue_dependencies_summary`` and its parent.

Pull requests have none of them.
"""

from bot.basics.vocabulary import IssueId, Visibility
from bot.lab.sandbox.model.records import Repository
from bot.lab.sandbox.model.relations import Issues
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import api_url


def relations(store: Store, at: IssueId) -> Json:
    known = store.relations
    below = known.sub_issues(at)
    closed = len(below) - _open(store, below)
    before, behind = known.blocked_by(at), known.blocking(at)
    return {
        "sub_issues_summary": {
            "total": len(below),
            "completed": closed,
            "percent_completed": closed * 100 // len(below) if below else 0,
        },
        "issue_dependencies_summary": {
            "blocked_by": _open(store, before),
            "blocking": _open(store, behind),
            "total_blocked_by": len(before),
            "total_blocking": len(behind),
        },
        "parent_issue_url": _parent_url(store, at),
    }


def _open(store: Store, items: Issues) -> int:
    return sum(store.issues[one].open for one in items)


def _parent_url(store: Store, at: IssueId) -> str | None:
    parent = store.relations.parents.get(at)
    if parent is None:
        return None
    here, there = store.repositories[at.repo], store.repositories[parent.repo]
    if not shown_together(store, here, there):
        return None
    return f"{api_url(store, there)}/issues/{parent.number}"


def shown_together(store: Store, here: Repository, other: Repository) -> bool:
    """Whether an event in ``here`` may show ``other`` to the App.

    The installation decides that; without one, the owner. A token may cover less, which is not checked here.
    """
    if other.id == here.id or other.visibility is Visibility.PUBLIC:
        return True
    installation = store.installation_for(here)
    if installation is None:
        return other.owner == here.owner
    return store.installation_for(other) == installation
