"""The handlers of the tools for claims. They check rights and sizes; who gets a claim is decided in the log."""

import asyncio
import json
from collections.abc import Mapping
from functools import partial
from typing import cast

from bot.api.arguments import Outcome, checked, success
from bot.api.caller import Caller, claims_of
from bot.api.calls import Calls
from bot.api.staleness import STALE
from bot.errors import UserMistake
from bot.features.claims.discoveries.filing import find_recognised
from bot.features.claims.facts import NOTES
from bot.features.claims.inbounds import Verb, WorkCalled
from bot.features.claims.messages import Reason, WorkRefused
from bot.features.claims.rules import act, forbidden, hindrances, lapsed, resumable
from bot.features.claims.texts import refusal
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.backlog import Backlog, described, ready
from bot.features.claims.tools.calls import ClaimCalls, token_of
from bot.features.claims.tools.context import SessionsNear, context
from bot.features.claims.tools.disclosure import why_unposted
from bot.features.claims.tools.discovery import found_at, outlook, placement_of
from bot.features.claims.tools.durations import MINUTE, duration_of
from bot.features.claims.tools.holds import HoldTools
from bot.features.claims.tools.inbox import inbox
from bot.features.claims.tools.next_issue import NextIssue
from bot.features.claims.tools.overlaps import claim_with_paths
from bot.features.claims.tools.pull_report import RecentFeedback
from bot.features.claims.tools.repairs import (
    interrupted_repair,
    is_callers,
    outlook_of_repairs,
    repairable,
    with_repair,
)
from bot.features.claims.tools.screening import unreadable
from bot.frozen import replace
from bot.messaging.events.feed import Feed
from bot.messaging.tokens import Grants
from bot.state.feature_tables.claims import (
    TERMINAL_HOLDER,
    Claim,
    find_closing_pull,
    list_issues_closed_instead,
)
from bot.state.feature_tables.holds import find_unsettled_question, list_excess_release_times
from bot.state.feature_tables.repairs import list_flaw_names, list_repair_causes
from bot.state.feature_tables.standing_back import require_not_standing_back
from bot.state.visibility import may_readers_know
from bot.vocabulary import Duration, Index, IssueId, Relation
from bot.work.order import ItemFilter
from bot.work.reasons import Status
from bot.work.texts import render_reasons

MOST_CLAIMS = 20
"""That one agent works on at a time, with all its instances; those in review do not count."""
FILING_LOOKS = 25
FILING_PAUSE = 0.1
"""How often, and with how many seconds between, `discovered` looks for the number of its issue."""
SAME_NAME = (
    " That is your name, but the call lacks that claim's token. "
    "Unless another process works under it, go on with the token in `inbox`."
)
OTHER_INSTANCE = " That is another instance of yours. A call with the claim's token moves it here."


