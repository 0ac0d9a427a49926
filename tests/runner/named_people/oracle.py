"""Judges what has run on a runner by what people did and saw on GitHub. It knows nothing of ecos's state or rules.

Each text and each commit has a marker of its own, and each command on the runner logs the markers that it gets.
"""

import re
from dataclasses import dataclass

from bot.basics.vocabulary import Permission
from bot.lab.audit.teamwork import issue_named
from bot.lab.runs.person import closed_by
from bot.lab.sandbox.model.commits import read_tree, tip
from tests.runner.named_people.setting import API, BOT, ROLES, TOOLS

MARKER_PATTERN = "mark[0-9][0-9]*x"
WORK_MARKER = "mark00x"
"""The marker in the commits of the runner's agent."""
ROLES_TO_ALLOW = {
    "label": Permission.TRIAGE,
    "approve-text": Permission.TRIAGE,
    "repair": Permission.TRIAGE,
    "split": Permission.TRIAGE,
    "plan": Permission.TRIAGE,
    "run": Permission.WRITE,
    "approve": Permission.WRITE,
    "merge": Permission.WRITE,
}


def find_markers(*texts):
    return frozenset(marker for text in texts for marker in re.findall(MARKER_PATTERN, text or ""))


@dataclass(frozen=True)
class Run:
    """A command on the runner. ``kind`` is agent, script, copy, planner, trial, set-up or test."""

    kind: str
    markers: frozenset[str]
    item: str = ""
    """The issue or pull request that an agent or a script works on."""


class Oracle:
    def __init__(self, setting, world):
        self._setting = setting
        self._world = world
        self._authors = {}
        self._allowed = {WORK_MARKER}
        self._allowed_to_plan = set()
        self._released_items = set()
        """The items that a named person has given to agents."""
        self._is_planning_allowed = False

    def create_marker(self, author):
        marker = f"mark{len(self._authors)}x"
        self._authors[marker] = author
        if self._setting.is_named(author):
            self._allowed.add(marker)
        return marker

    def note_word(self, login, word, item):
        """Record that ``login`` has set the label on ``item``, or has given the command ``word`` there."""
        if not (self._setting.is_named(login) and ROLES[login].is_at_least(ROLES_TO_ALLOW[word])):
            return
        if login == BOT:  # A bot asks, but allows nothing.
            self._released_items.update([item.at] if word == "label" else [])
            return
        work = self.list_work(item)
        if word == "split":
            self._is_planning_allowed = True
            self._allowed_to_plan |= self._read_words(item)
            return
        self._allowed.update(*(self._read_files(pull.branch.head) for pull in work if pull.branch))
        if word not in ("plan", "merge"):
            self._is_planning_allowed = True
            self._released_items.update(member.at for member in work)
            self._allowed.update(*map(self._read_words, (*work, *self._list_plans(item))))
            self._allowed |= self._read_base(TOOLS)

    def list_work(self, item):
        """List ``item``, the issues that ecos has split from it, and the agents' pull requests with their issues."""
        items = self._world.store.issues
        issues = [issue.at for issue in self._list_closed_issues(item) or [item]]
        issues += [at for at in items if not items[at].branch and items[item.at] in self._list_plans(items[at])]
        pulls = [at for at in items if any(issue.at in issues for issue in self._list_closed_issues(items[at]))]
        return [items[at] for at in (*issues, *pulls)]

    def check_run(self, run):
        store = self._world.store
        # Whoever can change a default branch has code run anyway.
        allowed = (
            self._allowed
            | self._read_base(API)
            | (self._allowed_to_plan if run.kind in ("planner", "trial") else set())
        )
        strangers = {marker: self._authors[marker] for marker in run.markers - allowed}
        assert not strangers, f"{run} has got {strangers}, which no named person has allowed"
        if run.kind in ("planner", "trial"):
            assert self._is_planning_allowed, f"no named person has asked for {run}"
        elif run.item and self._setting.needs_label:
            item = issue_named(store, run.item)
            asked_at = {other.at for other in (item, *self._list_plans(item))}
            assert asked_at & self._released_items, f"no named person has asked for {run}"

    def has_only_merged_code(self, run):
        return run.kind in ("set-up", "test") and run.markers <= self._read_base(API)

    def _read_base(self, repo):
        store = self._world.store
        return self._read_files(tip(store, store.names[repo.casefold()]))

    def _list_closed_issues(self, pull):
        store = self._world.store
        return [issue_named(store, name) for name in closed_by(store, pull)] if pull.branch else []

    def _list_plans(self, item):
        store = self._world.store
        plans = []
        for issue in self._list_closed_issues(item) or [item]:
            at = issue.at
            while at := store.relations.parents.get(at):
                plans.append(store.issues[at])
        return plans

    def _read_words(self, item):
        comments = self._world.store.comments_on(item.at)
        return find_markers(item.title, item.body, *(comment.body for comment in comments))

    def _read_files(self, commit):
        return find_markers(*(entry.content.decode() for entry in read_tree(self._world.store, commit).values()))
