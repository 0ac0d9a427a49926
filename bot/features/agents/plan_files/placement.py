"""Chooses the repositories of a typed plan, and among them the one for its master issue. Pure."""

from collections.abc import Collection, Sequence

from bot.basics.record import Record, replace
from bot.basics.vocabulary import RepoId, Visibility
from bot.features.agents.batches.surveying import may_survey
from bot.features.agents.plan_files.arguments import TypedPlan
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.agents.split.choice.rule import (
    ChoiceFacts,
    ChoiceRefused,
    ChoiceScope,
    NoMatch,
    NothingFound,
    RepositoryChoice,
    TooManyMatches,
    UnknownLanguage,
    UnknownName,
    choose_repositories,
    read_selectors,
)
from bot.features.agents.split.choice.selectors import reveals_code
from bot.features.agents.split_drafts.earlier_work.mentions import list_repositories_meant_by_items
from bot.features.agents.split_drafts.names import can_file_issues, may_file_for_plan
from bot.features.agents.split_drafts.repositories import find_named_repositories, find_repository_words
from bot.orchestrator.say.audience import Audience
from bot.record.previews import CopySource
from bot.state.model import State
from bot.state.visibility import may_readers_know, may_show_code

_REFUSAL_REASONS = {
    UnknownName: FileRefusalReason.UNKNOWN_REPOSITORY,
    NoMatch: FileRefusalReason.NO_MATCH,
    NothingFound: FileRefusalReason.NO_MATCH,
    UnknownLanguage: FileRefusalReason.UNKNOWN_LANGUAGE,
    TooManyMatches: FileRefusalReason.TOO_MANY_REPOSITORIES,
}


class Placement(Record):
    """Where the master issue and the work of a typed plan go."""

    repos: tuple[RepoId, ...]
    """The repositories that are meant. The first gets the master issue."""
    without_issues: tuple[RepoId, ...]
    """Those that can get no issue of this plan, because they have other readers than the first."""
    exposed: tuple[RepoId, ...]
    """The repositories that the readers of the first may not know of, and whose name is a word of the text."""
    passed_over: tuple[RepoId, ...]
    """The repositories whose name is in the text, but was taken for a common word."""
    choice: RepositoryChoice


def build_typed_scope(typed: TypedPlan, visible: Collection[RepoId], state: State, *, is_operator: bool) -> ChoiceScope:
    """Build the scope of a person for whom only the ``visible`` repositories exist."""
    visible = [repo for repo in visible if repo in state.repositories]
    usable = [repo for repo in visible if can_file_issues(repo, state)]
    usable_by_name = _index_by_name(usable, state)
    repo_by_name = _index_by_name(visible, state) | usable_by_name
    return ChoiceScope(
        state=state,
        visible=visible,
        resolve=lambda name: repo_by_name.get(name.casefold()),
        own=usable[0] if len(usable) == 1 else usable_by_name.get(typed.checkout.casefold()),
        is_operator=is_operator,
    )


