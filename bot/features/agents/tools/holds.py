"""Implements the tools ``block`` and ``ask``, and lists the questions for the tool ``context``."""

import re
from collections.abc import Awaitable, Callable
from contextlib import suppress

from bot.api.arguments import Outcome, build_success, validate_text
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.api.feedback import strip_feedback_for_others
from bot.api.link_limits import check_agent_may_link
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Instant, IssueId, Language, Permission, Relation
from bot.features.agents.claims.hold_facts import AskCalled, BlockCalled, CycleRefused
from bot.features.agents.claims.holds.calls import build_release_call, evaluate_release, would_create_cycle
from bot.features.agents.claims.holds.texts import TEXTS
from bot.features.agents.claims.inbounds import WorkCalled
from bot.features.agents.claims.messages import WorkRefused
from bot.features.agents.tools.calls import resolve_claim_token
from bot.features.agents.tools.disclosure import reject_hidden_repository_names
from bot.messaging.events.formats import format_timestamp
from bot.record.clients import AgentAttemptEnding
from bot.record.link import Link
from bot.record.message import Message
from bot.record.text import Text
from bot.runner_api import agent_tools as tools
from bot.runner_api.agent_tools import QuestionEntry
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.batches import BATCH_ISSUES, find_accepted_no_change, find_pull_of_script
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.holds import QUESTIONS, QuestionAnswer, find_open_question
from bot.state.feature_tables.repairs import has_withheld_question
from bot.state.feature_tables.reverts import REVERT_ISSUES
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS
from bot.state.feature_tables.silence import get_silence_end
from bot.state.feature_tables.standing_back import require_not_standing_back
from bot.state.own_texts import is_users_login, may_be_edited_by_others
from bot.state.visibility import may_readers_know
from bot.text.agent_reports import says_no_change_is_needed
from bot.text.hidden_markup.removal import strip_hidden_markup
from bot.work.endings import get_end_reason

MAX_OPEN_QUESTIONS_PER_AGENT = 10
"""The maximum number of unanswered questions that one agent may have."""
MAX_NOTIFIED_PEOPLE = 5
_MENTION = re.compile(r"(?<![\w@/`])@([A-Za-z0-9][\w-]{0,38})(?![\w/-])", re.ASCII)

RefusalResponder = Callable[[Caller, WorkCalled, WorkRefused, bool], Awaitable[Outcome]]
"""A function that builds the answer to a refused call. Its last argument says whether the call had a note."""
_ENDINGS_WITHOUT_WORK = {
    AgentAttemptEnding.NO_CHANGE,
    AgentAttemptEnding.ASKED,
    AgentAttemptEnding.REPLIED,
    AgentAttemptEnding.PULL_REQUEST,
    AgentAttemptEnding.AGENT_FAILED,
    AgentAttemptEnding.SIGN_IN,
    AgentAttemptEnding.NO_PROGRAM,
    AgentAttemptEnding.CLONE_FAILED,
    AgentAttemptEnding.BUG,
    AgentAttemptEnding.SETUP_FAILED,
}
"""The endings of an attempt that do not suggest unpublished work in its workspace."""


