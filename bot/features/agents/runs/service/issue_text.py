"""Detects whether the issue of a running attempt has changed since its agent was given the text."""

import re
from hashlib import sha256

from bot.api.caller import Caller
from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Instant, IssueId, IssueRef, ItemState
from bot.features.agents.runs.service.pull_lookups import fetch_push_refusal
from bot.github import reader
from bot.github.objects import FetchedItem
from bot.record.clients import AgentAttemptEnding
from bot.state.feature_tables.approvals import EDITS
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.feature_tables.claims import find_closing_pull, get_stored_marks
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.feature_tables.run_requests import is_run_requested, lacks_required_label
from bot.state.feature_tables.shared_runs import has_state
from bot.text.hidden_text import strip_hidden_text
from bot.text.skills import hash_label_as_skill

MAX_WAIT_FOR_UNREAD_CHANGE = Duration(10 * 60_000)
"""The longest time that an issue is held back while ecos has not yet read a change that GitHub has shown."""
_EDITED_MESSAGE = "the issue was edited meanwhile"
_LABEL_REMOVED_MESSAGE = "the issue has lost its label"
_TICKED_BOX = re.compile(r"^([ \t>]*(?:[-+*]|[0-9]{1,9}[.)])[ \t]+)\[[xX]\]")

AttemptStop = tuple[AgentAttemptEnding, str]
"""The ending with which an attempt is stopped, and the message that explains it."""


def hash_issue_text(title: str, body: str) -> str:
    """Hash the title and body of an issue, ignoring ticks in checkboxes, hidden comments and line endings.

    What remains is what the agent must know of the issue.
    """
    lines = [_TICKED_BOX.sub(r"\1[ ]", line.rstrip()) for line in strip_hidden_text(body).splitlines()]
    text = "\n".join([title.strip(), *filter(None, lines)])
    return sha256(text.encode("utf-8", "surrogatepass")).hexdigest()


def hash_stored_issue_text(caller: Caller, item: IssueId) -> str:
    """Hash the text of ``item`` as ecos has stored it. Return an empty string if that text is gone."""
    if (snapshot := caller.state.items.get(item)) is None:
        return ""
    title = caller.get_stored_text(snapshot.title)
    body = caller.get_stored_text(snapshot.body) if snapshot.body else ""
    return "" if title is None or body is None else hash_issue_text(title, body)


async def is_text_trusted(caller: Caller, item: IssueId) -> bool:
    """Return whether a person with rights wrote or approved the current text of ``item``. Raises Outage."""
    author = caller.state.items[item].author
    if author.login and not author.bot:
        # This raises during an outage, so that the author is not mistaken for an outsider.
        await caller.access.fetch_role(author, item.repo)
    if item not in caller.state.items:
        return False
    body = (await caller.attribute_title_and_body(item))[1]
    return body.origin == "maintainer" or bool(body.approved_by)


class _UnreadChange(Record):
    """A change of an issue that GitHub has shown, but that ecos has not read yet."""

    version: object
    """The version of the issue that ecos knew when GitHub showed the change."""
    until: Instant
    """The time at which the issue is no longer held back."""


class IssueChangeDetector:
    """Stops attempts whose issue has changed, and keeps a new attempt from starting before ecos has read the change."""

    def __init__(self) -> None:
        self._unread_changes: dict[IssueId, _UnreadChange] = {}

    def list_issues_with_unread_changes(self, caller: Caller) -> list[IssueId]:
        """Return the caller's issues that have changed on GitHub in a way that ecos has not read yet."""
        self._unread_changes = {
            item: change
            for item, change in self._unread_changes.items()
            if caller.ports.now() < change.until and change.version == _get_stored_version(caller, item)
        }
        return sorted(item for item in self._unread_changes if item.repo in caller.works)

    async def find_stop_for_change(
        self, caller: Caller, booking: AttemptBooking, agent_text_digest: str
    ) -> AttemptStop | None:
        """Return an ending and a message if a change of the issue must stop the attempt, or None.

        ``agent_text_digest`` is the digest of the text that the agent was given. It is empty until the work
        is finished.

        A working agent goes on after an edit by somebody with rights. Most agents report their cost only at
        the end, so stopping them would use up the issue's money.
        """
        item = booking.item
        state = caller.state
        if item not in state.items or (find_closing_pull(item, state) and not booking.is_repair):
            return None  # Nothing is left to hold back.
        if lacks_required_label(item, state) and not is_run_requested(item, caller.holder.agent, state):
            return AgentAttemptEnding.STOPPED, _LABEL_REMOVED_MESSAGE
        try:
            if item in EDITS.of(state) and not await is_text_trusted(caller, item):
                advice = "`/ecos approve-text` approves the new text"
                return AgentAttemptEnding.STOPPED, f"{_EDITED_MESSAGE}: {advice}"
            change = await self._find_change(caller, item, agent_text_digest) if agent_text_digest else None
        except Outage as outage:
            return (AgentAttemptEnding.PUSH_FAILED, f"cannot check the issue: {outage}") if agent_text_digest else None
        return (AgentAttemptEnding.STOPPED, change) if change else None

    async def _find_change(self, caller: Caller, item: IssueId, agent_text_digest: str) -> str | None:
        """Describe how the issue has changed since its agent was given the text, or return None if it has not.

        This asks GitHub too, since a poll or a webhook may still be on its way. Raises Outage.
        """
        if hash_stored_issue_text(caller, item) not in ("", agent_text_digest):
            return _EDITED_MESSAGE
        if is_persons_pull(item, caller.state) and (refusal := await fetch_push_refusal(caller, item)):
            return refusal.rstrip(".")
        version = _get_stored_version(caller, item)
        # An issue that ecos knows without the label runs because the operator asked for it.
        label = None if lacks_required_label(item, caller.state) else caller.state.policy.agent_rules.runner_label
        change = _describe_change(await _fetch_issue(caller, item), label, agent_text_digest)
        # If ecos knows that the issue is closed, it has nothing more to read.
        if change and has_state(item, ItemState.OPEN, caller.state):
            self._unread_changes[item] = _UnreadChange(
                version, Instant(caller.ports.now() + MAX_WAIT_FOR_UNREAD_CHANGE)
            )
        return change


def _get_stored_version(caller: Caller, item: IssueId) -> object:
    """Return a value that changes whenever ecos reads a change of the issue or of its labels."""
    return caller.state.items.get(item), get_stored_marks(item, caller.state).marks


async def _fetch_issue(caller: Caller, item: IssueId) -> FetchedItem | None:
    """Fetch the issue from GitHub, or return None if ecos cannot read it there. Raises Outage."""
    repository = caller.state.repositories.get(item.repo)
    if repository is None or repository.installation is None:
        return None
    call = reader.build_item_call(repository.installation, IssueRef(repository.snapshot.name, item.number))
    return reader.read_item(await caller.access.github.send(call))


def _describe_change(issue: FetchedItem | None, required_label: str | None, agent_text_digest: str) -> str | None:
    """Say whether the fetched issue is closed, has lost its label or was edited. Return None if it is unchanged."""
    if issue is None or issue.state is not ItemState.OPEN:
        return "the issue is closed or gone"
    if required_label and hash_label_as_skill(required_label) not in (*issue.marks.labels, *issue.marks.skills):
        return _LABEL_REMOVED_MESSAGE
    return None if hash_issue_text(issue.title, issue.body or "") == agent_text_digest else _EDITED_MESSAGE
