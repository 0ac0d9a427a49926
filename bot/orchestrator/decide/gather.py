"""Gathers everything that a decision needs from outside the log. Each input is fetched once and frozen.

It reads the state only to know what to ask. The decision may read only the slice that ``wanted`` names.
"""

from collections.abc import Callable

from bot.commands.command import Doctor
from bot.errors import Outage
from bot.frozen import dataclass, field
from bot.github import reader
from bot.github.grant import grant_call, read_lacks
from bot.github.port import Call, Outcome
from bot.github.standing import stands
from bot.orchestrator.decide import late_lookups, relation_recheck, repository_recheck
from bot.orchestrator.decide.github_lookups import TARGET_LIMIT, LookupInputs, Questions
from bot.orchestrator.decide.writer_rights import Rights
from bot.orchestrator.inputs.incoming_text import has_left, is_imported, place_of
from bot.orchestrator.inputs.needs import NEEDS, Asked, Asking
from bot.orchestrator.inputs.needs import ask as _ask
from bot.orchestrator.inputs.pull_clues import read_clues
from bot.orchestrator.inputs.situation import ParsedText, ParsedTexts, hear, look_at
from bot.record.detail import Detail, Details
from bot.record.inbound import Inbound, InstallationChange, InstallationChanged
from bot.record.observed import AppSeen, ItemSeen, Lacks, Observed, PermissionSeen, RelationSeen
from bot.record.text import Text
from bot.state.imports import is_scan_installation, is_token_installation
from bot.state.model import State
from bot.vocabulary import (
    CommentId,
    InstallationId,
    Instant,
    IssueRef,
    RepoId,
    UserId,
)


@dataclass(frozen=True, slots=True)
class Gathered:
    """The gathered inputs. ``state``: the state that was read. ``texts``: new texts that the facts will refer to."""

    state: State
    app: AppSeen
    looked: ParsedTexts
    permissions: tuple[PermissionSeen, ...] = ()
    items: tuple[ItemSeen, ...] = ()
    wanted: frozenset[str] = frozenset()
    overtaken: CommentId | None = None
    texts: tuple[Text, ...] = ()
    details: Details = field(default_factory=Details)

    def observed(self, at: Instant) -> Observed:
        """Everything that came from outside the log, as a decision made ``at`` this time stores it."""
        return Observed(
            at=at,
            app=self.app,
            permissions=self.permissions,
            items=self.items,
            overtaken=self.overtaken,
            details=self.details,
        )


@dataclass(slots=True)
class GatherDependencies:
    """What gathering may use: the current state, random salts, and ecos's own account once GitHub returned it.

    ``rights``: a cache for the repositories that are being imported, managed by the import. If ``fetches`` is false,
    items that an imported text names are not fetched. Without ``webhooks``, the App needs no events. ``began`` and
    ``now``: as in ``Asked``.
    """

    state: Callable[[], State]
    salt: Callable[[], bytes]
    host: str
    app: AppSeen | None = None
    rights: dict[RepoId, Rights] = field(default_factory=dict)
    fetches: bool = True
    webhooks: bool = True
    began: Callable[[], Instant] = lambda: Instant(0)
    now: Callable[[], Instant] = lambda: Instant(0)


async def gather(
    cause: str,
    inbound: Inbound,
    around: GatherDependencies,
    asking: Asking,
    targets: int = TARGET_LIMIT,
) -> Gathered:
    """Ask for what a decision on ``inbound`` needs, and for at most ``targets`` of the items that it names.

    Raises Outage when GitHub cannot answer now.
    """
    app = around.app or await _identify(asking, inbound, around)
    state = around.state()
    look = look_at(inbound, state, app)
    looked = await asking.look(look) if look.texts else ParsedTexts({}, {}, look)
    inputs = LookupInputs(looked.contents, around.salt, targets, around.fetches)
    questions = Questions(inbound, state, app, inputs)
    if has_left(inbound, state):
        await repository_recheck.await_return(asking, inbound, state)
        return Gathered(state, app, looked, wanted=frozenset(questions.wanted))
    heard_texts = [*filter(None, (hear(incoming, looked) for incoming in look.spoken))]
    for heard in heard_texts:
        questions.ask_about(heard)
    for clues in read_clues(inbound, state, looked.contents, look.grammar):
        questions.ask_about_pull(clues)
    where, own = place_of(inbound, state)
    if questions.is_open():
        rights = around.rights.get(where.id) if where and is_imported(inbound) else None
        await _answer(asking, questions, own, rights or Rights())
    found = await _recheck_doubts(asking, inbound, state)
    examined = any(_examined(heard.reading) for heard in heard_texts)
    if examined and (lacks := await _lacks(asking, own)) is not None:
        found.append(lacks if around.webhooks else Lacks(lacks.permissions))
    commands = tuple(questions.commands)
    awaited = tuple(questions.awaited())
    times = around.began(), max(around.now(), state.recorded_at)
    asked = Asked(
        cause, inbound, commands, state, own, around.salt, app, awaited, questions.wanted, *times
    )
    found += await late_lookups.look_up(heard_texts, questions.permissions, asked, asking)
    for need in NEEDS.rows:
        if need.ask is not None:
            details, texts = await need.ask(asked, asking)
            found += details
            questions.texts += texts
    return Gathered(
        state=state,
        app=app,
        looked=looked,
        permissions=tuple(questions.permissions),
        items=tuple(questions.items.values()),
        wanted=frozenset(questions.wanted),
        overtaken=questions.overtaken,
        texts=tuple(questions.texts),
        details=Details(*found),
    )


