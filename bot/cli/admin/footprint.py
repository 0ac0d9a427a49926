"""What ecos has put on GitHub, according to its ledger. The state knows what it keeps up to date, the log the rest."""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from bot.features.claims.discoveries.filing import FileIssue
from bot.features.claims.holds.ending import EndQuestion, QuestionEnded
from bot.features.claims.runs.comment.feature import RUN_COMMENT
from bot.features.claims.writes import CLAIM_LABEL_ASPECT, Assign
from bot.features.drafts.closing import CloseProposal, ProposalClosed
from bot.features.drafts.facts import SECTION_ASPECTS
from bot.features.drafts.split.writes import FilePart
from bot.features.drafts.table import OPEN_DRAFTS, SECTION_TABLES, is_section_edited_by_person
from bot.features.rollup.comment import ROLL_UP_ASPECT
from bot.github.writes.new_issue import IssueFiled
from bot.log.history import Reading
from bot.record import codec
from bot.record.action import (
    BLOCKED_LABEL,
    Action,
    ActionId,
    React,
    Reaction,
    Refresh,
    Unreact,
    Withdraw,
    make_action_id,
)
from bot.record.entry import Entry
from bot.record.leaving import DeleteReplies, RepliesKept
from bot.record.payload import Decided, Done, Failed
from bot.state.feature_tables.claims import CLAIMS, MARKS
from bot.state.model import State
from bot.vocabulary import CommentId, Index, IssueId, Relation

EDITED = "a person edited it"
FILED = "it is somebody's work"
UNREACHABLE = "ecos may not write there: the repository is archived or out of reach, or the App is removed or suspended"
_KINDS = {codec.get_kind_name(one) for one in (Decided, Done, Failed)}


@dataclass(frozen=True, slots=True)
class Thing:
    """One thing at ``item``. ``other``: the parent of a sub-issue, or what it depends on. ``stays``: why, if it does.

    ``reply`` and ``reaction`` as in ``ThreadLeft``.
    """

    kind: str
    item: IssueId
    name: str = ""
    other: IssueId | None = None
    stays: str = ""
    reply: tuple[ActionId, str] | None = None
    reaction: tuple[CommentId | None, Reaction] | None = None


@dataclass(slots=True)
class Footprint:
    """Follows the log. ``_things``: by what identifies them on GitHub."""

    _read: Index = Index(0)
    _actions: dict[ActionId, Action] = field(default_factory=dict)
    _things: dict[object, Thing] = field(default_factory=dict)
    _comments: dict[ActionId, CommentId] = field(default_factory=dict)

    def things(self, history: Reading, state: State) -> list[Thing]:
        """All that is there as of ``state``, without what was deleted with its issue."""
        rows = history.rows(self._read, state.applied - self._read)
        for index, term, kind, key, payload, at, first in rows:
            if first and kind in _KINDS:
                self._note(
                    codec.decode(
                        Entry(
                            index=index,
                            term=term,
                            kind=kind,
                            key=key,
                            payload=payload,
                            recorded_at=at,
                        )
                    )
                )
        self._read = state.applied
        placed = (_placed(one, state) for one in (*_kept(state), *self._things.values()))
        return [one for one in placed if one is not None]

    def _note(self, payload: object) -> None:
        if isinstance(payload, Decided):
            for nth, decided in enumerate(payload.actions):
                self._actions[make_action_id(payload.cause, nth)] = decided
        elif isinstance(payload, Done) and (action := self._actions.pop(payload.action, None)):
            self._done(action, payload)
        elif (
            isinstance(payload, Failed) and payload.refused and payload.refused.status in (404, 410)
        ):
            action = self._actions.pop(payload.action, None)
            if isinstance(action, Unreact):  # its comment was deleted
                self._things.pop(React(action.item, action.comment, action.reaction), None)

    def _done(self, action: Action, done: Done) -> None:
        things = self._things
        match action:
            case React(item, comment, reaction):
                things[action] = Thing("reaction", item, reaction, reaction=(comment, reaction))
            case Unreact(item, comment, reaction):
                things.pop(React(item, comment, reaction), None)
            case Withdraw(_, comment):
                things.pop(comment, None)
            case DeleteReplies():
                self._deleted(action, done)
            case CloseProposal() | EndQuestion():
                known = things.get(done.comment)
                closed = done.details.get(ProposalClosed) or done.details.get(QuestionEnded)
                if known and known.reply and closed and closed.was == known.reply[1]:
                    things[done.comment] = replace(known, reply=(known.reply[0], done.text or ""))
            case FileIssue() | FilePart() if filed := done.details.get(IssueFiled):
                issue = IssueId(action.repo, filed.number)
                things[issue] = Thing("filed issue", issue, stays=FILED)
            case _ if done.comment is not None and not isinstance(action, Refresh):
                self._comments[done.action] = done.comment
                reply = done.action, done.text or ""
                things[done.comment] = Thing("comment", action.item, reply=reply)
            case _:
                pass

    def _deleted(self, action: DeleteReplies, done: Done) -> None:
        kept = done.details.get(RepliesKept)
        for name, text in action.replies:
            known = self._things.pop(comment := self._comments.get(name), None)
            if known is not None and kept is not None and name in kept.replies:
                closed = known.reply != (name, text)  # ecos itself edited it meanwhile
                self._things[comment] = known if closed else replace(known, stays=EDITED)


def _kept(state: State) -> Iterator[Thing]:
    for (item, aspect), own in state.own.items():
        if aspect == ROLL_UP_ASPECT:
            yield Thing("roll-up", item)
        elif aspect == RUN_COMMENT:
            yield Thing("run comment", item)
        elif aspect in (BLOCKED_LABEL, CLAIM_LABEL_ASPECT) and own.text is not None:
            yield Thing("label", item, own.text)
    for purpose, aspect in SECTION_ASPECTS.items():
        written = (item for (item, one), own in state.own.items() if one == aspect and own.text)
        for item in {*written, *SECTION_TABLES[purpose].of(state)}:
            theirs = is_section_edited_by_person(item, purpose, state)
            yield Thing("section", item, purpose, stays=EDITED if theirs else "")
    for link, record in state.links.items():
        if record.native.is_made_by_ecos:
            kind = "sub-issue" if link.relation is Relation.PART_OF else "dependency"
            yield Thing(kind, link.source, other=link.target)
    yield from (Thing("draft", draft.item, name) for name, draft in OPEN_DRAFTS.of(state).items())
    yield from (Thing("claim", item, str(one.holder)) for item, one in CLAIMS.of(state).items())
    for item, marked in MARKS.of(state).items():
        refused = {one.what for one in state.refused.get(item, ())}
        for login in {*marked.ours} & {*marked.marks.assignees}:
            what = Assign(item, login).desired_key
            if item in CLAIMS.of(state) or what in refused or (item, what) in state.desired:
                yield Thing("assignment", item, login)


def _placed(thing: Thing, state: State) -> Thing | None:
    """``thing`` where it is after transfers; ``None`` if its issue was deleted."""
    item = thing.item
    seen = set()
    while item in state.moved and item not in seen:
        seen.add(item)
        item = state.moved[item]
    homes = [state.repositories.get(one.repo) for one in (item, thing.other or item)]
    for home in homes:
        if home is None or home.installation is None:
            return replace(thing, item=item, stays=thing.stays or UNREACHABLE)
        if home.snapshot.archived or state.is_inaccessible(home):
            return replace(thing, item=item, stays=thing.stays or UNREACHABLE)
    return replace(thing, item=item) if item in state.items else None
