"""What the forms of ``actions.html`` do. Each checks the role again. Most are decided like their comment command."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial

from bot.dashboard.page import Data, Forbidden, NotFound, Parts, Request, Viewer, iso
from bot.dashboard.starting.offers import act_as_operator, list_issues_to_request, may_run
from bot.dashboard.starting.plan_files import REFUSALS, find_file
from bot.dashboard.translation import message
from bot.errors import Outage, UserMistake
from bot.features.claims.hold_facts import AnswerSubmitted
from bot.features.claims.rules import identify_wait_for_person
from bot.features.claims.runs.facts import LimitsCalled
from bot.features.claims.runs.limits import is_base_failing
from bot.features.claims.runs.service.requesting import (
    RunsWithOtherPlan,
    TextNotApproved,
    is_plan,
    request_run,
    set_run_together,
)
from bot.features.drafts.handlers import APPROVAL_PERMISSION
from bot.features.drafts.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.drafts.plan_files.service.writing import REQUIRED_PERMISSION, split_file
from bot.features.drafts.split.lookups import list_lines_without_work
from bot.features.drafts.table import OPEN_DRAFTS
from bot.orchestrator.say.replies import render_reply
from bot.record.inbound import CommandSubmitted, FeatureInbound
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.policy import Agent
from bot.record.text import Span, Text
from bot.state.feature_tables.agents import (
    find_agent_by_name,
    find_agent_repositories,
    find_consenting_user,
)
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.joint_runs import has_active_joint_run
from bot.state.feature_tables.run_requests import RunRequest
from bot.system.tasks import wait_for
from bot.text.markdown.strip import strip_markdown
from bot.vocabulary import DraftId, IssueId, Permission, RepoId, TextId

TIMEOUT = 20.0
"""Seconds that a form waits for the decision."""
LONGEST_ANSWER = 4_000
_CHANGED = message(
    "This has changed since you loaded the page. Go back, reload, and read it again."
)
_NO_RIGHT = message(
    "Your role on GitHub does not allow this. A draft needs write rights in its repository, all else triage rights."
)
_OUTDATED = (MistakeKind.NO_SUCH_ITEM, MistakeKind.NO_SUCH_DRAFT, MistakeKind.DRAFT_EDITED_SINCE)
_NO_OPEN_LINES = message(
    "Nothing to propose from a checklist: this issue has no unticked line that lacks an issue. "
    "A proposal appears only if a language model finds other work."
)


@dataclass(frozen=True, slots=True)
class Notice:
    """What an action has to say on the page that had its form."""

    text: str


def target(viewer: Viewer, item: IssueId) -> str:
    """How forms and paths name ``item``."""
    return f"{viewer.audience.state.repositories[item.repo].snapshot.name}/{item.number}"


async def question(viewer: Viewer, item: IssueId) -> Data | None:
    """The open question of ``item``, for the macro ``answer``."""
    if (asked := find_open_question(item, viewer.audience.state)) is None:
        return None
    may = await viewer.may(Permission.TRIAGE, item.repo)
    return {
        "item": viewer.item(item),
        "target": target(viewer, item),
        "by": str(asked.by),
        "text": viewer.audience.words(asked.text) or "",
        "at": iso(asked.at),
        "not_planned": asked.not_planned,
        "version": asked.text if may else None,
        "longest": LONGEST_ANSWER,
    }


def homes_of(agent: Agent, parts: Parts) -> list[RepoId]:
    """The repositories in which the profile may work."""
    known = parts.state.repositories
    return sorted(
        one
        for one in find_agent_repositories(agent, parts.state)
        if known[one].installation is not None
    )


def sees_profile(viewer: Viewer, agent: Agent, parts: Parts) -> bool:
    """A profile's use and pauses tell of each repository in which it may work."""
    homes = homes_of(agent, parts)
    return bool(homes) and viewer.sees.issuperset(homes)


def owns_profile(viewer: Viewer, agent: Agent, parts: Parts) -> bool:
    """An operator, or the person for whom the agent acts."""
    owner = find_consenting_user(agent, parts.state)
    return bool(viewer.user and (viewer.operates or (owner and owner.id == viewer.user.id)))


async def decided(parts: Parts, inbound: FeatureInbound, *texts: Text) -> Sequence[Message]:
    """The messages of the decision. Raises Outage."""
    try:
        _, messages = await wait_for(parts.calls.decide(inbound, *texts), TIMEOUT)
    except TimeoutError:
        raise Outage("a form is not decided yet") from None
    return messages


async def _submit(viewer: Viewer, request: Request, inbound: FeatureInbound, *texts: Text) -> None:
    """Raises UserMistake if the decision refuses it."""
    answers = await decided(request.parts, inbound, *texts)
    refusals = tuple(answer for answer in answers if answer.failed)
    kinds = {refusal.kind for refusal in refusals if isinstance(refusal, MistakeNoted)}
    if MistakeKind.NOT_PERMITTED in kinds:
        raise Forbidden(_NO_RIGHT)
    if kinds.intersection(_OUTDATED):
        raise UserMistake(_CHANGED)
    if refusals:
        where = viewer.audience.state.repositories[inbound.item.repo].snapshot
        text = render_reply(refusals, replace(viewer.audience, where=where))
        raise UserMistake(strip_markdown(text))


