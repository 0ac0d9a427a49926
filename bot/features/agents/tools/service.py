"""Handles the agents' tools for claims. The handlers check rights and sizes, but the log decides who gets a claim."""

import asyncio
import json
from collections.abc import Mapping
from functools import partial
from typing import cast

from bot.api.arguments import Outcome, build_success, validate_text
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.api.staleness import STALE_REASON
from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Index, IssueId, Relation
from bot.features.agents.claims.barriers import WorkBarred
from bot.features.agents.claims.capacity import list_claims_out_of_reach
from bot.features.agents.claims.discoveries.filing import find_issue_filed_by_same_call
from bot.features.agents.claims.facts import NOTES
from bot.features.agents.claims.inbounds import WorkCalled, WorkCallVerb
from bot.features.agents.claims.messages import WorkRefusalReason, WorkRefused
from bot.features.agents.claims.rules import (
    evaluate_work_call,
    find_expired_claim,
    find_resumable_claim,
    find_status_refusal,
    list_reasons_not_ready,
)
from bot.features.agents.claims.texts import render_plan_stop, render_work_refusal
from bot.features.agents.tools.answering import answer_question
from bot.features.agents.tools.backlog import RankedBacklog, describe_ranked_issue, list_ready_issues
from bot.features.agents.tools.calls import ClaimCalls, resolve_claim_token
from bot.features.agents.tools.context import SessionContextReader, build_context_report
from bot.features.agents.tools.disclosure import find_reason_not_to_post_note
from bot.features.agents.tools.discovery import build_placement, describe_new_issue_effect, find_origin_item
from bot.features.agents.tools.durations import MINUTE, parse_claim_duration
from bot.features.agents.tools.holds import HoldTools
from bot.features.agents.tools.inbox import read_inbox
from bot.features.agents.tools.next_issue import NextIssueTool
from bot.features.agents.tools.overlaps import claim_with_paths
from bot.features.agents.tools.pull_report import FeedbackCache
from bot.features.agents.tools.repairs import (
    add_repair_instructions,
    explain_why_no_repairs_follow,
    find_interrupted_repair,
    find_repairable_pull,
    may_be_callers_pull,
)
from bot.features.agents.tools.screening import build_barrier_refusal, refuse_if_unreadable
from bot.messaging.events.feed import EventFeed
from bot.messaging.tokens import GrantIndex
from bot.runner_api import agent_tools as tools
from bot.state.feature_tables.claims import (
    TERMINAL_HOLDER,
    Claim,
    find_closing_pull,
    list_agent_claims,
    list_issues_closed_instead,
)
from bot.state.feature_tables.holds import find_unsettled_question, list_excess_release_times
from bot.state.feature_tables.repair_causes import list_flaw_names, list_repair_causes
from bot.state.feature_tables.standing_back import STANDING_BACK_MESSAGE, is_standing_back, require_not_standing_back
from bot.state.visibility import may_readers_know
from bot.work.endings import is_dropped
from bot.work.ranking import ItemFilter
from bot.work.reasons import WorkStatus
from bot.work.stops import find_stopped_plan
from bot.work.texts import render_reasons
from bot.work.unlinking import list_unlink_commands

MAX_CLAIMS_PER_AGENT = 20
"""The maximum number of issues that one agent works on at a time, over all its instances.

Claims that are in review do not count.
"""
MAX_FILING_POLLS = 40
"""How often the tool ``discovered`` checks whether its new issue has a number yet.

That outlasts the gap of three seconds after another issue, and ends before a request's usual deadline.
"""
FILING_POLL_INTERVAL_SECONDS = 0.1
"""The time between two checks of the tool ``discovered`` for the number of its new issue."""
SAME_NAME_HINT = (
    " That is your name, but the call lacks that claim's token. "
    "Unless another process works under it, go on with the token in `inbox`."
)
OTHER_INSTANCE_HINT = " That is another instance of yours. A call with the claim's token moves it here."


