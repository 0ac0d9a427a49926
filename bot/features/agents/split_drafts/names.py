"""Resolves the repositories and items that a draft names, and says where issues may be filed. Pure."""

from collections.abc import Container

from bot.basics.vocabulary import IssueId, RepoId, RepoName
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.audience import Audience
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.text.mentions import ItemMention, parse_single_item_reference
from bot.text.relations import GrammarSettings


def list_destination_repos(plan: IssueId, audience: Audience, chosen: Container[RepoId] = ()) -> list[RepoId]:
    """List the repositories in which ecos can file issues for ``plan``.

    The plan's readers must be allowed to see such a repository, and its readers must be allowed to see the
    plan, unless a person has ``chosen`` it.
    """
    state = audience.state
    return [
        repo
        for repo in state.repositories
        if audience.can_name_repo(repo) and may_file_for_plan(repo, plan.repo, state, is_chosen=repo in chosen)
    ]


def may_file_for_plan(repo: RepoId, plan_repo: RepoId, state: State, *, is_chosen: bool = False) -> bool:
    """Return whether ``repo`` may get issues of a plan in ``plan_repo``."""
    return (
        can_file_issues(repo, state)
        and may_readers_know(state, repo, plan_repo)
        and (is_chosen or may_readers_know(state, plan_repo, repo))
    )


def can_file_issues(repo: RepoId, state: State) -> bool:
    """Return whether ecos is installed in ``repo``, reaches it, and it is not archived."""
    repository = state.repositories[repo]
    return repository.installation is not None and not (
        repository.snapshot.archived or state.is_inaccessible(repository)
    )


def resolve_repository_name(written_name: str, audience: Audience) -> RepoId | None:
    """Return the repository that ``written_name`` means, or None if there is none or the readers may not see it."""
    owner, _, name = written_name.strip().rpartition("/")
    names = name_lookup.build_name_resolver(audience.where, audience.state)
    full_name = RepoName(owner, name) if owner else names.resolve_name(name.casefold())
    repository = audience.state.resolve_repository_name(full_name) if full_name else None
    return repository.snapshot.id if repository and audience.can_name_repo(repository.snapshot.id) else None


def split_repository_field(field: str) -> list[str]:
    """Return the names in the field ``repository`` of a draft's entry."""
    return field.replace(",", " ").split()


def resolve_repository_field(field: str, audience: Audience) -> list[RepoId]:
    """List each known repository of an entry once."""
    repos = (resolve_repository_name(name, audience) for name in split_repository_field(field))
    return [*dict.fromkeys(filter(None, repos))]


def abridge_repositories(field: str) -> str:
    """Return the repositories of an entry for a label, such as "api +21"."""
    names = split_repository_field(field)
    return f"{names[0]} +{len(names) - 1}" if len(names) > 1 else field


def resolve_item_name(written_name: str, audience: Audience) -> IssueId | None:
    """Return the item that ``written_name`` means, or None if there is none or the readers may not see it."""
    mention = parse_single_item_reference(written_name.strip(), 0, get_mention_grammar(audience))
    return resolve_mention(mention, audience) if mention else None


def resolve_mention(mention: ItemMention, audience: Audience) -> IssueId | None:
    """Return the item that ``mention`` means, or None if it is unknown or the readers may not see it."""
    target = name_lookup.look_up_mention(mention, audience.where, audience.state)
    is_visible = target is not None and target[1] in audience.state.items and audience.can_see_item(target[1])
    return target[1] if target and is_visible else None


def get_mention_grammar(audience: Audience) -> GrammarSettings:
    assert audience.state.app is not None, "no draft is made before ecos knows its account"
    return name_lookup.get_thread_grammar(audience.state, audience.state.app, audience.where)
