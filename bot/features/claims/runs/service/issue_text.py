"""Whether the issue of an attempt is still the one that its agent was given."""

import re
from hashlib import sha256

from bot.api.caller import Caller
from bot.errors import Outage
from bot.frozen import dataclass
from bot.github import reader
from bot.github.objects import ItemRead
from bot.record.clients import AttemptEnding
from bot.state.feature_tables.approvals import EDITS
from bot.state.feature_tables.attempts import Booking
from bot.state.feature_tables.claims import find_closing_pull, get_stored_marks
from bot.state.feature_tables.joint_runs import has_state
from bot.state.feature_tables.run_requests import is_run_requested, lacks_required_label
from bot.text.hidden import without_hidden
from bot.text.skills import label_digest
from bot.vocabulary import Duration, Instant, IssueId, IssueRef, ItemState

LONGEST_LAG = Duration(10 * 60_000)
"""How long an issue waits for ecos to read a change that GitHub has shown."""
_EDITED = "the issue was edited meanwhile"
_UNLABELLED = "the issue has lost its label"
_TICKED_BOX = re.compile(r"^([ \t>]*(?:[-+*]|[0-9]{1,9}[.)])[ \t]+)\[[xX]\]")

Stop = tuple[AttemptEnding, str]


def digest_text(title: str, body: str) -> str:
    """Hash what the agent must know of an issue. Ticks, hidden comments and line ends do not count."""
    lines = [_TICKED_BOX.sub(r"\1[ ]", line.rstrip()) for line in without_hidden(body).splitlines()]
    text = "\n".join([title.strip(), *filter(None, lines)])
    return sha256(text.encode("utf-8", "surrogatepass")).hexdigest()


def digest_known_text(caller: Caller, item: IssueId) -> str:
    """Hash the issue as ecos knows it. Returns an empty string if its text is gone."""
    if (snapshot := caller.state.items.get(item)) is None:
        return ""
    title = caller.words(snapshot.title)
    body = caller.words(snapshot.body) if snapshot.body else ""
    return "" if title is None or body is None else digest_text(title, body)


async def is_vouched(caller: Caller, item: IssueId) -> bool:
    """Whether a person with rights wrote or approved the text as it is now. Raises Outage."""
    author = caller.state.items[item].author
    if author.login and not author.bot:
        # This raises during an outage, so that the author is not mistaken for an outsider.
        await caller.access.role(author, item.repo)
    if item not in caller.state.items:
        return False
    body = (await caller.passages(item))[1]
    return body.origin == "maintainer" or bool(body.approved_by)


@dataclass(frozen=True, slots=True)
class _Lag:
    """GitHub has shown a change of an issue of which ecos knew ``version``."""

    version: object
    until: Instant


class IssueChanges:
    """Stops attempts whose issue has changed, and keeps the next from starting before ecos has read the change."""

    def __init__(self) -> None:
        self._lags: dict[IssueId, _Lag] = {}

    def list_unread(self, caller: Caller) -> list[IssueId]:
        """List the caller's issues that GitHub shows otherwise than ecos knows them."""
        self._lags = {
            item: lag
            for item, lag in self._lags.items()
            if caller.ports.now() < lag.until and lag.version == _read_version(caller, item)
        }
        return sorted(item for item in self._lags if item.repo in caller.works)

    async def find_stop(self, caller: Caller, booking: Booking, given: str) -> Stop | None:
        """Find a change that stops the attempt. ``given``: the digest of its agent's text, once the work is finished.

        An agent goes on after an edit with rights. Most report their cost only at the end, so that stopping them
        would use up the issue's money.
        """
        item = booking.item
        state = caller.state
        if item not in state.items or (find_closing_pull(item, state) and not booking.turn):
            return None  # Nothing is left to hold back.
        if lacks_required_label(item, state) and not is_run_requested(
            item, caller.holder.agent, state
        ):
            return AttemptEnding.STOPPED, _UNLABELLED
        try:
            if item in EDITS.of(state) and not await is_vouched(caller, item):
                advice = "`/ecos approve-text` vouches for the new text"
                return AttemptEnding.STOPPED, f"{_EDITED}: {advice}"
            change = await self._find_change(caller, item, given) if given else None
        except Outage as outage:
            return (
                (AttemptEnding.PUSH_FAILED, f"cannot check the issue: {outage}") if given else None
            )
        return (AttemptEnding.STOPPED, change) if change else None

    async def _find_change(self, caller: Caller, item: IssueId, given: str) -> str | None:
        """Ask GitHub too, since a poll or a webhook may still be on its way. Raises Outage."""
        if digest_known_text(caller, item) not in ("", given):
            return _EDITED
        version = _read_version(caller, item)
        # An issue that ecos knows without the label runs because the operator asked for it.
        label = (
            None
            if lacks_required_label(item, caller.state)
            else caller.state.policy.agent_rules.label
        )
        change = _describe_change(await _fetch_issue(caller, item), label, given)
        # If ecos knows that the issue is closed, it has nothing more to read.
        if change and has_state(item, ItemState.OPEN, caller.state):
            self._lags[item] = _Lag(version, Instant(caller.ports.now() + LONGEST_LAG))
        return change


def _read_version(caller: Caller, item: IssueId) -> object:
    return caller.state.items.get(item), get_stored_marks(item, caller.state).marks


async def _fetch_issue(caller: Caller, item: IssueId) -> ItemRead | None:
    """Raises Outage."""
    home = caller.state.repositories.get(item.repo)
    if home is None or home.installation is None:
        return None
    call = reader.item_call(home.installation, IssueRef(home.snapshot.name, item.number))
    return reader.read_item(await caller.access.github.send(call))


def _describe_change(issue: ItemRead | None, label: str | None, given: str) -> str | None:
    if issue is None or issue.state is not ItemState.OPEN:
        return "the issue is closed or gone"
    if label and label_digest(label) not in (*issue.marks.labels, *issue.marks.skills):
        return _UNLABELLED
    return None if digest_text(issue.title, issue.body or "") == given else _EDITED
