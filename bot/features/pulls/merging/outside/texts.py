"""Words the dependents outside a merge for every view. A hidden one is neither named nor counted. Pure."""

from collections.abc import Iterable, Iterator, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.features.pulls.merging.request.dependencies import list_issues_of_pull
from bot.features.pulls.merging.testing.tested_texts import describe_failures
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merges import OutsideDependent, RequestedPull
from bot.state.feature_tables.shared_runs import list_pull_members
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES, list_unread_repositories, list_uses
from bot.state.views import get_issue_ref
from bot.state.visibility import may_readers_know
from bot.text.advice import get_advice, get_fact
from bot.text.templates import Markdown, MessageTemplates
from bot.work.outside_dependents import list_open_work

TEXTS = MessageTemplates(__file__)
MAX_NAMED_UNREAD_REPOS = 5


class MissingIssues(Record):
    """The repositories for which ``ecos split`` can add an issue to ``plan``."""

    plan: IssueId
    repos: tuple[RepoId, ...]


def describe_outside_dependents(
    requested: RequestedPull, unread: Sequence[RepoId], audience: Audience, language: Language
) -> Markdown:
    """Say what the merge of ``requested`` may do to its outside dependents, in the words after its name.

    The manifests of the ``unread`` repositories might name further ones.
    """
    known_dependents = (
        _describe_dependents(requested, audience, language)
        if has_dependents_to_name(requested, audience)
        else Markdown("")
    )
    if not unread:
        return known_dependents
    with_unread = TEXTS[language].unread_manifests(
        known_dependents=get_fact(known_dependents),
        names=[*map(audience.render_repo_name, unread[:MAX_NAMED_UNREAD_REPOS])],
        more=len(unread[MAX_NAMED_UNREAD_REPOS:]),
    )
    return with_unread + get_advice(known_dependents)


def has_dependents_to_name(requested: RequestedPull, audience: Audience) -> bool:
    has_follower = any(dependent.follows_branch for dependent in _list_visible_dependents(requested, audience))
    return has_follower or bool(_list_pinning_dependents(requested, audience))


def explain_dependent_stop(
    dependents: Sequence[OutsideDependent], pull: IssueId, audience: Audience, language: Language
) -> Markdown | None:
    """Say that the tests of ``dependents`` have stopped the merge of ``pull``, unless all of them are hidden."""
    named = [dependent for dependent in dependents if audience.can_name_repo(dependent.repo)]
    if not named:
        return None
    return TEXTS[language].stopped(
        findings=Markdown(" ").join(_describe_problems(named, audience, language)),
        pull=str(get_issue_ref(audience.state, pull)),
        how_to_add=_say_how_to_add([dependent for dependent in named if dependent.failed_at], pull, audience, language),
    )


def find_missing_issues(
    dependents: Iterable[OutsideDependent], pull: IssueId, audience: Audience
) -> MissingIssues | None:
    """Return those ``dependents`` that have no open work in the plan of ``pull``, and that its readers may know of."""
    if (plan := _find_plan(pull, audience)) is None:
        return None
    at_work = _list_repos_at_work(plan, audience)
    visible = (
        dependent.repo
        for dependent in dependents
        if audience.can_name_repo(dependent.repo) and dependent.repo not in at_work
    )
    repos = tuple(repo for repo in visible if may_readers_know(audience.state, repo, plan.repo))
    return MissingIssues(plan, repos) if repos else None


def map_unread_repos(pulls: Sequence[IssueId], audience: Audience) -> dict[IssueId, list[RepoId]]:
    """Map each of ``pulls`` that may have unknown dependents to the repositories whose manifests would tell."""
    state = audience.state
    summaries = MANIFEST_SUMMARIES.of(state)
    if not summaries:  # This installation reads no manifests, so no list promises to name dependents.
        return {}
    unread = [*filter(audience.can_name_repo, list_unread_repositories(state))]
    inside = {pull.repo for pull in pulls}
    outside = [repo for repo in unread if repo not in inside]
    uses = list_uses(state) if outside else []
    libraries = {use.library for use in uses if audience.can_name_repo(use.user)}
    libraries.update(repo for repo, summary in summaries.items() if summary.packages)
    of_libraries = {pull: outside for pull in pulls if outside and pull.repo in libraries}
    return of_libraries | {pull: [pull.repo] for pull in pulls if pull.repo in unread}


