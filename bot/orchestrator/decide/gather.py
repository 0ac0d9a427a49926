"""Gathers everything that a decision needs from outside the log. Each input is fetched once and frozen.

It reads the state only to know what to ask. The decision may read only the slice that ``GatheredInputs.wanted``
names.
"""

from collections.abc import Callable

from msgspec import Struct, field

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, InstallationId, Instant, IssueRef, RepoId, UserId
from bot.commands.command import Doctor
from bot.github import reader
from bot.github.app_permissions import build_installation_grant_call, read_missing_grants
from bot.github.native_relations import has_native_relation
from bot.github.objects import to_actor
from bot.github.port import Call, NoToken, Outcome
from bot.orchestrator.decide import late_lookups, relation_recheck, repository_recheck
from bot.orchestrator.decide.github_lookups import MAX_TARGETS, GitHubLookups, LookupInputs
from bot.orchestrator.decide.writer_rights import PermissionCache
from bot.orchestrator.inputs.decision_needs import DECISION_NEEDS, GatherRequest, GatherSources
from bot.orchestrator.inputs.decision_needs import ask_github as _ask
from bot.orchestrator.inputs.incoming_text import get_repository_and_installation, is_from_removed_source, is_imported
from bot.orchestrator.inputs.pull_clues import read_pull_clues
from bot.orchestrator.inputs.situation import ParsedText, ParsedTexts, build_text_request, find_text_update
from bot.orchestrator.inputs.text_parsing import parse_texts
from bot.record.detail import Details, FeatureDetail
from bot.record.inbound import Inbound, InstallationChange, InstallationChanged
from bot.record.observed import (
    AppIdentitySeen,
    DecisionObservations,
    ItemLookupResult,
    MissingAppPermissions,
    PermissionSeen,
    RelationPresenceSeen,
)
from bot.record.text import Text
from bot.state.imports import is_scan_installation, is_token_installation
from bot.state.model import State


class GatheredInputs(Record):
    """The inputs that were gathered for one decision."""

    state: State
    """The state that was read while gathering."""
    app: AppIdentitySeen
    looked: ParsedTexts
    """The texts that were read from the side table and parsed."""
    permissions: tuple[PermissionSeen, ...] = ()
    items: tuple[ItemLookupResult, ...] = ()
    wanted: frozenset[str] = frozenset()
    """The keys of the state that the decision may read."""
    overtaken: CommentId | None = None
    texts: tuple[Text, ...] = ()
    """The new texts that the facts will refer to."""
    details: Details = field(default_factory=Details)

    def to_observed(self, at: Instant) -> DecisionObservations:
        """Return everything that came from outside the log, in the form in which a decision made at the time
        ``at`` stores it.
        """
        return DecisionObservations(
            at=at,
            app=self.app,
            permissions=self.permissions,
            items=self.items,
            overtaken=self.overtaken,
            details=self.details,
        )


class GatherDependencies(Struct):
    """What gathering may use: the current state, random salts, the clock, and ecos's own account."""

    state: Callable[[], State]
    salt: Callable[[], bytes]
    host: str
    app: AppIdentitySeen | None = None
    """Ecos's own account, once GitHub has returned it."""
    rights: dict[RepoId, PermissionCache] = field(default_factory=dict)
    """A cache of permissions for the repositories that are being imported. The import manages it."""
    fetches: bool = True
    """Whether the items that an imported text names are fetched."""
    webhooks: bool = True
    """Whether ecos receives webhooks. Without them, the App needs no events."""
    began: Callable[[], Instant] = lambda: Instant(0)
    """Returns when this leader started."""
    now: Callable[[], Instant] = lambda: Instant(0)
    """Returns the current time."""
    pages: str = "https://github.com"
    """The base URL of GitHub's web pages."""
    is_sandbox: bool = False