class HoldTools:
    """The handlers of the tools with which an agent gives its issue back until a blocker is done or a person
    answers.
    """

    def __init__(self, calls: Calls, answer_refusal: RefusalResponder) -> None:
        self._calls = calls
        self._answer_refusal = answer_refusal

    async def block_issue(self, caller: Caller, params: tools.Block) -> Outcome:
        """Handle the tool ``block``: record that the issue waits for a blocker, and end the caller's claim."""
        item = caller.resolve_workable_item(params.item)
        blocker = caller.resolve_item(params.blocker)
        provenance = await caller.fetch_provenance(item.repo)
        _check_blocker(caller, item, blocker)
        check_agent_may_link(caller, Link(item, Relation.DEPENDS_ON, blocker), provenance)
        note = self._calls.build_text(validate_text("note", params.note), item) if params.note else None
        token = resolve_claim_token(caller, item, params.token)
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
        if refusal := await self._submit_call(caller, call, note):
            return refusal
        message = (
            f"{caller.format_item_name(item)} waits for {caller.format_item_name(blocker)}, and your claim has ended."
        )
        return build_success(message, caller.describe_status(item))

    async def ask_question(self, caller: Caller, params: tools.Ask) -> Outcome:
        """Handle the tool ``ask``: post a question on the issue, and end the caller's claim."""
        item = caller.resolve_workable_item(params.item)
        question = validate_text("question", params.question)
        return await self.post_question(caller, item, params.token, question, not_planned=False)

    async def post_question(
        self, caller: Caller, item: IssueId, token: int | None, question: str, *, not_planned: bool
    ) -> Outcome:
        """Post a question on ``item``, or the draft to drop it, and put the issue on hold until a person
        responds.
        """
        require_not_standing_back(caller.state)
        _check_question(caller, item, question)
        unchanged_in = None if not_planned else _find_plan_that_goes_on(caller, item, question)
        if unchanged_in is None:
            _check_open_question_limit(caller)
        mentioned_logins = {login.casefold(): login for login in _MENTION.findall(question)}
        notified = await _filter_people_with_triage_rights(
            caller, [*mentioned_logins.values()][:MAX_NOTIFIED_PEOPLE], item
        )
        text = self._calls.build_text(question, item)
        claim_token = resolve_claim_token(caller, item, token)
        call = AskCalled(
            item=item,
            by=caller.holder,
            token=claim_token,
            text=text.id,
            notified=notified,
            not_planned=not_planned,
            unchanged_in=unchanged_in,
            found_nothing_to_mend=not not_planned and says_no_change_is_needed(question),
        )
        if refusal := await self._submit_call(caller, call, text):
            return refusal
        if has_withheld_question(item, caller.state):
            message = "Your claim has ended. ecos runs the failed jobs once more, and asks a person if they fail again."
            return build_success(message, caller.describe_status(item))
        if find_accepted_no_change(item, caller.state):
            return build_success("Your claim has ended, and ecos closes the issue.", caller.describe_status(item))
        condition = "confirms that it is not planned" if not_planned else "answers; `inbox` tells you"
        message = f"Your claim has ended. {caller.format_item_name(item)} is on hold until a person {condition}."
        if not_notified := sorted(mentioned_logins.keys() - {login.casefold() for login in notified}):
            message += (
                f" Not notified: {', '.join(not_notified)}."
                f" ecos notifies up to {MAX_NOTIFIED_PEOPLE} people, who need triage access there."
            )
        return build_success(message, caller.describe_status(item))

    async def _submit_call(self, caller: Caller, call: BlockCalled | AskCalled, text: Text | None) -> Outcome | None:
        """Submit ``call`` to the log. Return the answer for the agent if the call is refused, or None if it succeeds.

        A call that the current state already refuses is not written to the log.
        """
        refusal = _predict_refusal(caller, call)
        if refusal is None:
            _, messages = await self._calls.submit_and_await_decision(call, *filter(None, (text,)))
            refusal = next(iter(messages), None)
        match refusal:
            case None:
                return None
            case WorkRefused():
                release_call = build_release_call(call)
                return await self._answer_refusal(caller, release_call, refusal, release_call.text is not None)
            case CycleRefused(item, blocker):
                message = TEXTS[Language.ENGLISH].cycle(
                    item=caller.format_item_name(item), blocker=caller.format_item_name(blocker)
                )
                return build_success(str(message), caller.describe_status(item)) | {"ok": False, "reason": "cycle"}
            case _:
                raise UserMistake("nothing was done: the blocker was just deleted or hidden")


def _predict_refusal(caller: Caller, call: BlockCalled | AskCalled) -> Message | None:
    """Return the refusal that ``call`` would get in the current state, or None."""
    released = evaluate_release(call, caller.state, caller.ports.now())
    if isinstance(released, WorkRefused):
        return released
    if isinstance(call, BlockCalled) and would_create_cycle(call.item, call.blocker, caller.build_work_model()):
        return CycleRefused(call.item, call.blocker)
    return None


def _check_blocker(caller: Caller, item: IssueId, blocker: IssueId) -> None:
    """Raise UserMistake if a link to ``blocker`` would not block ``item`` for all of the item's readers."""
    work = caller.build_work_model()
    name = caller.format_item_name(item)
    blocker_name = caller.format_item_name(blocker)
    if blocker == item:
        raise UserMistake(f"{name} cannot wait for itself: name the issue that must come first")
    if not may_readers_know(caller.state, blocker.repo, item.repo):
        raise UserMistake(
            f"readers of {name} may not see {blocker_name}, so it cannot block them: "
            "`ask` a person instead, without naming it"
        )
    if get_end_reason(blocker, caller.state) is not None:
        raise UserMistake(f"{blocker_name} is {work.get_status(blocker)}, so there is nothing to wait for")
    stated_dependencies = (
        dependency for dependency in work.find_direct_dependencies(item) if dependency.item == blocker
    )
    if not all(work.is_blocked_by(item, dependency) for dependency in stated_dependencies):
        raise UserMistake(f"a person decided that {name} need not wait for {blocker_name}: go on, or `ask`")