async def _item(
    viewer: Viewer, request: Request, needed: Permission = Permission.TRIAGE
) -> IssueId:
    """The form's item. Who lacks the role adds nothing to the log."""
    names = request.form.get("item", "").split("/")
    if len(names) != 3:
        raise NotFound
    item = viewer.find(*names)
    if not (await viewer.role(item.repo)).is_at_least(needed):
        raise Forbidden(_NO_RIGHT)
    return item


async def _stop(viewer: Viewer, request: Request) -> None:
    assert viewer.user is not None
    item = await _item(viewer, request)
    await _submit(viewer, request, CommandSubmitted(item, viewer.user, ("stop",)))


async def _release(viewer: Viewer, request: Request) -> None:
    """Only ends the wait that the page showed. It never takes the issue from whoever has claimed it."""
    assert viewer.user is not None
    item = await _item(viewer, request)
    shown = TextId(request.form.get("version", ""))
    if shown != identify_wait_for_person(item, request.parts.state):
        raise UserMistake(_CHANGED)
    await _submit(viewer, request, CommandSubmitted(item, viewer.user, ("release",), shown))


async def _answer(viewer: Viewer, request: Request) -> None:
    assert viewer.user is not None
    item = await _item(viewer, request)
    version = request.form.get("version")
    words = request.form.get("text", "").replace("\r\n", "\n").strip()
    if not 0 < len(words) <= LONGEST_ANSWER:
        raise UserMistake(message("An answer needs 1 to 4,000 characters. Go back and change it."))
    asked = find_open_question(item, request.parts.state)
    if asked is None or asked.text != version:
        raise UserMistake(_CHANGED)
    text = request.parts.calls.text(words, item)
    await _submit(viewer, request, AnswerSubmitted(item, viewer.user, asked.text, text.id), text)


async def _judge(verb: str, viewer: Viewer, request: Request) -> str:
    """The draft's page is gone afterwards, so it leads to the first page."""
    assert viewer.user is not None
    item = await _item(viewer, request, APPROVAL_PERMISSION)
    name = DraftId(request.form.get("draft", ""))
    shown = TextId(request.form.get("version", ""))
    draft = OPEN_DRAFTS.of(viewer.audience.state).get(name)
    if draft is None or (draft.item, draft.body) != (item, shown):
        raise UserMistake(_CHANGED)
    if verb == "approve" and (choice := request.form.get("together")):
        # First, since a runner may take the issues as soon as they are filed.
        await _choose_together(item, viewer, request.parts, together=choice == "yes")
    await _submit(viewer, request, CommandSubmitted(item, viewer.user, (verb, name), shown))
    return "/"


async def _track(viewer: Viewer, request: Request) -> str:
    assert viewer.user is not None
    item = await _item(viewer, request)
    await _submit(viewer, request, CommandSubmitted(item, viewer.user, ("track",)))
    return f"/masters/{target(viewer, item)}"


async def _split(viewer: Viewer, request: Request) -> Notice | None:
    assert viewer.user is not None
    item = await _item(viewer, request)
    await _submit(viewer, request, CommandSubmitted(item, viewer.user, ("split",)))
    return None if list_lines_without_work(item, viewer.audience) else Notice(_NO_OPEN_LINES)


async def _split_file(viewer: Viewer, request: Request) -> str:
    """Lead to the file's master issue, whose page shows the proposal."""
    assert viewer.user is not None
    repo, path = find_file(viewer, request.form)
    if not (await viewer.role(repo)).is_at_least(REQUIRED_PERMISSION):
        raise Forbidden(REFUSALS[FileRefusalReason.NO_RIGHT])
    try:
        item = await split_file(request.parts.calls, viewer.user, viewer.role, repo, path)
    except FileRefused as refusal:
        raise UserMistake(REFUSALS[refusal.reason]) from None
    return f"/issues/{target(viewer, item)}"


async def _ask_for_changes(viewer: Viewer, request: Request) -> None:
    assert viewer.user is not None
    item = await _item(viewer, request)
    words = request.form.get("text", "").replace("\r\n", "\n").strip()
    if not 0 < len(words) <= LONGEST_ANSWER:
        raise UserMistake(message("A request needs 1 to 4,000 characters. Go back and change it."))
    text = request.parts.calls.text(words, item)
    remark = Span(text.id, 0, len(text.content))
    command = CommandSubmitted(item, viewer.user, ("repair",), remark=remark)
    await _submit(viewer, request, command, text)


