"""Puts a bot's account in place of the user's wherever GitHub's JSON shows something that ecos did.

What is passed in is never changed. An object of an unexpected shape is left as it is, for its reader to refuse.
"""

import json
from datetime import datetime
from typing import Any, TypeVar

from bot.errors import Outage
from bot.github.changes import IssueEvent, Json
from bot.github.objects import Account, Id, Shape, instant, parse
from bot.github.own.authorship import Authorship, Deed, Text, Writer
from bot.github.own.deeds import Deeds, edited, split
from bot.github.own.lookout import Lookout, Sighting
from bot.github.own.seal import SIGN, seal_in
from bot.github.own.writer_mark import WRITER_SIGN, read_writer_mark, remove_writer_mark
from bot.github.thumbs import Reaction
from bot.github.writes.marker import remove_counted
from bot.record.observed import OTHER_STAND_IN_USER_ID, STAND_IN_USER_ID
from bot.text.section import strip_sections
from bot.vocabulary import Instant, IssueRef, UserId

T = TypeVar("T")
SLUG = "ecos"
ACCOUNT = {"id": STAND_IN_USER_ID, "login": f"{SLUG}[bot]", "type": "Bot"}
ANOTHER = ACCOUNT | {"id": OTHER_STAND_IN_USER_ID}
"""The made-up account of every other ecos that writes with a user's token."""
WITH_CREATION = 2_000
"""Milliseconds by which GitHub may date the labels of a new issue after the issue."""
_ENDS = ("parent_issue", "sub_issue", "blocked_issue", "blocking_issue")
_HOLDERS = frozenset(
    ("data", "nodes", "source", "issue", "comment", "changes", "new_issue", *_ENDS)
)
"""The fields of answers and webhooks in which there may be more to attribute."""


class _Text(Shape):
    """Only a comment has ``issue_url``."""

    id: Id
    created_at: datetime
    user: Account
    body: str | None = None
    issue_url: str = ""
    closed_at: datetime | None = None


class _Marked(_Text, kw_only=True):
    node_id: str
    updated_at: datetime


class _Editor(Shape, rename="camel"):
    database_id: UserId


class _Edit(Shape, rename="camel"):
    editor: _Editor
    body: str
    last_edited_at: datetime


