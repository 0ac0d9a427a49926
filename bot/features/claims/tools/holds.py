"""The tools ``block`` and ``ask``, and the questions in ``context``."""

import re
from collections.abc import Awaitable, Callable
from contextlib import suppress

from bot.api.arguments import JsonObject, Outcome, checked, success
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.api.linking import check_statement
from bot.errors import UserMistake
from bot.features.claims.hold_facts import AskCalled, BlockCalled, CycleRefused
from bot.features.claims.holds.calls import as_release, makes_cycle, release
from bot.features.claims.holds.texts import TEXTS
from bot.features.claims.inbounds import WorkCalled
from bot.features.claims.messages import WorkRefused
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.calls import token_of
from bot.features.claims.tools.disclosure import check_names
from bot.messaging.events.formats import timestamp
from bot.record.link import Link
from bot.record.message import Message
from bot.record.text import Text
from bot.state.feature_tables.claims import Holder
from bot.state.feature_tables.holds import QUESTIONS, find_open_question
from bot.state.feature_tables.silence import get_silence_end
from bot.state.feature_tables.standing_back import require_not_standing_back
from bot.state.visibility import may_readers_know
from bot.vocabulary import IssueId, Language, Permission, Relation
from bot.work.endings import get_end_reason

MOST_OPEN = 10
"""Questions of one agent."""
MOST_NOTIFIED = 5
_MENTION = re.compile(r"(?<![\w@/`])@([A-Za-z0-9][\w-]{0,38})(?![\w/-])", re.ASCII)

Refuse = Callable[[Caller, WorkCalled, WorkRefused, bool], Awaitable[Outcome]]
"""The last argument: whether the call had a note."""


class HoldTools:
    def __init__(self, calls: Calls, refuse: Refuse) -> None:
        self._calls = calls
        self._refuse = refuse

    async def block(self, caller: Caller, asked: tools.Block) -> Outcome:
        item = caller.workable(asked.item)
        blocker = caller.item(asked.blocker)
        provenance = await caller.provenance(item.repo)
        _check_blocker(caller, item, blocker)
        check_statement(caller, Link(item, Relation.DEPENDS_ON, blocker), provenance)
        note = self._calls.text(checked("note", asked.note), item) if asked.note else None
        token = token_of(caller, item, asked.token)
        sees = tuple(sorted(caller.sees))
        call = BlockCalled(
            item=item,
            by=caller.holder,
            token=token,
            blocker=blocker,
            provenance=provenance,
            sees=sees,
            text=note.id if note else None,
        )
        if refusal := await self._decide(caller, call, note):
            return refusal
        message = f"{caller.name(item)} waits for {caller.name(blocker)}, and your claim has ended."
        return success(message, caller.status(item))

    async def ask(self, caller: Caller, asked: tools.Ask) -> Outcome:
        item = caller.workable(asked.item)
        words = checked("question", asked.question)
        return await self.post(caller, item, asked.token, words, not_planned=False)

    async def post(
        self, caller: Caller, item: IssueId, token: int | None, words: str, *, not_planned: bool
    ) -> Outcome:
        """Post a question, or the proposal to drop ``item``."""
        require_not_standing_back(caller.state)
        _check_question(caller, item, words)
        named = {login.casefold(): login for login in _MENTION.findall(words)}
        notified = await _with_rights(caller, [*named.values()][:MOST_NOTIFIED], item)
        text = self._calls.text(words, item)
        own = token_of(caller, item, token)
        call = AskCalled(
            item=item,
            by=caller.holder,
            token=own,
            text=text.id,
            notified=notified,
            not_planned=not_planned,
        )
        if refusal := await self._decide(caller, call, text):
            return refusal
        until = "confirms that it is not planned" if not_planned else "answers; `inbox` tells you"
        message = f"Your claim has ended. {caller.name(item)} is on hold until a person {until}."
        if skipped := sorted(named.keys() - {login.casefold() for login in notified}):
            message += (
                f" Not notified: {', '.join(skipped)}."
                f" ecos notifies up to {MOST_NOTIFIED} people, who need triage rights there."
            )
        return success(message, caller.status(item))

    async def _decide(
        self, caller: Caller, call: BlockCalled | AskCalled, text: Text | None
    ) -> Outcome | None:
        """The refusal, if any. What the state refuses already is not logged."""
        refusal = _refusal(caller, call)
        if refusal is None:
            _, messages = await self._calls.decide(call, *filter(None, (text,)))
            refusal = next(iter(messages), None)
        match refusal:
            case None:
                return None
            case WorkRefused():
                releasing = as_release(call)
                return await self._refuse(caller, releasing, refusal, releasing.text is not None)
            case CycleRefused(item, blocker):
                words = TEXTS[Language.ENGLISH].cycle(
                    item=caller.name(item), blocker=caller.name(blocker)
                )
                return success(str(words), caller.status(item)) | {"ok": False, "reason": "cycle"}
            case _:
                raise UserMistake("nothing was done: the blocker was just deleted or hidden")