async def _run(viewer: Viewer, request: Request) -> str | None:
    """Record that the operator wants an issue run, or the issues of a plan. It starts no process."""
    assert viewer.user is not None
    if not viewer.operates:
        raise Forbidden(message("Only the operator may start agents."))
    item = await _item(viewer, request)
    parts = request.parts
    if is_plan(item, viewer.audience.work):
        if choice := request.form.get("together"):
            await _choose_together(item, viewer, parts, together=choice == "yes")
        return await _run_plan(item, viewer, parts)
    wanted = RunRequest(viewer.user, despite_base=is_base_failing(item.repo, parts.state))
    approved = request.form.get("approved", "")
    page = f"/issues/{target(viewer, item)}"
    if await _request_run(item, wanted, parts, approved):
        return page
    if approved:
        raise UserMistake(_CHANGED)
    return f"{page}/approve"


async def _choose_together(plan: IssueId, viewer: Viewer, parts: Parts, *, together: bool) -> None:
    """Record a new choice, before any issue is requested. Raises Outage."""
    assert viewer.user is not None
    if together == has_active_joint_run(plan, parts.state):
        return
    if not await may_run(viewer, plan.repo):
        raise Forbidden(message("Only the operator may start agents."))
    operator = await act_as_operator(parts)
    try:
        await wait_for(
            set_run_together(parts.calls, operator, plan, viewer.user, together), TIMEOUT
        )
    except RunsWithOtherPlan:
        # The refusal names that plan, which the viewer may not see.
        raise UserMistake(
            message(
                "Some of its issues already run together with another plan. "
                "End that first, with ecos run PLAN --no-together."
            )
        ) from None
    except TimeoutError:
        raise Outage("a form is not decided yet") from None


async def _run_plan(plan: IssueId, viewer: Viewer, parts: Parts) -> str | None:
    """Approve no text: it leads to the first text that needs that."""
    assert viewer.user is not None
    waiting = list_issues_to_request(plan, viewer.audience.work)
    issues = [issue for issue in waiting if await may_run(viewer, issue.repo)]
    wanted = RunRequest(viewer.user)
    recorded = await asyncio.gather(*(_request_run(issue, wanted, parts) for issue in issues))
    unapproved = [issue for issue, is_done in zip(issues, recorded, strict=True) if not is_done]
    return f"/issues/{target(viewer, unapproved[0])}/approve" if unapproved else None


async def _request_run(item: IssueId, wanted: RunRequest, parts: Parts, approved: str = "") -> bool:
    """Return whether it was recorded: not if the text needs an approval. Raises Outage."""
    operator = await act_as_operator(parts)
    try:
        await wait_for(request_run(parts.calls, operator, item, wanted, approved), TIMEOUT)
    except TextNotApproved:
        return False
    except TimeoutError:
        raise Outage("a form is not decided yet") from None
    return True


async def _pause(viewer: Viewer, request: Request, *, paused: bool) -> None:
    """Who may write wherever a profile works can pause it. To resume spends money, which is for its owner."""
    parts = request.parts
    agent = find_agent_by_name(request.form.get("profile", ""), parts.state)
    if agent is None or not sees_profile(viewer, agent, parts):
        raise NotFound
    if not owns_profile(viewer, agent, parts) and not (
        paused and await _writes(viewer, agent, parts)
    ):
        raise Forbidden(
            message(
                "To pause a profile, you need write rights in all its repositories. "
                "Only its user or an operator resumes it."
            )
        )
    await decided(parts, LimitsCalled(agent.name, (), (), paused, by_agent=False))


async def _writes(viewer: Viewer, agent: Agent, parts: Parts) -> bool:
    for repo in homes_of(agent, parts):
        if not (await viewer.role(repo)).is_at_least(Permission.WRITE):
            return False
    return True


ACTIONS: dict[str, Callable[[Viewer, Request], Awaitable[str | Notice | None]]] = {
    "/actions/track": _track,
    "/actions/split": _split,
    "/actions/split-file": _split_file,
    "/actions/run": _run,
    "/actions/changes": _ask_for_changes,
    "/actions/stop": _stop,
    "/actions/release": _release,
    "/actions/answer": _answer,
    "/actions/approve": partial(_judge, "approve"),
    "/actions/reject": partial(_judge, "reject"),
    "/actions/pause": partial(_pause, paused=True),
    "/actions/resume": partial(_pause, paused=False),
}
"""Each returns the page to show next; a notice or ``None``: the one that had the form."""
CONFIRMATIONS = {
    "/actions/run": message("A runner takes the work once it is ready and its text is approved."),
    "/actions/changes": message("Your request is saved. The agent gets it with its next attempt."),
    "/actions/answer": message("Your answer is saved. ecos posts it on the issue."),
    "/actions/approve": message("The draft is approved. ecos now applies it on GitHub."),
    "/actions/reject": message("The draft is rejected."),
    "/actions/release": message("The issue no longer waits for you."),
}
"""For the actions after which their row is gone."""