async def _recheck_doubts(asking: Asking, inbound: Inbound, state: State) -> list[Detail]:
    """Ask GitHub again for a visibility or a relation that ``inbound`` puts in doubt."""
    found: list[Detail] = []
    if (seen := await repository_recheck.visibility(asking, inbound, state)) is not None:
        found.append(seen)
    if (doubt := relation_recheck.question(inbound, state)) is not None:
        found.append(await _related(asking, *doubt))
    return found


async def _identify(asking: Asking, inbound: Inbound, around: GatherDependencies) -> AppSeen:
    """Fetch ecos's own account, once per process."""
    (answer,) = await _ask(asking, (reader.app_call(),))
    slug = reader.read_app(answer).slug
    state = around.state()
    installation = _speaks(inbound, state)
    if installation is None:
        return state.app or AppSeen(slug, UserId(0), around.host)
    (answer,) = await _ask(asking, (reader.bot_user_call(installation, slug),))
    user = reader.read_user(answer)
    if user is None:
        raise Outage(f"GitHub shows no account {slug}[bot]")
    around.app = AppSeen(slug, user.id, around.host)
    return around.app


def _speaks(inbound: Inbound, state: State) -> InstallationId | None:
    """The installation to ask with: the event's own, unless it is suspended or the event ends it; else another."""
    own = place_of(inbound, state)[1]
    changed = isinstance(inbound, InstallationChanged) and (
        inbound.suspended or inbound.change is InstallationChange.DELETED
    )
    if own is not None and not (changed or state.is_suspended(own) or own in state.uninstalled):
        return own
    others = (one for one in state.installations if one != own and not is_scan_installation(one))
    return min((one for one in others if not state.is_suspended(one)), default=None)


async def _related(asking: Asking, call: Call, target: IssueRef) -> RelationSeen:
    """Ask GitHub whether a relation exists, after contradictory webhooks."""

    async def send(one: Call) -> Outcome:
        (outcome,) = await _ask(asking, (one,))
        return outcome

    return RelationSeen(await stands(send, call, target))


def _examined(reading: ParsedText) -> bool:
    """Whether a text contains ``/ecos doctor``."""
    return any(isinstance(one.command, Doctor) for one in reading.placed)


async def _lacks(asking: Asking, installation: InstallationId | None) -> Lacks | None:
    """The permissions and events that ecos needs and does not have in ``installation``; ``None`` if it cannot know."""
    if installation is None:
        return None
    if is_token_installation(installation):  # GitHub does not say what a token may do
        return Lacks()
    (outcome,) = await _ask(asking, (grant_call(installation),))
    try:
        return read_lacks(outcome)
    except reader.NotOffered:
        return None


async def _answer(
    asking: Asking, questions: Questions, own: InstallationId | None, remembered: Rights
) -> None:
    """Fetch the comment, the uncached rights and the repositories, then whatever depends on them."""
    rights = questions.rights(remembered)
    names = questions.unknown_repositories()
    unclear = questions.unclear_comment()
    outcomes = await _ask(asking, (*unclear, *rights.values(), *names.values()), own)
    for outcome in outcomes[: len(unclear)]:
        questions.learn_comment(outcome)
    outcomes = outcomes[len(unclear) :]
    for actor, outcome in zip(rights, outcomes, strict=False):
        remembered.known[actor.id] = questions.learn_right(actor, outcome)
    for name, outcome in zip(names, outcomes[len(rights) :], strict=True):
        questions.learn_repository(name, outcome)
    names = questions.upstream_repositories()
    for name, outcome in zip(names, await _ask(asking, tuple(names.values()), own), strict=True):
        questions.learn_upstream_repository(name, outcome)
    away = questions.rights_elsewhere()
    outcomes = await _ask(asking, tuple(away.values()), own)
    for place, outcome in zip(away, outcomes, strict=True):
        questions.learn_right_in(place, outcome)
    unknown = questions.unknown_items()
    outcomes = await _ask(asking, tuple(unknown.values()), own)
    for ref, outcome in zip(unknown, outcomes, strict=True):
        questions.learn_item(ref, outcome)
