"""Issues and pull requests, and their timelines. Pull requests are shown as issues too."""

import re
from collections.abc import Callable, Iterator
from copy import replace

from bot.basics.vocabulary import IssueId, ItemKind, Permission, RepoName, UserId
from bot.lab.sandbox.call import Call, Outcome, can_see, changed
from bot.lab.sandbox.changes.assignees import assignable, set_assignees
from bot.lab.sandbox.changes.change import Change
from bot.lab.sandbox.changes.issues import NewItem, close_item, edit_item, open_item, reopen_item
from bot.lab.sandbox.changes.marks import set_labels
from bot.lab.sandbox.endpoints.listing import Keys, between, ordered, selects
from bot.lab.sandbox.markup import addresses
from bot.lab.sandbox.model.branches import NewBranch
from bot.lab.sandbox.model.records import CLOSED_AS, Comment, Issue, StateReason
from bot.lab.sandbox.model.refusal import invalid, not_found, unfit
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.issue import closer, issue
from bot.lab.sandbox.shapes.issue import issue as shape
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.pull import listed_pull, pull_request
from bot.lab.sandbox.shapes.repository import repository
from bot.lab.sandbox.shapes.timestamps import iso
from bot.lab.sandbox.shapes.user import simple_user

Step = Callable[[Store, Issue], Change]
FIELDS = "assignee assignees body labels milestone title"
FILTERS = "assignee creator direction labels mentioned milestone since sort state"


def list_issues(call: Call) -> Outcome:
    """Newest first, including pull requests."""
    wanted = selects(call)
    found = [item for item in call.listed.issues_in(call.repo.id) if wanted(item)]
    found = ordered(call, found, _keys(call, "comments"), "desc")
    return paged(call, found, lambda item: shape(call.listed, item))


def list_pulls(call: Call) -> Outcome:
    """Newest first, but in any other order the least comes first."""
    wanted = selects(call)
    items = call.listed.issues_in(call.repo.id)
    found = [item for item in items if between(call, item) and wanted(item)]
    direction = "desc" if call.query.get("sort", "created") == "created" else "asc"
    found = ordered(call, found, _keys(call, "popularity"), direction)
    return paged(call, found, lambda item: listed_pull(call.listed, item))


def _keys(call: Call, comments: str) -> Keys[Issue]:
    """``comments``: what the list calls the order by their number."""
    return {
        "created": lambda item: (item.created_at, item.at.number),
        "updated": lambda item: (item.updated_at, item.at.number),
        comments: lambda item: (len(call.listed.conversation(item.at)), item.at.number),
    }


def show_issue(call: Call) -> Outcome:
    item = call.issue()
    return Outcome(200, shape(call.store, item) | closer(call.store, item))


def pull_at(call: Call) -> Issue:
    """The pull request of the path."""
    item = call.issue()
    if item.kind is not ItemKind.PULL_REQUEST:
        raise not_found()
    return item


def create_issue(call: Call) -> Outcome:
    made, item = _opened(call, NewItem(call.repo.id, _title(call) or "", _body(call, None)))
    return _after(made, item, _marks(call), 201, made)


def create_pull(call: Call) -> Outcome:
    fork, head = _head(call)
    base, draft = call.text("base", "PullRequest"), call.body.get("draft", False)
    if not isinstance(draft, bool):
        raise invalid("PullRequest", "draft")
    new = NewItem(
        call.repo.id, _title(call) or "", _body(call, None), ItemKind.PULL_REQUEST,
        branch=NewBranch({}, head, base, fork, draft),
    )  # fmt: skip
    made, item = _opened(call, new)
    return changed(made, 201, pull_request(made.store, item))


def _opened(call: Call, new: NewItem) -> tuple[Change, Issue]:
    made = open_item(call.store, call.by, new, call.now)
    return made, made.store.issues[made.store.places[made.effect.id]]


def _head(call: Call) -> tuple[UserId | None, str]:
    """The owner of the fork, if any, and the name of the branch. The caller must be able to write there."""
    login, colon, name = call.text("head", "PullRequest").rpartition(":")
    owner = call.store.user_named(login) if colon else call.store.users[call.repo.owner]
    if owner is None:
        raise invalid("PullRequest", "head")
    if owner.id == call.repo.owner:
        if not call.covers(Permission.WRITE):
            raise unfit("PullRequest", "must be a collaborator")
        return None, name
    if owner.id != call.by.user:
        raise invalid("PullRequest", "head")
    return owner.id, name


def update_issue(call: Call) -> Outcome:
    """Labels and assignees replace those of the issue."""
    item = call.issue()
    new = (item.title if (title := _title(call)) is None else title, _body(call, item.body))
    made = edit_item(call.store, call.by, item, call.now, new)
    return _after(made, item, [*_marks(call), *_state(call)], 200)