def place_typed_plan(
    typed: TypedPlan, scope: ChoiceScope, facts: ChoiceFacts, source: CopySource | None = None
) -> Placement:
    """Place a plan in the repositories that were given, or else that it asks for, or else in that of the checkout.

    The master issue of a copy goes beside its ``source`` if it can. Raises FileRefused.
    """
    state = scope.state
    usable = [repo for repo in scope.visible if can_file_issues(repo, state)]
    named = find_named_repositories(typed.text, scope.resolve)
    words = f"{typed.text} {typed.text.replace('/', ' ')}"  # A path or an address shows a name too.
    mentioned = {repo for _, repo in find_repository_words(words, scope.resolve)}
    selectors = read_selectors(typed.repositories, typed.text, scope)
    try:
        choice = choose_repositories(selectors, scope, facts)
    except ChoiceRefused as refusal:
        raise convert_choice_refusal(refusal) from refusal
    repos = list(choice.repos)
    if not repos:
        if scope.own is None or named:
            raise _build_question("ecos cannot tell which repositories are meant")
        repos = [scope.own]
    if not (typed.repositories or choice.is_expanded):
        readers = Audience(state, lambda _: None, "", state.repositories[_choose_home(repos, state)].snapshot)
        repos += (repo for repo in list_repositories_meant_by_items(typed.text, readers) if repo in usable)
    home = _choose_home(_put_source_first(repos, source, state), state)
    if reveals_code(selectors) and not typed.repositories:
        _require_readable_code(repos, home, state)
    exposed = sorted(repo for repo in mentioned if not may_readers_know(state, repo, home))
    if exposed and _is_public(home, state):
        names = ", ".join(str(state.repositories[repo].snapshot.name) for repo in exposed)
        problem = f"the master issue would be public, and the text has the private name {names}"
        if not set(exposed).isdisjoint(named):
            advice = "Leave the name out, or choose that repository too"
            raise FileRefused("", FileRefusalReason.PRIVATE_NAME, f"{problem}. {advice}", names)
        if not typed.repositories:  # It may be only a common word, which the person can tell.
            raise _build_question(problem)
    meant = tuple(dict.fromkeys((home, *repos)))
    without_issues = tuple(repo for repo in meant if not may_file_for_plan(repo, home, state, is_chosen=True))
    passed_over = (
        () if typed.repositories else sorted(mentioned.intersection(usable).difference(meant, choice.considered))
    )
    return Placement(meant, without_issues, tuple(exposed), tuple(passed_over), choice)


def convert_choice_refusal(refusal: ChoiceRefused) -> FileRefused:
    return FileRefused("", _REFUSAL_REASONS[type(refusal)], str(refusal), refusal.subject)


def _require_readable_code(repos: Sequence[RepoId], home: RepoId, state: State) -> None:
    """Refuse a master issue whose sentence and list would tell its readers what is in files that they may not see."""
    if hidden := [repo for repo in repos if not may_show_code(state, repo, home)]:
        names = ", ".join(str(state.repositories[repo].snapshot.name) for repo in hidden)
        readers = f"not all readers of {state.repositories[home].snapshot.name} may see that code"
        raise _build_question(f"the master issue would tell that the text is in {names}, and {readers}")


def narrow_to_copies(placement: Placement, targets: Sequence[RepoId], source: CopySource, state: State) -> Placement:
    """Return ``placement`` with only the ``targets`` of a copy, and a home among those and its source."""
    home = _choose_home(_put_source_first(targets, source, state), state)
    repos = (home, *(repo for repo in targets if repo != home and may_survey(repo, source, home, state)))
    return replace(placement, repos=repos, without_issues=(), passed_over=())


def move_home_to_change(placement: Placement, changed: Sequence[RepoId], state: State) -> Placement:
    """Return ``placement`` with its home in a repository that a script changes, if that hides none of the others."""
    home = _choose_home(changed or placement.repos, state)
    if not all(may_show_code(state, repo, home) for repo in placement.repos):
        return placement
    return replace(placement, repos=tuple(dict.fromkeys((home, *placement.repos))))


def _put_source_first(repos: Sequence[RepoId], source: CopySource | None, state: State) -> Sequence[RepoId]:
    return [source.repo, *repos] if source and can_file_issues(source.repo, state) else repos


def _choose_home(repos: Sequence[RepoId], state: State) -> RepoId:
    """Choose the repository of the master issue: never a public one beside a private one, and else the first
    whose readers may know of most of the others.
    """
    candidates = [repo for repo in repos if not _is_public(repo, state)] or repos
    return max(candidates, key=lambda home: sum(may_readers_know(state, repo, home) for repo in repos))


def _is_public(repo: RepoId, state: State) -> bool:
    return state.repositories[repo].snapshot.visibility is Visibility.PUBLIC


def _index_by_name(repos: Collection[RepoId], state: State) -> dict[str, RepoId | None]:
    """Map ``owner/name`` and ``name`` in lower case to the repository, or to None if several have the name."""
    repo_by_name: dict[str, RepoId | None] = {}
    for repo in repos:
        full_name = state.repositories[repo].snapshot.name
        for name in (str(full_name).casefold(), full_name.name.casefold()):
            repo_by_name[name] = None if name in repo_by_name else repo
    return repo_by_name


def _build_question(problem: str) -> FileRefused:
    return FileRefused("", FileRefusalReason.NO_REPOSITORY, problem)
