"""Reads the latest merged pull requests of many repositories in one GraphQL request.

https://docs.github.com/graphql/reference/objects#pullrequest
"""

from collections.abc import Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import RepoName
from bot.github.objects import GitHubShape, build_unexpected_answer_error, parse_shape
from bot.github.port import GRAPHQL_PATH, Call, Outcome
from bot.github.reader import require_answer, require_success

MAX_REPOSITORIES_PER_REQUEST = 20
"""GitHub ends a query after ten seconds, and this one reads up to 40 commits for each repository."""
_SUBJECT = "merged pull requests"
_FRAGMENT = """fragment history on Repository {
  defaultBranchRef { name } mergeCommitAllowed squashMergeAllowed
  pullRequests(states: MERGED, first: 20, orderBy: {field: CREATED_AT, direction: DESC}) { nodes {
    baseRefName baseRef { name } headRefName isCrossRepository author { __typename }
    mergeCommit { message parents(first: 1) { totalCount } }
    commits(last: 1) { nodes { commit { message } } }
  } }
}"""


class MergedPull(Record):
    """Where a pull request was merged, and how."""

    base: str
    head: str | None = None
    """None for a branch of a fork."""
    is_squashed: bool = False
    is_by_bot: bool = False
    is_base_deleted: bool = False


class MergeHistory(Record):
    """The latest merged pull requests of a repository, the newest first."""

    default_branch: str
    pulls: tuple[MergedPull, ...]
    allows_merge_commits: bool = True
    allows_squashes: bool = True


class _Ref(GitHubShape):
    name: str


class _Author(GitHubShape, rename={"kind": "__typename"}):
    kind: str


class _Parents(GitHubShape, rename="camel"):
    total_count: int


class _MergeCommit(GitHubShape):
    message: str
    parents: _Parents


class _Commit(GitHubShape):
    message: str


class _PullCommit(GitHubShape):
    commit: _Commit


class _PullCommits(GitHubShape):
    nodes: list[_PullCommit | None] | None


class _Pull(GitHubShape, rename="camel"):
    base_ref_name: str
    base_ref: _Ref | None
    head_ref_name: str
    is_cross_repository: bool
    author: _Author | None
    merge_commit: _MergeCommit | None
    commits: _PullCommits


class _Pulls(GitHubShape):
    nodes: list[_Pull | None] | None


class _Repository(GitHubShape, rename="camel"):
    default_branch_ref: _Ref | None
    merge_commit_allowed: bool
    squash_merge_allowed: bool
    pull_requests: _Pulls


def build_merge_histories_call(repositories: Sequence[RepoName]) -> Call:
    """Build the request for a client with a user's token."""
    variables: dict[str, str] = {}
    fields = []
    for index, repository in enumerate(repositories):
        variables |= {f"owner{index}": repository.owner, f"name{index}": repository.name}
        fields.append(f"r{index}: repository(owner: $owner{index}, name: $name{index}) {{ ...history }}")
    declared = ", ".join(f"${name}: String!" for name in variables)
    query = f"query({declared}) {{ {' '.join(fields)} }} {_FRAGMENT}"
    return Call(None, "POST", GRAPHQL_PATH, body={"query": query, "variables": variables})


def read_merge_histories(outcome: Outcome, repositories: Sequence[RepoName]) -> dict[RepoName, MergeHistory]:
    """Return the history of each repository that has commits, and that the token may read. Raises Outage."""
    match require_success(require_answer(outcome, _SUBJECT), _SUBJECT).body:
        case {"data": dict(fields)}:
            shown = parse_shape(fields, dict[str, _Repository | None], _SUBJECT)
        case _:
            raise build_unexpected_answer_error(_SUBJECT, "it has no data")
    histories = {}
    for index, name in enumerate(repositories):
        repository = shown.get(f"r{index}")
        if repository and repository.default_branch_ref:
            histories[name] = MergeHistory(
                default_branch=repository.default_branch_ref.name,
                pulls=tuple(_read_pull(pull) for pull in repository.pull_requests.nodes or () if pull),
                allows_merge_commits=repository.merge_commit_allowed,
                allows_squashes=repository.squash_merge_allowed,
            )
    return histories


def _read_pull(pull: _Pull) -> MergedPull:
    return MergedPull(
        base=pull.base_ref_name,
        head=None if pull.is_cross_repository else pull.head_ref_name,
        is_squashed=_is_squashed(pull),
        is_by_bot=pull.author is not None and pull.author.kind == "Bot",
        is_base_deleted=pull.base_ref is None,
    )


def _is_squashed(pull: _Pull) -> bool:
    """Tell a squash by its commit, since GitHub does not say which method a merge has used."""
    merge = pull.merge_commit
    if merge is None or merge.parents.total_count != 1:
        return False
    # A rebase keeps the message of the last commit. To that of a squash, GitHub adds the pull request's number.
    last_messages = [node.commit.message.strip() for node in pull.commits.nodes or () if node]
    return merge.message.strip() not in last_messages
