"""Loads the answers that github.com really gave, and plays one back to ecos's code."""

import gzip
import json
import re
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from bot.basics.vocabulary import InstallationId, Instant, IssueId, IssueRef, RepoId, RepoName
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.github.feedback import FeedbackReader
from bot.github.port import Call, GitHubAnswer
from bot.github.writes.task import TimedOutcome, WriteTask
from bot.record.action import Reply
from bot.runner.github.pulls import PullRequestClient

INSTALLATION = InstallationId(1)
ITEM = IssueRef(RepoName("acme", "api"), 1)
NOW = Instant(0)


@dataclass(frozen=True, repr=False)
class Recording:
    """One request with its answer. It is also a GitHub that has only this route."""

    route: str
    """The method and path as in GitHub's API description, without ``/repos/{owner}/{repo}``."""
    origin: str
    """The project and the file in which it was recorded."""
    call: Call
    answer: GitHubAnswer

    def __repr__(self) -> str:
        return f"{self.answer.status} for {self.route} in {self.origin}"

    @property
    def body(self) -> Any:
        return self.answer.body

    async def send(self, call: Call) -> GitHubAnswer:
        """Answer a request for the route with the recording as its last page, and any other with 404."""
        pattern = re.sub(r"\{\w+\}", "[^/]+", self.route)
        if not re.fullmatch(pattern, _shorten_route(f"{call.method} {call.path}")):
            return GitHubAnswer(404)
        return replace(self.answer, headers={**self.answer.headers, "link": ""})

    def build_merge_client(self) -> RemoteRepository:
        return RemoteRepository(self.send, INSTALLATION, ITEM.repo)

    def build_feedback_reader(self) -> FeedbackReader:
        return FeedbackReader(self.send, INSTALLATION, ITEM, {})

    def build_runner_client(self) -> PullRequestClient:
        return PullRequestClient(self, "https://api.github.com", lambda: "")

    def build_write_task(self, **fields: Any) -> WriteTask:
        async def send(call: Call) -> TimedOutcome:
            return TimedOutcome(await self.send(call), NOW)

        task = WriteTask(
            id="write",
            action=Reply(IssueId(RepoId(1), ITEM.number), ()),
            repo=ITEM.repo,
            installation=INSTALLATION,
            me=1,
            as_of=1,
            text="A text",
            send=send,
        )
        return replace(task, **fields)


def load_recordings(path: Path) -> list[Recording]:
    return [
        Recording(
            route=_shorten_route(row["route"]),
            origin=f"{row['source']}: {row['file']}",
            call=Call(INSTALLATION, row["request"]["method"], row["request"]["path"]),
            answer=GitHubAnswer(**row["response"]),
        )
        for row in json.loads(gzip.decompress(path.read_bytes()))["answers"]
    ]


def _shorten_route(route: str) -> str:
    return re.sub(r" /repos/[^/]+/[^/]+/?", " /", route)
