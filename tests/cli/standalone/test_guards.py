"""The client of a draft without a bot sends no write, and takes only a project's own people for insiders."""

import pytest

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import InstallationId, Permission, RepoName, UserId
from bot.cli.scan.estimated_rights import EstimatedRights
from bot.cli.scan.github import ReadOnlyGitHub
from bot.github.port import Call, GitHubAnswer
from bot.github.reader import build_permission_call, read_permission

pytestmark = pytest.mark.anyio
INSTALLATION = InstallationId(0)
TOM = UserId(7)


class ScriptedGitHub:
    """Lists one item by Tom, and gives ``permission_answer`` to each question about rights."""

    def __init__(self, association="MEMBER", repository="octo/api", permission_answer=None):
        self.calls = []
        self.permission_answer = permission_answer or GitHubAnswer(403, body={})
        self.item = {
            "author_association": association,
            "user": {"id": TOM, "login": "Tom"},
            "repository_url": f"https://api.github.com/repos/{repository}",
        }

    async def send(self, call):
        self.calls.append(call)
        return self.permission_answer if "/collaborators" in call.path else GitHubAnswer(200, body=[self.item])


def connect(server):
    github = ReadOnlyGitHub(server, "https://api.github.com", "GH_TOKEN")
    github.estimated_rights = EstimatedRights()
    return github


async def ask_for_right_of_tom(github, repository="api"):
    await github.send(Call(INSTALLATION, "GET", "/repos/octo/api/issues"))
    answer = await github.send(build_permission_call(INSTALLATION, RepoName("octo", repository), "tom"))
    return read_permission(answer, TOM, or_unknown=True)


@pytest.mark.parametrize("method", ["POST", "PUT", "PATCH", "DELETE"])
async def test_write_never_reaches_github(method):
    server = ScriptedGitHub()
    with pytest.raises(BrokenInvariant):
        await connect(server).send(Call(INSTALLATION, method, "/repos/octo/api/issues/1/comments"))
    assert server.calls == []


@pytest.mark.parametrize(
    ("association", "right"),
    [
        ("OWNER", Permission.TRIAGE),
        ("MEMBER", Permission.TRIAGE),
        ("COLLABORATOR", Permission.TRIAGE),
        ("CONTRIBUTOR", Permission.NONE),
        ("FIRST_TIME_CONTRIBUTOR", Permission.NONE),
        ("NONE", Permission.NONE),
    ],
)
async def test_hidden_right_is_estimated_from_association(association, right):
    assert await ask_for_right_of_tom(connect(ScriptedGitHub(association))) is right


async def test_right_that_github_tells_is_not_estimated():
    told = GitHubAnswer(200, body={"permission": "read", "user": {"id": TOM}})
    assert await ask_for_right_of_tom(connect(ScriptedGitHub(permission_answer=told))) is Permission.READ


async def test_association_counts_only_in_its_own_repository():
    assert await ask_for_right_of_tom(connect(ScriptedGitHub()), "web") is Permission.NONE
    assert await ask_for_right_of_tom(connect(ScriptedGitHub("OWNER", "tom/api"))) is Permission.NONE


async def test_refused_question_about_rights_is_not_repeated():
    server = ScriptedGitHub()
    github = connect(server)
    await ask_for_right_of_tom(github)
    await ask_for_right_of_tom(github)
    assert sum("/collaborators" in call.path for call in server.calls) == 1