def _refusal(caller: Caller, call: BlockCalled | AskCalled) -> Message | None:
    released = release(call, caller.state, caller.ports.now())
    if isinstance(released, WorkRefused):
        return released
    if isinstance(call, BlockCalled) and makes_cycle(call.item, call.blocker, caller.work()):
        return CycleRefused(call.item, call.blocker)
    return None


def _check_blocker(caller: Caller, item: IssueId, blocker: IssueId) -> None:
    """Raises UserMistake if the link would not block ``item`` for all of its readers."""
    work = caller.work()
    name = caller.name(item)
    other = caller.name(blocker)
    if blocker == item:
        raise UserMistake(f"{name} cannot wait for itself: name the issue that must come first")
    if not may_readers_know(caller.state, blocker.repo, item.repo):
        raise UserMistake(
            f"readers of {name} may not see {other}, so it cannot block them: "
            "`ask` a person instead, without naming it"
        )
    if get_end_reason(blocker, caller.state) is not None:
        raise UserMistake(f"{other} is {work.get_status(blocker)}, so there is nothing to wait for")
    stated = (needed for needed in work.find_direct_dependencies(item) if needed.item == blocker)
    if not all(work.is_blocked_by(item, needed) for needed in stated):
        raise UserMistake(
            f"a person decided that {name} need not wait for {other}: go on, or `ask`"
        )


def _check_question(caller: Caller, item: IssueId, words: str) -> None:
    """Raises UserMistake."""
    state = caller.state
    check_names(caller, words, item.repo)
    if get_silence_end(item, state) > caller.ports.now():
        raise UserMistake(
            f"a person muted ecos in {caller.name(item)}, so it posts nothing there: `release` it with a note"
        )
    asked = (find_open_question(at, state) for at in QUESTIONS.of(state) if at.repo in caller.sees)
    own = [question for question in asked if question and question.by.agent == caller.holder.agent]
    if len(own) >= MOST_OPEN:
        raise UserMistake(
            f"you have {MOST_OPEN} open questions: wait for answers, or `release` with a note"
        )


async def _with_rights(caller: Caller, logins: list[str], item: IssueId) -> tuple[str, ...]:
    """Those who can answer, as GitHub spells them. Raises Outage."""
    people = []
    for login in logins:
        with suppress(UserMistake):  # nobody has this name
            user = await caller.access.user(login)
            if user.bot:
                continue
            role = await caller.access.role(user, item.repo)
            if role.is_at_least(Permission.TRIAGE):
                people.append(user.login)
    return tuple(people)


async def questions(caller: Caller, item: IssueId) -> list[JsonObject]:
    """What agents asked and what people answered, in one list: the newest question first, then its answer."""
    rows: list[JsonObject] = []
    for question in reversed(QUESTIONS.of(caller.state).get(item, ())):
        asked = await caller.passage(caller.words(question.text), question.by, item.repo)
        kind = "not-planned" if question.not_planned else "question"
        rows.append({"kind": kind, **asked.row(), "at": timestamp(question.at)})
        if answer := question.answer:
            person = Holder(login=answer.login)
            said = await caller.passage(caller.words(answer.text), person, item.repo)
            kind = "answer" if answer.text else "released"
            rows.append(
                {"kind": kind, **said.row(), "by": answer.login, "at": timestamp(answer.at)}
            )
    return rows
