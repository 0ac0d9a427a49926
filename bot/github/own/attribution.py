"""Puts a bot's account in place of the user's wherever GitHub's JSON shows something that ecos did.

The JSON that is passed in is never changed. An object of an unexpected shape is left as it is, so that the
code that parses it can refuse it.
"""

import json
from datetime import datetime
from typing import Any

from bot.basics.vocabulary import Instant, IssueRef, UserId
from bot.github.changes import IssueEvent, Json
from bot.github.objects import GitHubAccount, GitHubShape, Id, to_instant, try_parse_shape
from bot.github.own.authorship import AuthorshipResolver, ObservedChange, ObservedText, TrueAuthor
from bot.github.own.rival_detector import MarkSighting, RivalDetector
from bot.github.own.seal import SEAL_PREFIX, find_seal
from bot.github.own.write_keys import WriteKeyBuilder, build_edit_key, parse_pull_path, split_issues_path
from bot.github.own.writer_mark import WRITER_MARK_PREFIX, read_writer_mark, remove_writer_mark
from bot.github.thumbs import GitHubReaction
from bot.github.writes.marker import blank_counted_commands_mark
from bot.record.observed import OTHER_PLACEHOLDER_USER_ID, PLACEHOLDER_USER_ID
from bot.text.section import strip_sections

PLACEHOLDER_SLUG = "ecos"
PLACEHOLDER_ACCOUNT = {"id": PLACEHOLDER_USER_ID, "login": f"{PLACEHOLDER_SLUG}[bot]", "type": "Bot"}
"""The made-up bot account of this ecos when it writes with a user's token."""
OTHER_ECOS_ACCOUNT = PLACEHOLDER_ACCOUNT | {"id": OTHER_PLACEHOLDER_USER_ID}
"""The made-up account of every other ecos that writes with a user's token."""
INITIAL_LABEL_DELAY_MS = 2_000
"""The milliseconds by which GitHub may date the labels of a new issue after the issue itself."""
_RELATED_ISSUE_FIELDS = ("parent_issue", "sub_issue", "blocked_issue", "blocking_issue")
_NESTED_FIELDS = frozenset(
    ("data", "nodes", "source", "issue", "comment", "changes", "new_issue", *_RELATED_ISSUE_FIELDS)
)
"""The fields of answers and webhooks that may contain further objects to attribute."""


class _IssueOrComment(GitHubShape):
    """The fields that an issue and a comment have in common. Only a comment has ``issue_url``."""

    id: Id
    created_at: datetime
    user: GitHubAccount
    body: str | None = None
    issue_url: str = ""
    closed_at: datetime | None = None


class _MarkedComment(_IssueOrComment, kw_only=True):
    node_id: str
    updated_at: datetime


class _EditorWithId(GitHubShape, rename="camel"):
    database_id: UserId


class _LastBodyEdit(GitHubShape, rename="camel"):
    editor: _EditorWithId
    body: str
    last_edited_at: datetime