async def gather_inputs(
    cause: str, inbound: Inbound, dependencies: GatherDependencies, asking: GatherSources, targets: int = MAX_TARGETS
) -> GatheredInputs:
    """Fetch what a decision on ``inbound`` needs, including at most ``targets`` of the items that it names.

    Raises Outage when GitHub cannot answer now.
    """
    app = dependencies.app or await _fetch_app_identity(asking, inbound, dependencies)
    state = dependencies.state()
    text_request = build_text_request(inbound, state, app)
    parsed_texts = await asking.read_texts(text_request) if text_request.texts else parse_texts(text_request, {})
    inputs = LookupInputs(parsed_texts.contents, dependencies.salt, targets, dependencies.fetches)
    lookups = GitHubLookups(inbound, state, app, inputs)
    if is_from_removed_source(inbound, state):
        await repository_recheck.raise_if_repository_returned(asking, inbound, state)
        return GatheredInputs(state, app, parsed_texts, wanted=frozenset(lookups.read_keys))
    read_texts = [*filter(None, (find_text_update(incoming, parsed_texts) for incoming in text_request.spoken))]
    for read_text in read_texts:
        lookups.add_text_lookups(read_text)
    for clues in read_pull_clues(inbound, state, parsed_texts.contents, parsed_texts.pull_parser):
        lookups.add_pull_lookups(clues)
    repository, installation = get_repository_and_installation(inbound, state)
    if lookups.may_need_calls():
        rights = dependencies.rights.get(repository.id) if repository and is_imported(inbound) else None
        await _run_lookups(asking, lookups, installation, rights or PermissionCache())
    gathered_details = await _recheck_contradictions(asking, inbound, state)
    has_doctor_command = any(_has_doctor_command(read_text.parsed) for read_text in read_texts)
    if has_doctor_command and (lacks := await _fetch_missing_grants(asking, installation)) is not None:
        gathered_details.append(lacks if dependencies.webhooks else MissingAppPermissions(lacks.permissions))
    commands = tuple(lookups.commands)
    awaited = tuple(lookups.list_dependencies())
    request = GatherRequest(
        cause=cause,
        inbound=inbound,
        commands=commands,
        state=state,
        own=installation,
        salt=dependencies.salt,
        app=app,
        awaited=awaited,
        wanted=lookups.read_keys,
        began=dependencies.began(),
        now=max(dependencies.now(), state.recorded_at),
        pages=dependencies.pages,
    )
    gathered_details += await late_lookups.look_up_late_commands(read_texts, lookups.permissions, request, asking)
    for need in DECISION_NEEDS.rows:
        if need.ask is not None:
            details, texts = await need.ask(request, asking)
            gathered_details += details
            lookups.texts += texts
    return GatheredInputs(
        state=state,
        app=app,
        looked=parsed_texts,
        permissions=tuple(lookups.permissions),
        items=tuple(lookups.items.values()),
        wanted=frozenset(lookups.read_keys),
        overtaken=lookups.overtaken,
        texts=tuple(lookups.texts),
        details=Details(*gathered_details),
    )


async def _recheck_contradictions(asking: GatherSources, inbound: Inbound, state: State) -> list[FeatureDetail]:
    """Ask GitHub for the current visibility or relation, if ``inbound`` contradicts the state about one."""
    details: list[FeatureDetail] = []
    if (visibility_seen := await repository_recheck.recheck_visibility(asking, inbound, state)) is not None:
        details.append(visibility_seen)
    if (relation_query := relation_recheck.build_relation_query(inbound, state)) is not None:
        details.append(await _fetch_relation(asking, *relation_query))
    return details


async def _fetch_app_identity(
    asking: GatherSources, inbound: Inbound, dependencies: GatherDependencies
) -> AppIdentitySeen:
    """Fetch ecos's own account, once per process."""
    (answer,) = await _ask(asking, (reader.build_app_call(),))
    app = reader.read_app(answer)
    slug = app.slug
    state = dependencies.state()
    installation = _choose_installation(inbound, state)
    last_known = state.app or AppIdentitySeen(slug, UserId(0), dependencies.host, dependencies.is_sandbox)
    if installation is None:
        return last_known
    (answer,) = await _ask(asking, (reader.build_bot_user_call(installation, slug),))
    if isinstance(answer, NoToken) and isinstance(inbound, InstallationChanged) and inbound.suspended:
        return last_known  # Installations that are lost together must not wait for each other's token.
    user = reader.read_user(answer)
    if user is None:
        raise Outage(f"GitHub shows no account {slug}[bot]")
    owner = to_actor(app.owner) if app.owner else last_known.owner
    identity = AppIdentitySeen(slug, user.id, dependencies.host, dependencies.is_sandbox, owner)
    if app.owner or not identity.as_user:  # A token's account is known only once GitHub has answered.
        dependencies.app = identity
    return identity


