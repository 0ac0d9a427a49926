"""What a proposal reads from GitHub."""

from base64 import b64encode
from hashlib import sha256

import pytest

from bot.basics.vocabulary import RepoName
from bot.github.port import GitHubAnswer
from bot.runner.profiles.command_proposals import fetch_proposal
from bot.toolchains.proposals.selection import CommandList

pytestmark = pytest.mark.anyio


class Repository:
    """Answers for a repository whose branches each have an open pull request, except ``HEAD``."""

    def __init__(self, texts_by_branch, forks):
        self.texts_by_branch = texts_by_branch
        self.forks = forks
        self.texts = {}
        self.read = []

    async def send(self, call):
        kind, _, name = call.path.removeprefix("/repos/acme/app/").rpartition("/")
        if kind == "git/trees":
            texts = [*self.texts_by_branch.values()][0 if name == "HEAD" else int(name)]
            tree = [{"path": path, "mode": "100644", "sha": self._store(text)} for path, text in texts.items()]
            return GitHubAnswer(200, body={"tree": tree, "truncated": False})
        if kind == "git/blobs":
            self.read.append(text := self.texts[name])
            body = {"content": b64encode(text.encode()).decode(), "encoding": "base64", "size": len(text)}
            return GitHubAnswer(200, body=body)
        pulls = [
            {
                "base": {"ref": "main", "repo": {"id": 1}},
                "head": {"ref": branch, "sha": str(number), "repo": {"id": 2 if branch in self.forks else 1}},
            }
            for number, branch in enumerate(self.texts_by_branch)
        ]
        return GitHubAnswer(200, body=pulls[1:])

    def _store(self, text):
        blob = sha256(text.encode()).hexdigest()
        self.texts[blob] = text
        return blob


async def test_proposal_reads_own_branches_of_plans_and_the_scripts_that_a_check_starts():
    main = {
        "Makefile": "test:\n\t./run.sh\nbuild:\n\t./pack.sh\n",
        "run.sh": "cc a.c",
        "pack.sh": "git push",
        "a.c": "?",
    }
    branches = {
        "HEAD": main,
        "ecos/plan-1-abcdef": main | {"plan/Makefile": "test:\n\t./plan\n"},
        "ecos/plan-2-abcdef": main | {"fork/Makefile": "test:\n\t./fork\n"},
        "feature": main | {"feature/Makefile": "test:\n\t./feature\n"},
    }
    github = Repository(branches, forks={"ecos/plan-2-abcdef"})

    selection = await fetch_proposal(github, RepoName("acme", "app"), lambda _: True, CommandList())

    tests = [(test.words, test.folder) for test in selection.commands.test]
    assert tests == [(("make", "test"), ""), (("make", "test"), "plan")]
    assert sorted(github.read) == sorted([main["Makefile"], "cc a.c", "git push", "test:\n\t./plan\n"])