class ClaimTools:
    """The handlers of the tools with which agents find, claim, annotate, release and finish issues."""

    def __init__(self, calls: Calls, feed: EventFeed, sessions: SessionContextReader, tokens: GrantIndex) -> None:
        self._calls = ClaimCalls(calls)
        self.holds = HoldTools(calls, self._answer_holder_refusal)
        self.answer_question = partial(answer_question, calls)
        self.backlog = RankedBacklog(calls.replica.freshness)
        self.on_entry_folded = self.backlog.on_entry_folded
        self.list_ready_issues = partial(list_ready_issues, self.backlog)
        self._build_context = partial(build_context_report, sessions, calls)
        self.claim_next_issue = NextIssueTool(self.backlog, self._try_claim, self.renew_claims, tokens).claim_next_issue
        self.read_inbox = partial(read_inbox, feed, FeedbackCache())
        self.claim_with_paths = partial(claim_with_paths, calls, self.claim_issue)
        self.stop_waiting = self.backlog.waiting_calls.close

    async def renew_claims(self, claims: Mapping[IssueId, Claim]) -> None:
        """Renew an agent's claims, since each of its calls is a sign of life.

        The log gets at most one renewal a minute for each claim, or more for short claims. A renewal has no
        token, so that it does not move back a claim that another instance is just taking over.
        """
        now = self._calls.ports.now()
        for item, claim in claims.items():
            needs_renewal = claim.expires_at or (
                claim.pull and list_repair_causes(claim.pull, self._calls.replica.state)
            )
            if needs_renewal and now - claim.seen >= min(MINUTE, claim.lasting // 10):
                await self._calls.submit(WorkCalled(item, WorkCallVerb.RENEW, claim.holder))

    async def get_issue_context(
        self, caller: Caller, params: tools.Context, reader_of_linked: Caller
    ) -> tools.ContextReport:
        """Build the result of the tool ``context``, and add a warning if ecos has not caught up with the issue."""
        staleness = self.backlog.stale_work.check_item(caller, caller.resolve_item(params.item))
        if staleness is None:
            return await self._build_context(caller, params, reader_of_linked)
        size = params.size - len(json.dumps({"stale": staleness.message}))
        report = await self._build_context(caller, tools.Context(params.item, size, params.untrusted), reader_of_linked)
        report["stale"] = staleness.message
        return report

    async def _refuse_if_stale(self, caller: Caller, item: IssueId) -> Outcome | None:
        """Wait a moment for ecos to catch up with ``item``. Return a refusal if it has not caught up, or else None."""
        stale = self.backlog.stale_work
        if (staleness := await stale.wait_until_fresh(partial(stale.check_item, caller, item))) is None:
            return None
        message = f"{staleness.message} Nothing was done: call again later."
        return build_success(message, caller.describe_status(item)) | {"ok": False, "reason": STALE_REASON}

    async def claim_issue(self, caller: Caller, params: tools.Claim) -> Outcome:
        """Claim the named issue. With a token, renew that claim, or take it back if it has expired."""
        item = caller.resolve_workable_item(params.item)
        lasting = parse_claim_duration(params.lasting)
        token = None if params.token is None else Index(params.token)
        if caller.grant.only and (own_token := resolve_claim_token(caller, item, None)):  # only its runner renews
            message = f"You still hold {caller.format_item_name(item)}."
            return build_success(message, {"token": own_token, **caller.describe_status(item)})
        renewal = WorkCalled(item, WorkCallVerb.RENEW, caller.holder, token, lasting)
        if token and not find_expired_claim(renewal, caller.state):
            return await self._submit_and_answer(caller, renewal, "You still hold {}.")
        if refused := await self._refuse_if_stale(caller, item):
            return refused
        with self.backlog.mark_claim_pending(item):
            # Ask GitHub before the claim is made, so that a slow answer does not delay the token.
            row = await caller.describe_item(item)
            result = await self._try_claim(caller, item, lasting, token)
        if isinstance(result, WorkRefused):
            return await self._answer_refusal(caller, result)
        return cast("Outcome", {**row, **result})

    async def _try_claim(
        self, caller: Caller, item: IssueId, lasting: Duration | None, token: Index | None = None
    ) -> Outcome | WorkRefused:
        """Claim ``item``, or the repair of its pull request, if the caller's limits and barriers allow that.

        Returns the answer for the agent, or the refusal of the claim. Raises UserMistake if the agent holds
        too many claims.
        """
        require_not_standing_back(caller.state)
        other_held_items = [held_item for held_item, claim in caller.list_own_claims().items() if claim.expires_at]
        agent_claims = list_agent_claims(caller.holder.agent, caller.state).values()
        if (
            caller.holder != TERMINAL_HOLDER
            and sum(bool(claim.expires_at) for claim in agent_claims) >= MAX_CLAIMS_PER_AGENT
        ):
            hint = (
                "`inbox` lists them" if len(other_held_items) >= MAX_CLAIMS_PER_AGENT else "other instances have some"
            )
            raise UserMistake(f"you hold {MAX_CLAIMS_PER_AGENT} claims: release some; {hint}")
        out_of_reach = list_claims_out_of_reach(caller.holder.agent, caller.works, caller.state)
        call = WorkCalled(item, WorkCallVerb.CLAIM, caller.holder, token, lasting, out_of_reach=out_of_reach)
        if barrier_refusal := await self.backlog.screening.find_claim_refusal(caller, call):
            return barrier_refusal
        pull = find_interrupted_repair(caller, item) if token else find_repairable_pull(caller, item)
        reasons_to_repair = list_flaw_names(pull, caller.state) if pull else []
        call = replace(call, pull=pull)
        question = find_unsettled_question(item, caller.state)
        cause = await self._predict_refusal(caller, call) or await self._calls.submit_claim(call)
        if isinstance(cause, WorkBarred):
            return build_barrier_refusal(caller, item, cause.barrier)
        if isinstance(cause, WorkRefused):
            return cause
        token = token or self._calls.find_claim_token(cause, item)
        feedback_items = (
            f" You also hold {', '.join(map(caller.format_item_name, other_held_items))}." if other_held_items else ""
        )
        if question and question.answer and question.answer.text:
            feedback_items += " A question about it was answered: `context` has both."
        if notes := NOTES.of(caller.state).get(item):
            feedback_items += f" Notes from earlier work: {len(notes)}; `context` has them."
        if caller.holder == TERMINAL_HOLDER and (reasons := list_reasons_not_ready(item, caller.build_work_model())):
            feedback_items += f" It is not ready: {render_reasons(reasons, caller.format_item_name)}."
        message = f"You hold {caller.format_item_name(item)} with token {token}.{feedback_items}"
        status = caller.describe_status(item, self.backlog.get_or_build_work(caller))
        outcome = build_success(message, {"token": token, **status})
        return add_repair_instructions(caller, outcome, pull, reasons_to_repair) if pull else outcome

    async def add_note(self, caller: Caller, params: tools.Note) -> Outcome:
        call = _build_work_call(caller, WorkCallVerb.NOTE, caller.resolve_workable_item(params.item), params.token)
        return await self._submit_and_answer(caller, call, "Noted at {}.", validate_text("note", params.text))

    async def release_claim(self, caller: Caller, params: tools.Release) -> Outcome:
        call = _build_work_call(caller, WorkCallVerb.RELEASE, caller.resolve_workable_item(params.item), params.token)
        is_held = call.item in list_agent_claims(caller.holder.agent, caller.state)
        work = self.backlog.get_or_build_work(caller)
        call = replace(call, waits=is_held and bool(work.find_reasons_against_closing(call.item)))
        note = params.note and validate_text("note", params.note)
        outcome = await self._submit_and_answer(caller, call, "{} is released.", note)
        if outcome["ok"] and (release_times := list_excess_release_times(call.item, caller.state)):
            outcome["message"] += f" Agents gave up on it {len(release_times)} times, so it now waits for a person."
        work = self.backlog.get_or_build_work(caller)
        if outcome["ok"] and find_stopped_plan(call.item, work):
            outcome["message"] += f" {render_plan_stop(call.item, work, caller.format_item_name)}"
        if outcome["ok"] and is_dropped(call.item, caller.state):
            name = caller.format_item_name(call.item)
            outcome["message"] = f"{name} was dropped, so no agent takes it. Reopen it to have it done."
        elif outcome["ok"] and (unlinks := list_unlink_commands([call.item], work, caller.format_item_name)):
            commands = ", ".join(f"`{command}`" for command in unlinks)
            outcome["message"] += (
                f" It cannot start while it waits for dropped work. Remove the dependency with {commands}."
            )
        return outcome

    async def finish_issue(self, caller: Caller, params: tools.Done) -> Outcome:
        """Handle the tool ``done``: close the issue, leave it to its pull request, or propose to drop it."""
        item = caller.resolve_workable_item(params.item)
        note = params.note and validate_text("note", params.note)
        if barrier_refusal := await refuse_if_unreadable(caller, item):
            return barrier_refusal
        if params.not_planned:
            if params.pull_request or not note:
                raise UserMistake("to say that it is not planned, give a note with the reason, and no pull request")
            return await self.holds.post_question(caller, item, params.token, note, not_planned=True)
        if not params.pull_request:
            if refused := await self._refuse_if_stale(caller, item):
                return refused
            require_not_standing_back(caller.state)
        pull = resolve_pull_for_done(caller, item, params.pull_request)
        reason_not_to_post = find_reason_not_to_post_note(caller, note, item.repo) if note else None
        posted = bool(note) and reason_not_to_post is None
        is_own_pull = pull is not None and await may_be_callers_pull(caller, item, pull)
        call = replace(
            _build_work_call(caller, WorkCallVerb.DONE, item, params.token),
            pull=pull,
            own_pull=is_own_pull,
            posted=posted,
        )
        closing_pull = find_closing_pull(item, caller.state)
        awaited_pull = pull or closing_pull
        message = "{} is left to its pull request." if awaited_pull else "{} is closed in a moment."
        if reason_not_to_post and not awaited_pull:
            message += f" Your note is stored, but not posted on the issue: {reason_not_to_post}."
        outcome = await self._submit_and_answer(caller, call, message, note)
        open_pull = pull or (closing_pull.id if closing_pull and closing_pull.is_open_pull else None)
        if outcome["ok"] and open_pull:
            outcome["message"] += explain_why_no_repairs_follow(caller, open_pull, was_named=pull is not None)
        return outcome

    async def file_discovered_issue(self, caller: Caller, params: tools.Discovered) -> Outcome:
        """Handle the tool ``discovered``: file a new issue that is linked to the caller's work, unless it was
        already filed.
        """
        require_not_standing_back(caller.state)
        item = find_origin_item(caller, params)
        title = validate_text("title", " ".join(params.title.split()))
        placement = await build_placement(caller, item, params)
        body = params.body.strip()
        call = replace(_build_work_call(caller, WorkCallVerb.FILE, item, params.token), placement=placement)
        if (earlier_issue := find_issue_filed_by_same_call(call, title, body, caller.state)) is not None:
            message = (
                f"Already filed as {caller.format_item_name(earlier_issue)}."
                f"{describe_new_issue_effect(caller, item, placement)}"
            )
            return {"ok": True, "message": message, "item": str(caller.format_item_name(earlier_issue))}
        items_before = caller.state.items
        cause = await self._submit_call(caller, call, body and validate_text("body", body), title)
        if isinstance(cause, WorkRefused):
            return await self._answer_refusal(caller, cause)
        for _ in range(MAX_FILING_POLLS):
            await asyncio.sleep(FILING_POLL_INTERVAL_SECONDS)
            filing_result = self._calls.find_filing_result(cause)
            if isinstance(filing_result, str):
                return {"ok": False, "reason": "not-filed", "message": f"Nothing was filed: {filing_result}"}
            if filing_result is not None:
                new_issue = IssueId(placement.repo if placement else item.repo, filing_result)
                await self._calls.wait_until_linked(new_issue)
                verb = "Already filed" if new_issue in items_before else "Filed"
                message = (
                    f"{verb} as {caller.format_item_name(new_issue)}."
                    f"{describe_new_issue_effect(caller, item, placement)}"
                )
                if new_issue not in caller.state.items:
                    message += " Other tools know it once ecos has read it from GitHub."
                return {"ok": True, "message": message, "item": str(caller.format_item_name(new_issue))}
        pending_message = "It is filed as soon as GitHub allows; do not send it again."
        return {"ok": True, "message": pending_message, "item": None}

    async def _submit_and_answer(self, caller: Caller, call: WorkCalled, message: str, note: str = "") -> Outcome:
        """Submit ``call``, and answer with ``message`` or with the refusal. ``{}`` in the message becomes the
        item's name.
        """
        result = await self._submit_call(caller, call, note)
        if not isinstance(result, WorkRefused):
            status = caller.describe_status(call.item, self.backlog.get_or_build_work(caller))
            return build_success(message.format(caller.format_item_name(call.item)), status)
        return await self._answer_holder_refusal(caller, call, result, had_note=bool(note))

    async def _answer_holder_refusal(
        self, caller: Caller, call: WorkCalled, refused: WorkRefused, had_note: bool
    ) -> Outcome:
        """Return the answer to a refused call that needs the claim, with advice on what the agent can still do."""
        result = await self._answer_refusal(caller, refused)
        can_be_claimed = result["work_status"] in (WorkStatus.READY, WorkStatus.IN_REVIEW)
        if can_be_claimed and find_resumable_claim(call, caller.state):
            result["message"] += " It expired: `claim` with your token renews it. Then call again."
        if had_note and refused.reason in (WorkRefusalReason.NOT_HOLDER, WorkRefusalReason.UNFINISHED):
            result["message"] += " Your note was not stored: send it with `note`, without a token."
        return result

    async def _submit_call(
        self, caller: Caller, call: WorkCalled, text: str = "", title: str = ""
    ) -> str | WorkRefused:
        """Submit ``call`` with its texts, and return its cause, which is its key in the log, or else its refusal."""
        body_text, title_text = (
            self._calls.build_text(content, call.item) if content else None for content in (text, title)
        )
        call = replace(call, text=body_text.id if body_text else None, title=title_text.id if title_text else None)
        refused = await self._predict_refusal(caller, call)
        texts = tuple(filter(None, (body_text, title_text)))
        if call.verb is WorkCallVerb.FILE:
            return await self._calls.submit_filing(call, texts, refused)
        return refused or await self._calls.submit(call, *texts)

    async def _predict_refusal(self, caller: Caller, call: WorkCalled) -> WorkRefused | None:
        """Return the refusal of ``call`` if the current state already refuses it, or else None.

        Such a call is logged at most once, so that repeated calls cannot fill the disk.
        """
        predicted = evaluate_work_call(call, caller.state, caller.ports.now(), is_maintainer=call.by == TERMINAL_HOLDER)
        refused = (
            predicted if isinstance(predicted, WorkRefused) else find_status_refusal(call, caller.build_work_model())
        )
        if refused and refused.is_held_by_other_than(str(call.by)):
            await self._calls.record_refusal(refused, call.by)
        return refused

    async def _answer_refusal(self, caller: Caller, message: WorkRefused) -> Outcome:
        """Return the answer to a refused call. If the agent cannot have that issue, the answer suggests the
        next best one.
        """
        needs_other_work = message.reason in (
            WorkRefusalReason.TAKEN,
            WorkRefusalReason.NOT_HOLDER,
            WorkRefusalReason.BLOCKED,
            WorkRefusalReason.NOT_READY,
        )
        hint = ""
        if is_standing_back(caller.state):
            needs_other_work = False
            hint = f" Stop your work, and tell whoever runs ecos: {STANDING_BACK_MESSAGE}."
        best = self.backlog.find_best_issue(caller, None, ItemFilter(caller.works)) if needs_other_work else None
        if needs_other_work and message.item in list_agent_claims(caller.holder.agent, caller.state):
            hint = SAME_NAME_HINT if message.item in caller.list_own_claims() else OTHER_INSTANCE_HINT
        return {
            "ok": False,
            "reason": message.reason.value,
            "message": str(render_work_refusal(message, caller.build_work_model(), caller.format_item_name)) + hint,
            **caller.describe_status(message.item),
            "next": await describe_ranked_issue(caller, best) if best else None,
        }


def _build_work_call(caller: Caller, verb: WorkCallVerb, item: IssueId, token: int | None) -> WorkCalled:
    return WorkCalled(item, verb, caller.holder, resolve_claim_token(caller, item, token))


def resolve_pull_for_done(caller: Caller, item: IssueId, reference: str | None) -> IssueId | None:
    """Return the open pull request that ``reference`` names in a call of ``done``, or None if none is named.

    Raises UserMistake if the pull request does not suit ``item``. For example, one that is hidden from the
    readers of ``item`` cannot keep it in review.
    """
    try:
        state = caller.state
        named_pull = caller.resolve_item(reference) if reference else None
    except UserMistake as mistake:
        raise UserMistake(
            f"{mistake}. If you have just opened it, ecos may not know it yet: call again in a minute"
        ) from None
    named_pull = named_pull and caller.require_workable(named_pull)
    if named_pull is not None and not state.items[named_pull].is_open_pull:
        raise UserMistake(f"{caller.format_item_name(named_pull)} is no open pull request: check the number")
    if named_pull is not None and state.policy.agent_rules.check_pull_request:
        other_closed_issues = [
            other for other in list_issues_closed_instead(named_pull, item, state) if other.repo in caller.sees
        ]
        if other_closed_issues:
            raise UserMistake(
                f"{caller.format_item_name(named_pull)} closes {caller.format_item_name(other_closed_issues[0])}, "
                f"not {caller.format_item_name(item)}: "
                f"check the number, or add `Closes {caller.format_item_name(item)}` to its description"
            )
    links = (link for link in state.list_links_in_effect(item) if link.relation is Relation.CLOSES)
    pulls = (named_pull,) if named_pull else (link.source for link in links)
    for pull in pulls:
        is_open = pull.repo in caller.sees and pull in state.items and state.items[pull].is_open_pull
        if is_open and not may_readers_know(state, pull.repo, item.repo):
            raise UserMistake(
                f"readers of {caller.format_item_name(item)} may not see {caller.format_item_name(pull)}: "
                "keep your claim, and call done after the merge"
            )
    return named_pull