class AuthorRewriter:
    """Rewrites GitHub's answers and webhooks so that a bot's account is the author of what ecos did with a
    user's token.

    Its methods raise Outage if the journal fails.
    """

    def __init__(self, authorship: AuthorshipResolver | None = None) -> None:
        self.authorship = authorship or AuthorshipResolver()
        self.write_keys = WriteKeyBuilder(self.authorship.get_repository_key)
        self.rival_detector = RivalDetector()
        self.user: UserId | None = None
        """The user whose token is in use now, once that is known."""
        self.inherited_comments: dict[str, Instant] = {}
        """The comments that were written with a token and that an App has seen since: their creation time, by
        the end of their path.
        """

    def attribute_body(self, path: str, body: Any) -> Any:
        """Return the body of an answer to ``path`` with ecos's writes attributed to its bot account.

        If the body shows nothing that ecos did, the same object is returned.
        """
        if isinstance(body, list):
            oldest_first = sorted(range(len(body)), key=lambda index: _get_id_or_zero(body[index]))
            entries = {index: self.attribute_body(path, body[index]) for index in oldest_first}
            is_unchanged = all(entry is body[index] for index, entry in entries.items())
            return body if is_unchanged else [entries[index] for index in range(len(body))]
        if not isinstance(body, dict):
            return body
        changes = self._compute_field_changes(path, body)
        for field in sorted(_NESTED_FIELDS.intersection(body)):
            if (inner := self.attribute_body(path, body[field])) is not body[field]:
                changes[field] = inner
        return body | changes if changes else body

    def attribute_webhook(self, payload: bytes) -> bytes:
        """Return the payload of a webhook with ecos's writes attributed to its bot account.

        This is needed because an App also gets the texts that were written with a token.
        """
        journal = self.authorship.journal
        is_marked = SEAL_PREFIX.encode() in payload or WRITER_MARK_PREFIX.encode() in payload
        if not (journal and journal.users) and not is_marked:
            return payload
        try:
            event = json.loads(payload)
            attributed = self.attribute_body("", event)
        except ValueError, RecursionError:
            return payload
        return payload if attributed is event else json.dumps(attributed).encode()

    def _compute_field_changes(self, path: str, json_object: Json) -> Json:
        """Return the fields to replace in one JSON object, which may be an edit, an event, a reaction, an
        issue or a comment.
        """
        if "editor" in json_object:
            return self._attribute_edit(json_object)
        if "event" in json_object:
            return self._attribute_event(path, json_object)
        if path.endswith("/reactions"):
            return self._attribute_reaction(path, json_object)
        changes = self._attribute_text(json_object) | self._attribute_closing(json_object)
        return changes | self._strip_writer_mark(json_object, changes.get("body", json_object.get("body")))

    def _strip_writer_mark(self, json_object: Json, body: object) -> Json:
        """Return the change that removes the writer mark from a comment of ecos's account, and report the
        mark to the rival detector.

        No other code sees the mark.
        """
        if not isinstance(body, str) or WRITER_MARK_PREFIX not in body:
            return {}
        comment = try_parse_shape(json_object, _MarkedComment)
        item = find_item_ref(json_object)
        app = self.authorship.state().app
        account = self.user or (app.user if app else None)
        if comment is None or not comment.issue_url or item is None or account is None:
            return {}
        author = UserId(comment.user.id)
        if author != account and not self.authorship.has_used_token_of(author):
            return {}
        seal = find_seal(comment.body or "")
        mark = read_writer_mark(seal.strip_seal() if seal else body, item.repo)
        if mark is not None:
            self.rival_detector.report_sighting(
                MarkSighting(
                    item=item,
                    node=comment.node_id,
                    author=author,
                    account=account,
                    created=to_instant(comment.created_at),
                    updated=to_instant(comment.updated_at),
                    mark=mark,
                )
            )
        return {"body": remove_writer_mark(body)}

    def _attribute_text(self, json_object: Json) -> Json:
        """Return the fields to replace in a comment or an issue if this or another ecos wrote it.

        A comment of this ecos loses its seal, so that it reads like an App's. An issue keeps its seal, since
        ecos writes its body back.
        """
        match json_object:
            case {"body": str(body), "user": {"type": "User"}}:
                has_marker = "<!-- ecos:" in body
            case _:
                has_marker = False
        if (
            not (has_marker or self._is_token_account(json_object.get("user")))
            or (text := parse_observed_text(json_object)) is None
        ):
            return {}
        match self.authorship.identify_author(text):
            case TrueAuthor.PERSON:
                return {}
            case TrueAuthor.ANOTHER:
                if self.authorship.has_used_token_of(text.by):
                    return {"user": OTHER_ECOS_ACCOUNT}
                # Anybody can make such a seal, and only this account says which commands count.
                return {"user": OTHER_ECOS_ACCOUNT, "body": blank_counted_commands_mark(json_object["body"])}
            case TrueAuthor.ECOS:
                if self.user is None and text.comment:
                    self.inherited_comments[text.write_paths[-1]] = text.created
                unsealed = {"body": text.seal.strip_seal()} if text.seal and text.comment else {}
                return {"user": self._get_bot_account(), **unsealed}

    def _attribute_closing(self, issue: Json) -> Json:
        """Return the change of ``closed_by`` if ecos closed ``issue``."""
        parsed_issue = (
            try_parse_shape(issue, _IssueOrComment) if self._is_token_account(issue.get("closed_by")) else None
        )
        if parsed_issue is None or parsed_issue.closed_at is None or (item := find_item_ref(issue)) is None:
            return {}
        closed_at = to_instant(parsed_issue.closed_at)
        change = ObservedChange(
            issue["closed_by"]["id"], self.write_keys.build_change_key(item, "closed"), closed_at, closed_at
        )
        return {"closed_by": self._get_bot_account()} if self._was_done_by_ecos(change) else {}

    def _attribute_event(self, path: str, json_object: Json) -> Json:
        """Return the change of an issue event's actor if ecos caused the event.

        For an assignment, GitHub may name the assignee as the actor. A closing is identified by its time, not
        by the event's id.
        """
        field = "assigner" if json_object.get("assigner") else "actor"
        event = try_parse_shape(json_object, IssueEvent) if self._is_token_account(json_object.get(field)) else None
        issue = json_object.get("issue")
        item = find_item_ref(issue) or _find_issue_of_events_path(path)
        if event is None or item is None:
            return {}
        created_at = to_instant(event.created_at)
        write_key = self.write_keys.build_key_for_event(item, event)
        change = ObservedChange(
            json_object[field]["id"], write_key, created_at, created_at if event.event == "closed" else event.id
        )
        is_own = self._was_done_by_ecos(change) or (
            issue is not None and self._is_initial_label_of_own_issue(event, issue)
        )
        return dict.fromkeys(("actor", field), self._get_bot_account()) if is_own else {}

    def _is_initial_label_of_own_issue(self, event: IssueEvent, issue: Json) -> bool:
        """Return whether ``event`` is a label that ecos set as it filed the issue.

        If that label were taken for the user's, it would approve the issue's text.
        """
        text = parse_observed_text(issue) if event.event == "labeled" else None
        if text is None or to_instant(event.created_at) > text.created + INITIAL_LABEL_DELAY_MS:
            return False
        return self.authorship.identify_author(text) is TrueAuthor.ECOS

    def _attribute_reaction(self, path: str, json_object: Json) -> Json:
        """Return the change of a reaction's user if ecos added the reaction.

        Only reactions of the account in use are attributed, since nobody can take back the reaction of
        another account.
        """
        reaction = try_parse_shape(json_object, GitHubReaction)
        location = split_issues_path(path)
        if not (reaction and location and reaction.user and reaction.user.id == self.user):
            return {}
        write_key = self.write_keys.build_reaction_key(*location, reaction.content)
        change = ObservedChange(reaction.user.id, write_key, to_instant(reaction.created_at), reaction.id)
        return {"user": self._get_bot_account()} if self._was_done_by_ecos(change) else {}

    def _attribute_edit(self, node: Json) -> Json:
        """Return the change of a GraphQL node's editor if ecos made the last edit."""
        edit = try_parse_shape(node, _LastBodyEdit)
        if edit is None:
            return {}
        edited_at = to_instant(edit.last_edited_at)
        bot_account = self._get_bot_account()
        if not self._was_done_by_ecos(
            ObservedChange(edit.editor.database_id, build_edit_key(edit.body), edited_at, edited_at)
        ):
            return {}
        login = bot_account["login"].removesuffix("[bot]")
        return {"editor": {"__typename": "Bot", "login": login, "databaseId": bot_account["id"]}}

    def _was_done_by_ecos(self, change: ObservedChange) -> bool:
        return self.authorship.identify_author(change) is TrueAuthor.ECOS

    def _is_token_account(self, account: object) -> bool:
        """Return whether ecos writes, or once wrote, with the token of ``account``."""
        return self.authorship.has_used_token_of(_get_id_or_zero(account))

    def _get_bot_account(self) -> Json:
        """Return the account to show for ecos: the App's once an App has taken over, and otherwise the made-up one."""
        app = self.authorship.state().app
        if self.user is not None or app is None or app.is_accountless_scan:
            return PLACEHOLDER_ACCOUNT
        return PLACEHOLDER_ACCOUNT | {"id": app.user, "login": f"{app.slug}[bot]"}