def _list_visible_dependents(requested: RequestedPull, audience: Audience) -> list[OutsideDependent]:
    return [dependent for dependent in requested.outside_users if audience.can_name_repo(dependent.repo)]


def _list_pinning_dependents(requested: RequestedPull, audience: Audience) -> list[OutsideDependent]:
    """List the dependents that keep the old version, and have no open work in the plan of ``requested``."""
    pinning = [dependent for dependent in _list_visible_dependents(requested, audience) if not dependent.follows_branch]
    plan = _find_plan(requested.pull, audience) if pinning else None
    at_work = _list_repos_at_work(plan, audience) if plan else set()
    return [dependent for dependent in pinning if dependent.repo not in at_work]


def _describe_dependents(requested: RequestedPull, audience: Audience, language: Language) -> Markdown:
    visible = _list_visible_dependents(requested, audience)
    pinning = _list_pinning_dependents(requested, audience)
    followers = [dependent for dependent in visible if dependent.follows_branch]
    unproven = [dependent for dependent in followers if not dependent.failed_at]
    tested = [dependent for dependent in unproven if dependent.tester and not requested.despite_checks]
    return TEXTS[language].outside_dependents(
        findings=Markdown(" ").join(_describe_problems(followers, audience, language)),
        tested=_list_names(tested, audience),
        unchecked=_list_names((dependent for dependent in unproven if dependent not in tested), audience),
        pinning=_list_names(pinning, audience),
        despite_checks=requested.despite_checks,
        how_to_add=_say_how_to_add(visible, requested.pull, audience, language),
    )


def _describe_problems(
    dependents: Iterable[OutsideDependent], audience: Audience, language: Language
) -> Iterator[Markdown]:
    say = TEXTS[language]
    for dependent in dependents:
        name = audience.render_repo_name(dependent.repo)
        if dependent.failed_at:
            yield say.failure(name=name, failures=describe_failures(dependent.failures, audience, language))
        elif gap := dependent.gap:
            may_read = audience.may_read_code(dependent.repo)
            commands = [(may_read and audience.words(command.words)) or "…" for command in gap.commands]
            yield say.gap(name=name, outcome=gap.outcome.value if gap.outcome else "", commands=commands)


def _say_how_to_add(
    dependents: Iterable[OutsideDependent], pull: IssueId, audience: Audience, language: Language
) -> Markdown:
    if (missing := find_missing_issues(dependents, pull, audience)) is None:
        return Markdown("")
    state = audience.state
    return TEXTS[language].how_to_add(
        plan=str(get_issue_ref(state, missing.plan)),
        repositories=",".join(sorted(str(state.repositories[repo].snapshot.name) for repo in missing.repos)),
        is_comment=audience.where is not None,
    )


def _list_names(dependents: Iterable[OutsideDependent], audience: Audience) -> list[Markdown]:
    return sorted(audience.render_repo_name(dependent.repo) for dependent in dependents)


def _find_plan(pull: IssueId, audience: Audience) -> IssueId | None:
    """Find the plan whose shared run has ``pull``, or else the nearest open one above its issues."""
    own_items = (*sorted(list_issues_of_pull(pull, audience.state)), pull)
    plans = [member.plan for member in list_pull_members(pull, audience.state).values()]
    for item in filter(audience.can_see_item, own_items):
        plans += (above for above in audience.work.find_ancestors(item) if above not in own_items)
    return next((plan for plan in plans if audience.can_see_item(plan) and audience.is_open(plan)), None)


def _list_repos_at_work(plan: IssueId, audience: Audience) -> set[RepoId]:
    return {item.repo for item in list_open_work(plan, audience.work)}
