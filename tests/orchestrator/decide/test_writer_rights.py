"""What the list of a repository's collaborators says about those who are not in it."""

import pytest

from bot.basics.vocabulary import Permission
from bot.github.port import GitHubAnswer
from bot.orchestrator.decide.writer_rights import fetch_permissions
from tests.state.harness import ANNA, API, BOB, DOCS, OWNER, build_state

pytestmark = pytest.mark.anyio

NEXT_PAGE = {"link": '<https://github.test/collaborators?page=2>; rel="next"'}


async def fetch_rights(repo, *answers, probe=False):
    """Return the rights of Anna and Bob after GitHub gave ``answers``. None means that it must be asked again."""
    remaining = iter(answers)

    async def send(_):
        return next(remaining)

    rights = await fetch_permissions(build_state().repositories[repo], ANNA, send, probe=probe)
    return rights.get_permission(ANNA.id), rights.get_permission(BOB.id)


@pytest.mark.parametrize(
    ("repo", "others", "headers", "of_bob"),
    [
        (API, {OWNER: "admin"}, {}, Permission.NONE),
        (DOCS, {OWNER: "admin"}, {}, Permission.READ),
        (API, {}, {}, None),
        (API, {OWNER: "admin"}, NEXT_PAGE, None),
        (API, {OWNER: "admin", BOB: "custom role"}, {}, None),
    ],
)
async def test_only_a_whole_list_of_collaborators_makes_all_others_outsiders(repo, others, headers, of_bob):
    rows = [{"id": user.id, "login": user.login, "role_name": role} for user, role in {ANNA: "write", **others}.items()]
    assert await fetch_rights(repo, GitHubAnswer(200, headers, rows)) == (Permission.WRITE, of_bob)


async def test_right_of_one_writer_says_nothing_about_others():
    role = {"permission": "write", "role_name": "write", "user": {"id": ANNA.id, "login": ANNA.login}}
    answers = GitHubAnswer(403, body={"message": "Forbidden"}), GitHubAnswer(200, body=role)
    assert await fetch_rights(API, *answers, probe=True) == (Permission.WRITE, None)