def parse_observed_text(json_object: object) -> ObservedText | None:
    """Parse ``json_object`` as an issue, or a comment in a thread or on a line, or return None.

    Pull requests and reviews give None, since ecos writes neither.
    """
    fields = try_parse_shape(json_object, _IssueOrComment)
    item = find_item_ref(json_object)
    if fields is None or item is None or not isinstance(json_object, dict):
        return None
    if json_object.get("pull_request") or "head" in json_object:
        return None
    on_line = "diff_hunk" in json_object
    is_comment = on_line or bool(fields.issue_url)
    seal = find_seal((fields.body if is_comment else strip_sections(fields.body)) or "")
    return ObservedText(
        by=fields.user.id,
        item=item,
        id=fields.id,
        comment=is_comment,
        created=to_instant(fields.created_at),
        seal=seal,
        on_line=on_line,
    )


def find_item_ref(json_object: object) -> IssueRef | None:
    """Return the item that the JSON of an issue or a comment belongs to, or None."""
    match json_object:
        case {"issue_url": str(address)}:
            location = split_issues_path(address)
        case {"pull_request_url": str(address), "diff_hunk": _}:
            return parse_pull_path(address)
        case {"repository_url": str(address), "number": int(number)}:
            location = split_issues_path(f"{address}/issues/{number}")
        case _:
            return None
    digits = location[1].removeprefix("issues/") if location else ""
    return IssueRef(location[0], int(digits)) if location and digits.isdecimal() else None


def _get_id_or_zero(json_object: object) -> int:
    id_ = json_object.get("id") if isinstance(json_object, dict) else None
    return id_ if isinstance(id_, int) else 0


def _find_issue_of_events_path(path: str) -> IssueRef | None:
    """Return the issue whose events ``path`` lists, if any. In that list, the events do not name their issue."""
    if (location := split_issues_path(path)) is None:
        return None
    repo, place = location
    match place.split("/"):
        case ["issues", number, "events"] if number.isdecimal():
            return IssueRef(repo, int(number))
        case _:
            return None
