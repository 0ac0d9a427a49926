"""What the query of a list selects, and its order."""

import re
from collections.abc import Callable, Iterable, Mapping

from bot.basics.vocabulary import Instant
from bot.lab.sandbox.call import Call
from bot.lab.sandbox.model.records import Issue, User
from bot.lab.sandbox.model.refusal import invalid
from bot.lab.sandbox.shapes.timestamps import instant

type Keys[T] = Mapping[str, Callable[[T], tuple[int, int]]]
"""Sort keys by GitHub's name for them; ``created`` is the default."""


def since(call: Call) -> Instant:
    """The date from which on the list starts; 0 if none is given."""
    text = call.query.get("since")
    if not text:
        return Instant(0)
    try:
        return instant(text)
    except ValueError as wrong:
        raise invalid("Issue", "since") from wrong


def ordered[T](call: Call, items: Iterable[T], keys: Keys[T], direction: str) -> list[T]:
    """In the requested order; ``direction`` is the default."""
    wanted, way = call.query.get("sort", "created"), call.query.get("direction", direction)
    if wanted not in keys:
        raise invalid("Issue", "sort")
    if way not in ("asc", "desc"):
        raise invalid("Issue", "direction")
    return sorted(items, key=keys[wanted], reverse=way == "desc")


Filter = Callable[[Issue], bool]


def selects(call: Call) -> Filter:
    """Raises Refusal(422) for a value that GitHub refuses. Dates are compared in whole seconds, as they are shown."""
    start, state = since(call), call.query.get("state", "open")
    if state not in ("open", "closed", "all"):
        raise invalid("Issue", "state")
    if call.query.get("milestone", "none") not in ("none", "*"):
        raise invalid("Issue", "milestone")  # no repository here has one
    filters: list[Filter] = [
        lambda item: state == "all" or item.open == (state == "open"),
        lambda item: item.updated_at // 1000 * 1000 >= start,
        lambda item: call.query.get("milestone") != "*",
        _labels(call),
        _assignee(call),
    ]
    if (creator := _person(call, "creator")) is not None:
        filters.append(lambda item: item.author == creator.id)
    if (mentioned := _person(call, "mentioned")) is not None:
        filters.append(_mentions(call, mentioned))
    return lambda item: all(one(item) for one in filters)


def between(call: Call, item: Issue) -> bool:
    """Whether it is a pull request with the ``base`` and ``head`` of the query. GitHub ignores a head without owner."""
    branch = item.branch
    if branch is None or (call.query.get("base") or branch.into) != branch.into:
        return False
    login, colon, name = call.query.get("head", "").partition(":")
    owner = call.listed.users[branch.ref.fork or call.repo.owner]
    return not colon or (login.casefold(), name) == (owner.login.casefold(), branch.ref.name)


def _labels(call: Call) -> Filter:
    """Issues with all of them."""
    names = [name.strip() for name in call.query.get("labels", "").split(",") if name.strip()]
    found = [call.listed.label_named(call.repo.id, name) for name in names]
    return lambda item: all(one is not None and one.id in item.labels for one in found)


def _assignee(call: Call) -> Filter:
    match call.query.get("assignee"):
        case None:
            return lambda item: True
        case "none":
            return lambda item: not item.assignees
        case "*":
            return lambda item: bool(item.assignees)
        case _:
            person = _person(call, "assignee")
            return lambda item: person is not None and person.id in item.assignees


def _person(call: Call, name: str) -> User | None:
    """The account that a filter names; None if it is not in the query."""
    login = call.query.get(name)
    found = None if login is None else call.listed.user_named(login)
    if login is not None and found is None:
        raise invalid("Issue", name)
    return found


def _mentions(call: Call, user: User) -> Filter:
    """``@login`` in the text of the item or in a comment."""
    mention = re.compile(rf"(?<![\w/@-])@{re.escape(user.login)}(?![\w-])", re.IGNORECASE)

    def filter_(item: Issue) -> bool:
        texts = (item.body or "", *(one.body for one in call.listed.comments_on(item.at)))
        return any(mention.search(text) for text in texts)

    return filter_