class ClaimTools:
    def __init__(self, calls: Calls, feed: Feed, sessions: SessionsNear, tokens: Grants) -> None:
        self._calls = ClaimCalls(calls)
        self.holds = HoldTools(calls, self._refused_holder)
        self.backlog = Backlog(calls.replica.freshness)
        self.folded = self.backlog.folded
        self.released = self.backlog.released
        self.ready = partial(ready, self.backlog)
        self._sessions = sessions
        self.next = NextIssue(self.backlog, self._take, self.renew, tokens).next
        self.inbox = partial(inbox, feed, RecentFeedback())
        self.claim_with_paths = partial(claim_with_paths, calls, self.claim)
        self.stop_waiting = self.backlog.waiting.close

    async def renew(self, claims: Mapping[IssueId, Claim]) -> None:
        """Each call is a sign of life. The log gets one a minute at most, more for short claims.

        It has no token, so that it does not move back a claim that another instance is just taking over.
        """
        now = self._calls.ports.now()
        for item, claim in claims.items():
            counts = claim.expires_at or (
                claim.pull and list_repair_causes(claim.pull, self._calls.replica.state)
            )
            if counts and now - claim.seen >= min(MINUTE, claim.lasting // 10):
                await self._calls.decide(WorkCalled(item, Verb.RENEW, claim.holder))

    async def context(self, caller: Caller, asked: tools.Context) -> tools.ContextReport:
        staleness = self.backlog.stale.check_item(caller, caller.item(asked.item))
        if staleness is None:
            return await context(self._sessions, caller, asked)
        size = asked.size - len(json.dumps({"stale": staleness.message}))
        report = await context(
            self._sessions, caller, tools.Context(asked.item, size, asked.untrusted)
        )
        report["stale"] = staleness.message
        return report

    async def _refuse_if_stale(self, caller: Caller, item: IssueId) -> Outcome | None:
        """Wait a moment for ecos to catch up with ``item``. Returns the refusal if it has not."""
        stale = self.backlog.stale
        if (staleness := await stale.wait(partial(stale.check_item, caller, item))) is None:
            return None
        message = f"{staleness.message} Nothing was done: call again later."
        return success(message, caller.status(item)) | {"ok": False, "reason": STALE}

    async def claim(self, caller: Caller, asked: tools.Claim) -> Outcome:
        item = caller.workable(asked.item)
        lasting = duration_of(asked.lasting)
        token = None if asked.token is None else Index(asked.token)
        if caller.grant.only and (own := token_of(caller, item, None)):  # only its runner renews
            message = f"You still hold {caller.name(item)}."
            return success(message, {"token": own, **caller.status(item)})
        renewal = WorkCalled(item, Verb.RENEW, caller.holder, token, lasting)
        if token and not lapsed(renewal, caller.state):
            return await self._answer(caller, renewal, "You still hold {}.")
        if refused := await self._refuse_if_stale(caller, item):
            return refused
        with self.backlog.asking(item):
            # Ask GitHub before the claim is made, so that a slow answer does not delay the token.
            row = await caller.titled(item)
            result = await self._take(caller, item, lasting, token)
        if isinstance(result, WorkRefused):
            return await self._refused(caller, result)
        return cast("Outcome", {**row, **result})

    async def _take(
        self, caller: Caller, item: IssueId, lasting: Duration | None, token: Index | None = None
    ) -> Outcome | WorkRefused:
        require_not_standing_back(caller.state)
        others = [one for one, claim in caller.claims().items() if claim.expires_at]
        of_agent = claims_of(caller.holder.agent, caller.state).values()
        if (
            caller.holder != TERMINAL_HOLDER
            and sum(bool(one.expires_at) for one in of_agent) >= MOST_CLAIMS
        ):
            where = (
                "`inbox` lists them" if len(others) >= MOST_CLAIMS else "other instances have some"
            )
            raise UserMistake(f"you hold {MOST_CLAIMS} claims: release some; {where}")
        async with self.backlog.screening.turn(caller):
            if barred := await self.backlog.screening.refusal(caller, item):
                return barred
            pull = interrupted_repair(caller, item) if token else repairable(caller, item)
            reasons_to_repair = list_flaw_names(pull, caller.state) if pull else []
            call = WorkCalled(item, Verb.CLAIM, caller.holder, token, lasting, pull=pull)
            question = find_unsettled_question(item, caller.state)
            cause = await self._decide(caller, call)
        if isinstance(cause, WorkRefused):
            return cause
        token = token or self._calls.token(cause, item)
        also = f" You also hold {', '.join(map(caller.name, others))}." if others else ""
        if question and question.answer and question.answer.text:
            also += " A question about it was answered: `context` has both."
        if notes := NOTES.of(caller.state).get(item):
            also += f" Notes from earlier work: {len(notes)}; `context` has them."
        if caller.holder == TERMINAL_HOLDER and (reasons := hindrances(item, caller.work())):
            also += f" It is not ready: {render_reasons(reasons, caller.name)}."
        message = f"You hold {caller.name(item)} with token {token}.{also}"
        outcome = success(message, {"token": token, **caller.status(item)})
        return with_repair(caller, outcome, pull, reasons_to_repair) if pull else outcome

    async def note(self, caller: Caller, asked: tools.Note) -> Outcome:
        call = _call(caller, Verb.NOTE, caller.workable(asked.item), asked.token)
        return await self._answer(caller, call, "Noted at {}.", checked("note", asked.text))

    async def release(self, caller: Caller, asked: tools.Release) -> Outcome:
        call = _call(caller, Verb.RELEASE, caller.workable(asked.item), asked.token)
        held = call.item in claims_of(caller.holder.agent, caller.state)
        call = replace(
            call, waits=held and bool(caller.work().find_reasons_against_closing(call.item))
        )
        note = asked.note and checked("note", asked.note)
        outcome = await self._answer(caller, call, "{} is released.", note)
        if outcome["ok"] and (times := list_excess_release_times(call.item, caller.state)):
            outcome["message"] += (
                f" It was given back {len(times)} times, and now waits for a person."
            )
        return outcome

    async def done(self, caller: Caller, asked: tools.Done) -> Outcome:
        item = caller.workable(asked.item)
        note = asked.note and checked("note", asked.note)
        if barred := await unreadable(caller, item):
            return barred
        if asked.not_planned:
            if asked.pull_request or not note:
                raise UserMistake(
                    "to say that it is not planned, give a note with the reason, and no pull request"
                )
            return await self.holds.post(caller, item, asked.token, note, not_planned=True)
        if not asked.pull_request:
            if refused := await self._refuse_if_stale(caller, item):
                return refused
            require_not_standing_back(caller.state)
        pull = pull_for(caller, item, asked.pull_request)
        unposted = why_unposted(caller, note, item.repo) if note else None
        posted = bool(note) and unposted is None
        own = pull is not None and await is_callers(caller, item, pull)
        call = replace(
            _call(caller, Verb.DONE, item, asked.token), pull=pull, own_pull=own, posted=posted
        )
        deciding = find_closing_pull(item, caller.state)
        waits = pull or deciding
        message = "{} is left to its pull request." if waits else "{} is closed in a moment."
        if unposted and not waits:
            message += f" Your note is stored, but not posted on the issue: {unposted}."
        outcome = await self._answer(caller, call, message, note)
        left_to = pull or (deciding.id if deciding and deciding.is_open_pull else None)
        if outcome["ok"] and left_to:
            outcome["message"] += outlook_of_repairs(caller, left_to, named=pull is not None)
        return outcome

    async def discovered(self, caller: Caller, asked: tools.Discovered) -> Outcome:
        require_not_standing_back(caller.state)
        item = found_at(caller, asked)
        title = checked("title", " ".join(asked.title.split()))
        placement = await placement_of(caller, item, asked)
        body = asked.body.strip()
        call = replace(_call(caller, Verb.FILE, item, asked.token), placement=placement)
        if (earlier := find_recognised(call, title, body, caller.state)) is not None:
            message = f"Already filed as {caller.name(earlier)}.{outlook(caller, item, placement)}"
            return {"ok": True, "message": message, "item": str(caller.name(earlier))}
        known = caller.state.items
        cause = await self._decide(caller, call, body and checked("body", body), title)
        if isinstance(cause, WorkRefused):
            return await self._refused(caller, cause)
        for _ in range(FILING_LOOKS):
            await asyncio.sleep(FILING_PAUSE)
            filed = self._calls.filed(cause)
            if isinstance(filed, str):
                return {
                    "ok": False,
                    "reason": "not-filed",
                    "message": f"Nothing was filed: {filed}",
                }
            if filed is not None:
                new = IssueId(placement.repo if placement else item.repo, filed)
                await self._calls.linked(new)
                verb = "Already filed" if new in known else "Filed"
                message = f"{verb} as {caller.name(new)}.{outlook(caller, item, placement)}"
                if new not in caller.state.items:
                    message += " Other tools know it once ecos has read it from GitHub."
                return {"ok": True, "message": message, "item": str(caller.name(new))}
        later = "It is filed as soon as GitHub allows; do not send it again."
        return {"ok": True, "message": later, "item": None}

    async def _answer(
        self, caller: Caller, call: WorkCalled, message: str, note: str = ""
    ) -> Outcome:
        done = await self._decide(caller, call, note)
        if not isinstance(done, WorkRefused):
            return success(message.format(caller.name(call.item)), caller.status(call.item))
        return await self._refused_holder(caller, call, done, noted=bool(note))

    async def _refused_holder(
        self, caller: Caller, call: WorkCalled, refused: WorkRefused, noted: bool
    ) -> Outcome:
        """The refusal of a call that needs the claim, with what is left to do."""
        result = await self._refused(caller, refused)
        takeable = result["work_status"] in (Status.READY, Status.IN_REVIEW)
        if takeable and resumable(call, caller.state):
            result["message"] += (
                " It expired: `claim` with your token takes it back. Then call again."
            )
        if noted and refused.reason in (Reason.NOT_HOLDER, Reason.UNFINISHED):
            result["message"] += " Your note was not stored: send it with `note`, without a token."
        return result

    async def _decide(
        self, caller: Caller, call: WorkCalled, text: str = "", title: str = ""
    ) -> str | WorkRefused:
        """What the state refuses already is logged once at most, so that asking again and again fills no disk."""
        body, head = (self._calls.text(one, call.item) if one else None for one in (text, title))
        call = replace(call, text=body.id if body else None, title=head.id if head else None)
        tried = act(call, caller.state, caller.ports.now(), maintainer=call.by == TERMINAL_HOLDER)
        refused = tried if isinstance(tried, WorkRefused) else forbidden(call, caller.work())
        texts = tuple(filter(None, (body, head)))
        if call.verb is Verb.FILE:
            return await self._calls.file(call, texts, refused)
        if refused and refused.lost_by(str(call.by)):
            await self._calls.note_refusal(refused, call.by)
        return refused or await self._calls.decide(call, *texts)

    async def _refused(self, caller: Caller, message: WorkRefused) -> Outcome:
        lost = message.reason in (Reason.TAKEN, Reason.NOT_HOLDER, Reason.BLOCKED, Reason.NOT_READY)
        best = self.backlog.best(caller, None, ItemFilter(caller.works)) if lost else None
        own = ""
        if lost and message.item in claims_of(caller.holder.agent, caller.state):
            own = SAME_NAME if message.item in caller.claims() else OTHER_INSTANCE
        return {
            "ok": False,
            "reason": message.reason.value,
            "message": str(refusal(message, caller.work(), caller.name)) + own,
            **caller.status(message.item),
            "next": await described(caller, best) if best else None,
        }


def _call(caller: Caller, verb: Verb, item: IssueId, token: int | None) -> WorkCalled:
    return WorkCalled(item, verb, caller.holder, token_of(caller, item, token))


def pull_for(caller: Caller, item: IssueId, words: str | None) -> IssueId | None:
    """The pull request that ``words`` name. One that is hidden from the readers of ``item`` cannot hold it."""
    try:
        state = caller.state
        named = caller.item(words) if words else None
    except UserMistake as mistake:
        raise UserMistake(
            f"{mistake}. If you have just opened it, ecos may not know it yet: call again in a minute"
        ) from None
    named = named and caller.may_work_on(named)
    if named is not None and not state.items[named].is_open_pull:
        raise UserMistake(f"{caller.name(named)} is no open pull request: check the number")
    if named is not None and state.policy.agent_rules.check_pull_request:
        closed = [
            other
            for other in list_issues_closed_instead(named, item, state)
            if other.repo in caller.sees
        ]
        if closed:
            raise UserMistake(
                f"{caller.name(named)} closes {caller.name(closed[0])}, not {caller.name(item)}: "
                f"check the number, or add `Closes {caller.name(item)}` to its description"
            )
    links = (one for one in state.list_links_in_effect(item) if one.relation is Relation.CLOSES)
    pulls = (named,) if named else (one.source for one in links)
    for pull in pulls:
        is_open = (
            pull.repo in caller.sees and pull in state.items and state.items[pull].is_open_pull
        )
        if is_open and not may_readers_know(state, pull.repo, item.repo):
            raise UserMistake(
                f"readers of {caller.name(item)} may not see {caller.name(pull)}: "
                "keep your claim, and call done after the merge"
            )
    return named
