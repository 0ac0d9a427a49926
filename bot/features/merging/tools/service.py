"""What a person sees before a merge, and their request. Terminal and dashboard share it. It raises Outage."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.errors import UserMistake
from bot.features.merging.arguments import OFF, ListMerge, MergeList, RequestMerge, Row, Shown
from bot.features.merging.facts import MergeCalled
from bot.features.merging.listing import Listing, fetch_listing, may_merge
from bot.features.merging.rules import list_cancellations
from bot.features.merging.texts import TEXTS
from bot.features.merging.write import is_under_way
from bot.github.pulls import Send
from bot.orchestrator.inputs.command_answer import KEY_HOLDER
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import Actor
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, PinnedPull, Stage
from bot.state.feature_tables.runs import Blame, blame_failure, failed_runs, needs_person_to_rerun
from bot.state.feature_tables.standing_back import stands_back
from bot.state.views import ref_of
from bot.text.templates import Markdown
from bot.vocabulary import IssueId, IssueRef, Language

STANDS_BACK = "This installation stands back for another one. Merge there, or run `ecos takeover`."
CHANGED = "A pull request has changed since it was listed. Look at it, and ask again."
NO_RIGHT = "To merge, you need write rights in the repository of each pull request."


async def list_for_terminal(caller: Caller, asked: ListMerge) -> MergeList:
    item, audience = caller.item(asked.item), _make_audience(caller)
    if asked.only_request:
        return describe_merge(item, Listing({}, ()), audience)
    listing = await fetch_listing(item, audience, caller.ports.github.send)
    return describe_merge(item, listing, audience)


async def request_for_terminal(calls: Calls, caller: Caller, asked: RequestMerge) -> bool:
    """Return whether anything was requested or cancelled. Raises UserMistake."""
    item = caller.item(asked.item)
    if asked.cancel:
        return await cancel_merge(calls, item)
    audience = _make_audience(caller)
    await request_merge(calls, KEY_HOLDER, item, audience, asked)
    return True


def describe_merge(
    item: IssueId, listing: Listing, audience: Audience, language: Language = Language.ENGLISH
) -> MergeList:
    """Describe ``listing``, and the last request for ``item``."""
    state, say = audience.state, TEXTS[language]
    request = MERGE_REQUESTS.of(state).get(item)
    requested = [
        _make_row(pinned, audience, pinned.stage.value, _explain_stage(pinned, audience, language))
        for pinned in (request.pulls if request else ())
        if audience.readable(pinned.pull)
    ]
    left_out = [
        _make_row(PinnedPull(row.pull, "", ""), audience, note=say.omission(why=row.why.value))
        for row in listing.left_out
    ]
    return MergeList(
        item=str(ref_of(state, item)),
        is_on=state.policy.merge,
        is_laptop=bool(state.app and state.app.as_user),
        pulls=tuple(_make_row(pinned, audience) for pinned in listing.pin()),
        left_out=tuple(left_out),
        request=tuple(requested),
        is_running=bool(request and request.waiting) or is_under_way(item, state),
    )


async def request_merge(
    calls: Calls,
    by: Actor,
    item: IssueId,
    audience: Audience,
    asked: RequestMerge,
) -> None:
    """Record the request for exactly the pull requests that were shown. Raises UserMistake."""
    state, asked_at = calls.replica.state, calls.ports.now()
    send: Send = calls.ports.github.send
    if not state.policy.merge:
        raise UserMistake(OFF)
    if stands_back(state):
        raise UserMistake(STANDS_BACK)
    listing = await fetch_listing(item, audience, send)
    pulls = tuple(
        pinned
        for pinned in listing.pin()
        if Shown(str(ref_of(state, pinned.pull)), pinned.head, pinned.base) in asked.pulls
    )
    if not pulls or len(pulls) != len(asked.pulls):
        raise UserMistake(CHANGED)
    if not await may_merge(by, [pinned.pull for pinned in pulls], state, send):
        raise UserMistake(NO_RIGHT)
    request = MergeRequest(by, asked_at, pulls, asked.despite_checks)
    await calls.decide(MergeCalled(item, request))


async def cancel_merge(calls: Calls, item: IssueId) -> bool:
    """Return whether anything of ``item`` was waiting to merge."""
    if not list_cancellations(item, calls.replica.state):
        return False
    await calls.decide(MergeCalled(item, None))
    return True


def _make_audience(caller: Caller) -> Audience:
    ports = caller.ports
    return Audience(caller.state, ports.history.text, ports.pages, None, ports.now())


def _make_row(pinned: PinnedPull, audience: Audience, stage: str = "", note: str = "") -> Row:
    repository = audience.state.repositories[pinned.pull.repo].snapshot.name
    ref = IssueRef(repository, pinned.pull.number)
    title = audience.title_words(pinned.pull) or ""
    url = f"{audience.pages}/{ref.repo}/pull/{ref.number}"
    return Row(str(ref), title, url, pinned.head, pinned.base, stage, str(note))


def _explain_stage(pinned: PinnedPull, audience: Audience, language: Language) -> str:
    say, state = TEXTS[language], audience.state
    for run in failed_runs(pinned.pull, state) if pinned.stage is Stage.WAITING else ():
        if blame_failure(run) is Blame.DEPENDENCY_MERGED and needs_person_to_rerun(run):
            repository = state.repositories[pinned.pull.repo].snapshot.name
            address = Markdown(f"{audience.pages}/{repository}/{run.page}")
            return str(say.press_rerun(address=address))
    return str(say.stage(stage=pinned.stage.value))