class Attribution:
    """Its methods raise Outage if the journal fails. ``user``: whose token is in use now, once that is known.

    ``inherited``: the comments that an App has seen of those written with a token: the end of the path → their time.
    """

    def __init__(self, authorship: Authorship | None = None) -> None:
        self.authorship = authorship or Authorship()
        self.deeds = Deeds(self.authorship.repository)
        self.lookout = Lookout()
        self.user: UserId | None = None
        self.inherited: dict[str, Instant] = {}

    def answer(self, path: str, body: Any) -> Any:
        """The body of an answer to ``path``; the same object if ecos did nothing in it."""
        if isinstance(body, list):
            oldest_first = sorted(range(len(body)), key=lambda place: _id(body[place]))
            entries = {place: self.answer(path, body[place]) for place in oldest_first}
            same = all(entry is body[place] for place, entry in entries.items())
            return body if same else [entries[place] for place in range(len(body))]
        if not isinstance(body, dict):
            return body
        changes = self._changes(path, body)
        for field in sorted(_HOLDERS.intersection(body)):
            if (inner := self.answer(path, body[field])) is not body[field]:
                changes[field] = inner
        return body | changes if changes else body

    def webhook(self, payload: bytes) -> bytes:
        """An App gets the texts that were written with a token, too."""
        journal = self.authorship.journal
        is_marked = SIGN.encode() in payload or WRITER_SIGN.encode() in payload
        if not (journal and journal.users) and not is_marked:
            return payload
        try:
            event = json.loads(payload)
            attributed = self.answer("", event)
        except (ValueError, RecursionError):
            return payload
        return payload if attributed is event else json.dumps(attributed).encode()

    def _changes(self, path: str, shown: Json) -> Json:
        if "editor" in shown:
            return self._edit(shown)
        if "event" in shown:
            return self._event(shown)
        if path.endswith("/reactions"):
            return self._reaction(path, shown)
        changes = self._text(shown) | self._closing(shown)
        return changes | self._take_writer_mark(shown, changes.get("body", shown.get("body")))

    def _take_writer_mark(self, shown: Json, body: object) -> Json:
        """Remove the mark from a comment of ecos's account, and show it to the lookout. No other code sees it."""
        if not isinstance(body, str) or WRITER_SIGN not in body:
            return {}
        comment = _read(shown, _Marked)
        item = item_of(shown)
        app = self.authorship.state().app
        account = self.user or (app.user if app else None)
        if comment is None or not comment.issue_url or item is None or account is None:
            return {}
        author = UserId(comment.user.id)
        if author != account and not self.authorship.writes_as(author):
            return {}
        seal = seal_in(comment.body or "")
        mark = read_writer_mark(seal.removed() if seal else body, item.repo)
        if mark is not None:
            times = instant(comment.created_at), instant(comment.updated_at)
            self.lookout.see(Sighting(item, comment.node_id, author, account, *times, mark))
        return {"body": remove_writer_mark(body)}

    def _text(self, shown: Json) -> Json:
        """A comment loses its seal, so it reads as an App's. An issue keeps it: ecos writes its body back."""
        match shown:
            case {"body": str(body), "user": {"type": "User"}}:
                marked = "<!-- ecos:" in body
            case _:
                marked = False
        if not (marked or self._is_user(shown.get("user"))) or (text := text_in(shown)) is None:
            return {}
        match self.authorship.writer(text):
            case Writer.PERSON:
                return {}
            case Writer.ANOTHER:
                if self.authorship.writes_as(text.by):
                    return {"user": ANOTHER}
                # Anybody can make such a seal, and only this account says which commands count.
                return {"user": ANOTHER, "body": remove_counted(shown["body"])}
            case Writer.ECOS:
                if self.user is None and text.comment:
                    self.inherited[text.places[-1]] = text.created
                unsealed = {"body": text.seal.removed()} if text.seal and text.comment else {}
                return {"user": self._account(), **unsealed}

    def _closing(self, issue: Json) -> Json:
        read = _read(issue, _Text) if self._is_user(issue.get("closed_by")) else None
        if read is None or read.closed_at is None or (item := item_of(issue)) is None:
            return {}
        at = instant(read.closed_at)
        deed = Deed(issue["closed_by"]["id"], self.deeds.at(item, "closed"), at, at)
        return {"closed_by": self._account()} if self._did(deed) else {}

    def _event(self, shown: Json) -> Json:
        """For an assignment, GitHub may name the assignee as the actor. A closing is known by its time."""
        field = "assigner" if shown.get("assigner") else "actor"
        event = _read(shown, IssueEvent) if self._is_user(shown.get(field)) else None
        if event is None or (item := item_of(shown.get("issue"))) is None:
            return {}
        at = instant(event.created_at)
        what = self.deeds.of_event(item, event)
        deed = Deed(shown[field]["id"], what, at, at if event.event == "closed" else event.id)
        is_own = self._did(deed) or self._came_with_own_issue(event, shown["issue"])
        return dict.fromkeys(("actor", field), self._account()) if is_own else {}

    def _came_with_own_issue(self, event: IssueEvent, issue: Json) -> bool:
        """Whether ecos set this label as it filed the issue. As the user's label, it would approve the text."""
        text = text_in(issue) if event.event == "labeled" else None
        if text is None or instant(event.created_at) > text.created + WITH_CREATION:
            return False
        return self.authorship.writer(text) is Writer.ECOS

    def _reaction(self, path: str, shown: Json) -> Json:
        """Only those of the account in use: nobody can take back another's."""
        reaction = _read(shown, Reaction)
        where = split(path)
        if not (reaction and where and reaction.user and reaction.user.id == self.user):
            return {}
        what = self.deeds.reacted(*where, reaction.content)
        deed = Deed(reaction.user.id, what, instant(reaction.created_at), reaction.id)
        return {"user": self._account()} if self._did(deed) else {}

    def _edit(self, node: Json) -> Json:
        edit = _read(node, _Edit)
        if edit is None:
            return {}
        at = instant(edit.last_edited_at)
        me = self._account()
        if not self._did(Deed(edit.editor.database_id, edited(edit.body), at, at)):
            return {}
        login = me["login"].removesuffix("[bot]")
        return {"editor": {"__typename": "Bot", "login": login, "databaseId": me["id"]}}

    def _did(self, deed: Deed) -> bool:
        return self.authorship.writer(deed) is Writer.ECOS

    def _is_user(self, account: object) -> bool:
        return self.authorship.writes_as(_id(account))

    def _account(self) -> Json:
        """The App's, once it has taken over."""
        app = self.authorship.state().app
        if self.user is not None or app is None or app.is_scanning:
            return ACCOUNT
        return ACCOUNT | {"id": app.user, "login": f"{app.slug}[bot]"}


def text_in(shown: object) -> Text | None:
    """A comment of a thread, or an issue. ecos writes no pull requests and no reviews."""
    read = _read(shown, _Text)
    item = item_of(shown)
    if read is None or item is None or not isinstance(shown, dict):
        return None
    if shown.get("pull_request") or "head" in shown:
        return None
    comment = bool(read.issue_url)
    seal = seal_in((read.body if comment else strip_sections(read.body)) or "")
    return Text(
        by=read.user.id,
        item=item,
        id=read.id,
        comment=comment,
        created=instant(read.created_at),
        seal=seal,
    )


def item_of(shown: object) -> IssueRef | None:
    """Where a comment or an issue is."""
    match shown:
        case {"issue_url": str(address)}:
            where = split(address)
        case {"repository_url": str(address), "number": int(number)}:
            where = split(f"{address}/issues/{number}")
        case _:
            return None
    digits = where[1].removeprefix("issues/") if where else ""
    return IssueRef(where[0], int(digits)) if where and digits.isdecimal() else None


def _read(shown: object, shape: type[T]) -> T | None:
    try:
        return parse(shown, shape, "an author")
    except Outage:
        return None


def _id(shown: object) -> int:
    id_ = shown.get("id") if isinstance(shown, dict) else None
    return id_ if isinstance(id_, int) else 0