def _after(made: Change, item: Issue, steps: list[Step], status: int, main: Change | None = None) -> Outcome:
    """Take more steps after the first one. The journal gets the effect of ``main``, or else of the last one."""
    happenings = made.happened
    for step in steps:
        made = step(made.store, made.store.issues[item.at])
        happenings += made.happened
    item = made.store.issues[item.at]
    shown = shape(made.store, item) | closer(made.store, item)
    return changed(replace(made, effect=(main or made).effect, happened=happenings), status, shown)


def _title(call: Call) -> str | None:
    """A number is one too."""
    title = call.body.get("title")
    if title is not None and not isinstance(title, str | int):
        raise invalid("Issue", "title")
    return None if title is None else str(title)


def _body(call: Call, otherwise: str | None) -> str | None:
    body = call.body.get("body", otherwise)
    if body is not None and not isinstance(body, str):
        raise invalid("Issue", "body")
    return body


def _marks(call: Call) -> list[Step]:
    """Labels and assignees as the body has them. Without the right to triage they are dropped, as on GitHub."""
    if call.body.get("milestone") is not None:
        raise invalid("Issue", "milestone")  # no repository here has one
    labels, people = call.names("labels", "name"), _assignees(call)
    steps: list[Step] = []
    if labels is not None:
        steps.append(lambda store, item: set_labels(store, call.by, item, call.now, labels))
    if people is not None:
        steps.append(lambda store, item: set_assignees(store, call.by, item, call.now, people))
    return steps if call.covers(Permission.TRIAGE) else []


def _assignees(call: Call) -> tuple[UserId, ...] | None:
    """``assignee`` is the older name of the field; null removes everybody."""
    if "assignee" in call.body and "assignees" not in call.body:
        only = call.body["assignee"]
        return people_named(call, () if only is None else (only,))
    logins = call.names("assignees", "login")
    return None if logins is None else people_named(call, logins)


def people_named(call: Call, logins: tuple[object, ...]) -> tuple[UserId, ...]:
    """Raises Refusal(422) if somebody cannot be assigned here."""
    able = {one.login.casefold(): one.id for one in assignable(call.store, call.repo)}
    found = [able.get(str(login).casefold()) for login in logins]
    known = tuple(one for one in found if one is not None)
    if len(known) < len(found):
        raise invalid("Issue", "assignees")
    return known


def _state(call: Call) -> list[Step]:
    """The reason counts only together with a state, as on GitHub."""
    given = call.body.get("state_reason") or "completed"
    reason: StateReason | None = next((one for one in CLOSED_AS if one == given), None)
    match call.body.get("state"):
        case None:
            return []
        case "open":
            return [lambda store, item: reopen_item(store, call.by, item, call.now)]
        case "closed" if reason is not None:
            return [lambda store, item: close_item(store, call.by, item, call.now, reason)]
        case other:
            raise invalid("Issue", "state" if other != "closed" else "state_reason")


# An item's timeline. It has only `cross-referenced` events, which are computed from the current texts.


def list_timeline(call: Call) -> Outcome:
    """One event for each other item that mentions this one and that the caller can see, the oldest first."""
    store, target = call.listed, call.issue().at
    found: list[tuple[Issue, Issue | Comment]] = []
    for source in store.issues.values():
        if source.at != target and can_see(store, call.caller, store.repositories[source.at.repo]):
            texts: list[Issue | Comment] = [source, *store.comments_on(source.at)]
            mentions = [one for one in texts if _mentions(store, source, one.body or "", target)]
            found += [(source, first) for first in mentions[:1]]
    found.sort(key=lambda pair: (pair[1].created_at, pair[0].id))
    return paged(call, found, lambda pair: _event(store, *pair))


def _mentions(store: Store, source: Issue, text: str, target: IssueId) -> bool:
    return str(target.number) in text and target in _named(store, source, text)


def _named(store: Store, source: Issue, text: str) -> Iterator[IssueId]:
    """GitHub links ``#1``, ``owner/name#1`` and addresses, but not ``name#1``."""
    web, here = store.links.web, store.full_name(store.repositories[source.at.repo])

    def page(owner: str | None, name: str | None, number: int) -> str | None:
        if name and not owner:
            return None
        return f"{web}/{owner or here.owner}/{name or here.name}/issues/{number}"

    item = re.compile(re.escape(web) + r"/([^/]+)/([^/]+)/(?:issues|pull)/([0-9]{1,18})\b")
    for address in addresses(text, page):
        found = item.match(address)
        if found and (repo := store.repository_named(RepoName(found[1], found[2]))):
            yield IssueId(repo.id, int(found[3]))


def _event(store: Store, source: Issue, text: Issue | Comment) -> Json:
    home = repository(store, store.repositories[source.at.repo])
    return {
        "event": "cross-referenced",
        "actor": simple_user(store, store.users[text.author]),
        "created_at": iso(text.created_at),
        "updated_at": iso(text.created_at),
        "source": {"type": "issue", "issue": issue(store, source) | {"repository": home}},
    }
