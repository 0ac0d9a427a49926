"""Tells the texts of ecos's own user from other people's, of which an agent gets only what GitHub shows. Pure.

The user is the operator, and the account that owns ecos's token or App.
"""

from bot.basics.vocabulary import OPERATOR_LOGIN, Instant, IssueId
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.snapshots import Actor
from bot.record.text import Span, TextLookup
from bot.state.feature_tables.approvals import DESCRIPTION_PLACEHOLDER_TIME, EDITS, list_bot_editors
from bot.state.feature_tables.consent import NOTED_REQUESTS, RequestKind, WorkRequest
from bot.state.model import State
from bot.text.hidden_markup.removal import mask_hidden_markup, strip_hidden_markup
from bot.text.plan.source_mark import parse_source_file_mark


def is_users_account(account: Actor, state: State) -> bool:
    owner = state.app.owner if state.app else None
    return owner is not None and owner.id == account.id


def is_users_login(login: str, state: State) -> bool:
    """Return whether ``login``, of somebody whose command ecos has accepted, is the user's."""
    owner = state.app.owner if state.app else None
    return login == OPERATOR_LOGIN or (owner is not None and owner.login == login)


def _list_requests_of_others(item: IssueId, kind: RequestKind, state: State) -> list[WorkRequest]:
    requests = (request for request in NOTED_REQUESTS.of(state).get(item, ()) if request.kind is kind)
    return [request for request in requests if not (request.by.is_operator or is_users_account(request.by, state))]


def may_be_edited_by_others(item: IssueId, comment_created_at: Instant, state: State) -> bool:
    """Return whether another person may have edited a comment. ecos records when they did so, but not in which."""
    requests = _list_requests_of_others(item, RequestKind.FEEDBACK, state)
    return any(request.at >= comment_created_at for request in requests if request.comment is None)


def is_copy_of_given_plan(plan: IssueId, state: State, get_text: TextLookup) -> bool:
    """Return whether ecos made ``plan`` from a person's file or typed plan, and no other bot has edited it."""
    snapshot = state.items[plan]
    own_accounts = (PLACEHOLDER_USER_ID, state.app and state.app.user)
    writers = (snapshot.author, *list_bot_editors(plan, DESCRIPTION_PLACEHOLDER_TIME, state))
    if not all(writer.id in own_accounts for writer in writers):
        return False
    return parse_source_file_mark((snapshot.body and get_text(snapshot.body)) or "") is not None


def is_users_description(item: IssueId, state: State, get_text: TextLookup) -> bool:
    """Return whether the user wrote the description of ``item`` or gave it to ecos, and nobody else has edited it."""
    if item not in state.items or _list_requests_of_others(item, RequestKind.EDIT, state):
        return False
    editors = (Actor(edit.by, "") for edit in EDITS.of(state).get(item, ()) if edit.by)
    if not all(is_users_account(editor, state) for editor in editors):
        return False
    writers = (state.items[item].author, *list_bot_editors(item, DESCRIPTION_PLACEHOLDER_TIME, state))
    return all(is_users_account(writer, state) for writer in writers) or is_copy_of_given_plan(item, state, get_text)


def mask_description(description: str, item: IssueId, state: State, get_text: TextLookup) -> str:
    """Return the ``description`` of ``item`` as a model may get it, with each character at its offset."""
    return description if is_users_description(item, state, get_text) else mask_hidden_markup(description)


def read_words_for_agent(words: Span, login: str, state: State, get_text: TextLookup) -> str:
    """Return the ``words`` that ``login`` wrote in a command, as an agent may get them. Erased ones are empty."""
    text = get_text(words.text) or ""
    if is_users_login(login, state):
        return text[words.start : words.end]
    return strip_hidden_markup(text, words.start, words.end)
