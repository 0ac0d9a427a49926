"""Sample calls of the GitHub reader, each with the path that it requests."""

from bot.basics.vocabulary import InstallationId, IssueId, IssueRef, RepoId, RepoName
from bot.github import reader
from bot.github.comment import build_comment_call
from bot.github.reader import (
    build_app_call,
    build_bot_user_call,
    build_installation_repositories_call,
    build_installations_call,
    build_item_call,
    build_permission_call,
    build_repository_call,
    build_repository_installation_call,
)
from bot.record.comment import CommentKind, make_comment_id
from bot.record.link import Origin

HERE = InstallationId(7)
WAZAA = RepoName("acme", "WAZAA")


def at(kind: CommentKind) -> Origin:
    """All three have the same number."""
    return Origin(IssueId(RepoId(3), 29), make_comment_id(kind, 7))


CALLS = {
    "/repos/acme/WAZAA/collaborators/ann/permission": build_permission_call(HERE, WAZAA, "ann"),
    "/repos/acme/WAZAA/issues/29": build_item_call(HERE, IssueRef(WAZAA, 29)),
    "/repos/acme/WAZAA/issues/comments/7": build_comment_call(HERE, WAZAA, at(CommentKind.COMMENT)),
    "/repos/acme/WAZAA/pulls/29/reviews/7": build_comment_call(HERE, WAZAA, at(CommentKind.REVIEW)),
    "/repos/acme/WAZAA/pulls/comments/7": build_comment_call(HERE, WAZAA, at(CommentKind.REVIEW_COMMENT)),
    "/repos/acme/WAZAA": build_repository_call(HERE, WAZAA),
    "/repos/acme/WAZAA/collaborators": reader.build_collaborators_call(HERE, WAZAA),
    "/app": build_app_call(),
    "/users/ann": reader.build_user_call(HERE, "ann"),
    "/users/ecos%5Bbot%5D": build_bot_user_call(HERE, "ecos"),
    "/app/installations": build_installations_call(),
    "/installation/repositories": build_installation_repositories_call(HERE),
    "/repos/acme/WAZAA/installation": build_repository_installation_call(WAZAA),
}
