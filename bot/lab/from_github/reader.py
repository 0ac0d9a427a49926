"""A person who has only GitHub: they get its notifications, read threads and checks, and write comments."""

import re
from collections.abc import Callable
from dataclasses import dataclass, field

from bot.basics.errors import Outage
from bot.features.oversight.review.verdict_rendering import VERDICT_CHECK_NAME
from bot.lab.audit.teamwork import ref_named
from bot.lab.runs.lab import Lab
from bot.lab.runs.person import name_of
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.check_records import Annotation, CheckRun
from bot.lab.sandbox.model.records import Comment, Issue
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.pull import branch_of

_CODE = re.compile(r"(`+).+?\1", re.DOTALL)


@dataclass(slots=True)
class Reader:
    lab: Lab
    login: str
    tell: Callable[[str], None]
    written: set[int] = field(default_factory=set)
    """Their own comments. A runner with their token writes in their name too."""
    _read_mentions: int = 0

    @property
    def _store(self) -> Store:
        return self.lab.stage.world.store

    def list_mentions(self) -> list[Comment]:
        """List the comments of others that mention this person, oldest first. In code, a name is no mention."""
        mention = re.compile(rf"(?<!\w)@{self.login}\b")
        own_account = self._store.logins[self.login]
        comments = sorted(self._store.comments.values(), key=lambda comment: comment.created_at)
        return [
            comment
            for comment in comments
            if comment.author != own_account and mention.search(_CODE.sub("", comment.body))
        ]

    def has_unread_mention(self) -> bool:
        return len(self.list_mentions()) > self._read_mentions

    def read_mention(self) -> Comment:
        comment = self.list_mentions()[self._read_mentions]
        self._read_mentions += 1
        first_line = comment.body.partition("\n")[0]
        self.tell(f"GitHub notifies {self.login} of {name_of(self._store, comment.on)}: {first_line}")
        return comment

    def comment(self, item: str, body: str) -> None:
        ref = ref_named(item)
        self.written.add(self.lab.act(acts.Comment(self.login, ref.repo, ref.number, body)).id)
        self.tell(f"{self.login} writes at {item}: {body}")

    def comment_on_line(self, pull: Issue, place: Annotation, body: str) -> None:
        name = name_of(self._store, pull.at)
        ref = ref_named(name)
        feedback = acts.Review(
            self.login, ref.repo, ref.number, body, at_line=True, path=place.path, line=place.start_line
        )
        self.written.add(self.lab.act(feedback).id)
        self.tell(f"{self.login} writes at {place.path}:{place.start_line} of {name}: {body}")


def copy_command(command: str, text: str) -> str:
    """Return ``command``. Raises Outage unless ``text`` offers it, since these people know no command by heart."""
    if not re.search(rf"(?m)(`|^){re.escape(command)}\b", text):
        raise Outage(f"this comment does not offer `{command}`: {text}")
    return command


def read_rollup(lab: Lab, plan: str) -> str:
    return next((body for body in lab.comments(plan) if "<!-- ecos:links" in body), "")


def list_pulls(lab: Lab) -> list[Issue]:
    return sorted((item for item in lab.stage.world.store.issues.values() if item.branch), key=lambda pull: pull.at)


def find_verdict_check(lab: Lab, pull: Issue) -> CheckRun | None:
    """Return the verdict that GitHub shows for the newest commit of ``pull``."""
    checks = lab.stage.world.store.checks_of(branch_of(pull).head)
    return next((check for check in reversed(checks) if check.name == VERDICT_CHECK_NAME), None)


def find_issue(lab: Lab, title: str) -> str:
    """Return the name of the issue with this title."""
    store = lab.stage.world.store
    return next(name_of(store, item.at) for item in store.issues.values() if item.title == title and not item.branch)