def _find_plan_that_goes_on(caller: Caller, item: IssueId, question: str) -> IssueId | None:
    """Return the plan of the shared run or the batch of ``item``, if ``question`` says that it needs no change."""
    member = SHARED_RUN_MEMBERS.of(caller.state).get(item)
    run = AGENT_RUNS.of(caller.state).get(item)
    if run is None or not says_no_change_is_needed(question):
        return None
    if item in REVERT_ISSUES.of(caller.state) and not run.is_scripted:  # Only the script has compared the trees.
        return None
    if find_pull_of_script(item, caller.state) and run.is_running:  # Its new result replaces the earlier one.
        return BATCH_ISSUES.of(caller.state)[item].plan
    batch = BATCH_ISSUES.of(caller.state).get(item) if run.is_running and not run.pull else None
    group = member or batch
    if group is None or (member and member.pull):
        return None
    # An agent also calls an issue done if it finds the unpublished work of an earlier attempt.
    endings = {attempt.ending for attempt in run.attempts[:-1]}
    # In a batch nobody confirms the report, so even work from before a question must be ruled out.
    may_have_work = bool(endings - _ENDINGS_WITHOUT_WORK or (batch and AgentAttemptEnding.ASKED in endings))
    return None if may_have_work and not run.is_scripted else group.plan


def _check_question(caller: Caller, item: IssueId, text: str) -> None:
    """Raise UserMistake if the question names a hidden repository, or ecos is muted there."""
    state = caller.state
    reject_hidden_repository_names(caller, text, item.repo)
    if get_silence_end(item, state) > caller.ports.now():
        raise UserMistake(
            f"a person muted ecos in {caller.format_item_name(item)}, "
            "so it posts nothing there: `release` it with a note"
        )


def _check_open_question_limit(caller: Caller) -> None:
    """Raise UserMistake if too many questions of the caller hold up work."""
    state = caller.state
    open_questions = (find_open_question(issue, state) for issue in QUESTIONS.of(state) if issue.repo in caller.sees)
    own_questions = [
        question
        for question in open_questions
        if question and question.by.agent == caller.holder.agent and not question.unchanged_in
    ]
    if len(own_questions) >= MAX_OPEN_QUESTIONS_PER_AGENT:
        raise UserMistake(
            f"you have {MAX_OPEN_QUESTIONS_PER_AGENT} open questions: wait for answers, or `release` with a note"
        )


async def _filter_people_with_triage_rights(caller: Caller, logins: list[str], item: IssueId) -> tuple[str, ...]:
    """Return those of ``logins`` who can answer a question on ``item``, spelled as on GitHub. Raises Outage."""
    people = []
    for login in logins:
        with suppress(UserMistake):  # nobody has this name
            user = await caller.access.fetch_user(login)
            if user.bot:
                continue
            role = await caller.access.fetch_role(user, item.repo)
            if role.is_at_least(Permission.TRIAGE):
                people.append(user.login)
    return tuple(people)


def read_answer(caller: Caller, item: IssueId, answer: QuestionAnswer) -> str | None:
    """Return the words of ``answer``, without the remarks that its comment has for other items."""
    text = caller.get_stored_text(answer.text)
    # The answer has only the time of its last edit, and another person's may be an earlier one.
    is_edited = may_be_edited_by_others(item, Instant(0), caller.state)
    if text and (is_edited or not is_users_login(answer.login, caller.state)):
        text = strip_hidden_markup(text)  # A cut could turn what was hidden into text.
    return strip_feedback_for_others(text, item, caller.state) if text and answer.comment else text


async def list_questions_and_answers(caller: Caller, item: IssueId) -> list[QuestionEntry]:
    """Return what agents asked about ``item`` and what people answered, in one list.

    The newest question comes first, and each question is followed by its answer.
    """
    rows: list[QuestionEntry] = []
    for question in reversed(QUESTIONS.of(caller.state).get(item, ())):
        question_passage = await caller.attribute_text(caller.get_stored_text(question.text), question.by, item.repo)
        kind = "not-planned" if question.not_planned else "question"
        rows.append(
            {
                "kind": kind,
                "by": question_passage.by,
                "origin": question_passage.origin,
                "text": question_passage.get_readable_text(),
                "at": format_timestamp(question.at),
            }
        )
        if answer := question.answer:
            person = ClaimHolder(login=answer.login)
            answer_passage = await caller.attribute_text(read_answer(caller, item, answer), person, item.repo)
            kind = "answer" if answer.text else "released"
            rows.append(
                {
                    "kind": kind,
                    "by": answer.login,
                    "origin": answer_passage.origin,
                    "text": answer_passage.get_readable_text(),
                    "at": format_timestamp(answer.at),
                }
            )
    return rows
