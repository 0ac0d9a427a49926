"""The scripted person, who answers questions, reviews pull requests and merges them. It looks only at GitHub."""

from collections.abc import Callable
from dataclasses import dataclass, field

from bot.basics.vocabulary import IssueId
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.code import named_to_close
from bot.lab.sandbox.model.merging import conflicts, missing_on
from bot.lab.sandbox.model.records import Issue
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.pull import branch_of
from bot.lab.sandbox.shell import Sandbox


def name_of(store: Store, at: IssueId) -> str:
    return f"{store.full_name(store.repositories[at.repo])}#{at.number}"


def closed_by(store: Store, pull: Issue) -> list[str]:
    """The issues that GitHub closes at the merge."""
    return [name_of(store, at) for at in named_to_close(store, pull.at.repo, pull.body or "")]


@dataclass(slots=True)
class Person:
    """By default, it merges each pull request as soon as GitHub allows. Issues are named like ``shop/api#2``.

    ``reviews``: the changes that it requests for an issue, once; it then waits for a new commit. ``answers``: by the
    words of the question. ``waits``: it merges the work on the first issue only when the second has a pull request.
    """

    box: Sandbox
    login: str
    merges: bool = True
    reviews: dict[str, str] = field(default_factory=dict)
    answers: dict[str, str] = field(default_factory=dict)
    waits: dict[str, str] = field(default_factory=dict)
    tell: Callable[[str], None] = lambda line: None
    _seen: set[tuple[str, str]] = field(default_factory=set)
    _proposed: set[str] = field(default_factory=set)

    def act(self) -> None:
        """Do all that can be done now."""
        store = self.box.world.store
        for comment in store.comments.values() if self.answers else ():
            for question in [one for one in self.answers if one in comment.body]:
                answer, item = self.answers.pop(question), store.issues[comment.on]
                self._act(acts.Comment, item, answer)
                self.tell(f'{self.login} answers at {name_of(store, item.at)}: "{answer}"')
        pulls = [pull for ref in store.proposed for pull in store.open_from(ref)]
        self._proposed.update(item for pull in pulls for item in closed_by(store, pull))
        for pull in sorted(pulls, key=lambda one: one.id):
            self._act_on(pull)

    def _act_on(self, pull: Issue) -> None:
        store, branch = self.box.world.store, branch_of(pull)
        name, items = name_of(store, pull.at), closed_by(store, pull)
        waited_for = {self.waits[item] for item in items if item in self.waits}
        if (name, branch.head) in self._seen or not waited_for <= self._proposed:
            return
        if requests := [self.reviews.pop(item) for item in items if item in self.reviews]:
            self._act(acts.Review, pull, requests[0], False, "changes_requested")
            self.tell(f'{self.login} requests changes in {name}: "{requests[0]}"')
        elif conflicts(store, branch):
            self.tell(f"{self.login} cannot merge {name}: it has a conflict")
        elif self.merges and not missing_on(store, branch):
            if branch.draft:
                self._act(acts.MarkReady, pull)
            self._act(acts.MergePull, pull)
            self.tell(f"{self.login} merges {name}, which closes {', '.join(items) or 'nothing'}")
        else:
            return
        self._seen.add((name, branch.head))

    def _act(self, act: Callable[..., acts.Act], item: Issue, *more: object) -> None:
        store = self.box.world.store
        repo = store.full_name(store.repositories[item.at.repo])
        self.box.world.act(act(self.login, repo, item.at.number, *more), self.box.clock())
        self.box.touched()