def _choose_installation(inbound: Inbound, state: State) -> InstallationId | None:
    """Return the installation whose token to ask GitHub with.

    That is the event's own installation, unless it is suspended or the event ends it. Otherwise it is another
    one.
    """
    event_installation = get_repository_and_installation(inbound, state)[1]
    is_ending = isinstance(inbound, InstallationChanged) and (
        inbound.suspended or inbound.change is InstallationChange.DELETED
    )
    if event_installation is not None and not (
        is_ending or state.is_suspended(event_installation) or event_installation in state.deleted_installations
    ):
        return event_installation
    others = (
        installation
        for installation in state.installations
        if installation != event_installation and not is_scan_installation(installation)
    )
    return min((installation for installation in others if not state.is_suspended(installation)), default=None)


async def _fetch_relation(asking: GatherSources, call: Call, target: IssueRef) -> RelationPresenceSeen:
    """Ask GitHub whether a relation exists, after contradictory webhooks."""

    async def send(page_call: Call) -> Outcome:
        (outcome,) = await _ask(asking, (page_call,))
        return outcome

    return RelationPresenceSeen(await has_native_relation(send, call, target))


def _has_doctor_command(parsed: ParsedText) -> bool:
    """Return whether a text contains ``/ecos doctor``."""
    return any(isinstance(placed.command, Doctor) for placed in parsed.placed)


async def _fetch_missing_grants(
    asking: GatherSources, installation: InstallationId | None
) -> MissingAppPermissions | None:
    """Fetch the permissions and events that ecos needs and does not have in ``installation``; ``None`` if it
    cannot know.
    """
    if installation is None:
        return None
    if is_token_installation(installation):  # GitHub does not say what a token may do
        return MissingAppPermissions()
    (outcome,) = await _ask(asking, (build_installation_grant_call(installation),))
    try:
        return read_missing_grants(outcome)
    except reader.NotOffered:
        return None


async def _run_lookups(
    asking: GatherSources, lookups: GitHubLookups, installation: InstallationId | None, cached_rights: PermissionCache
) -> None:
    """Send the calls that ``lookups`` needs, and give it the outcomes.

    The comment, the uncached permissions and the repositories are fetched first, then whatever depends on
    them.
    """
    permission_calls = lookups.build_permission_calls(cached_rights)
    repository_calls = lookups.build_repository_calls()
    comment_calls = lookups.build_comment_calls()
    outcomes = await _ask(
        asking, (*comment_calls, *permission_calls.values(), *repository_calls.values()), installation
    )
    for outcome in outcomes[: len(comment_calls)]:
        lookups.record_comment(outcome)
    outcomes = outcomes[len(comment_calls) :]
    for actor, outcome in zip(permission_calls, outcomes, strict=False):
        cached_rights.known[actor.id] = lookups.record_permission(actor, outcome)
    for name, outcome in zip(repository_calls, outcomes[len(permission_calls) :], strict=True):
        lookups.record_repository(name, outcome)
    repository_calls = lookups.build_upstream_repository_calls()
    for name, outcome in zip(
        repository_calls, await _ask(asking, tuple(repository_calls.values()), installation), strict=True
    ):
        lookups.record_upstream_repository(name, outcome)
    other_permission_calls = lookups.build_other_permission_calls()
    outcomes = await _ask(asking, tuple(other_permission_calls.values()), installation)
    for place, outcome in zip(other_permission_calls, outcomes, strict=True):
        lookups.record_permission_in(place, outcome)
    item_calls = lookups.build_item_calls()
    outcomes = await _ask(asking, tuple(item_calls.values()), installation)
    for ref, outcome in zip(item_calls, outcomes, strict=True):
        lookups.record_item(ref, outcome)
