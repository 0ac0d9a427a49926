"""Checks what GitHub has at the end of the story. Each check yields a sentence for each failure."""

import re
import sys
from collections import Counter
from collections.abc import Iterator, Sequence

from bot.basics.vocabulary import RepoId, RepoName
from bot.lab.examples.example import TEST_ARGUMENTS, Example
from bot.lab.from_github.reader import find_issue, find_verdict_check, list_pulls
from bot.lab.runs.importing import run_tests
from bot.lab.runs.lab import OWNER, Lab
from bot.lab.runs.person import name_of
from bot.lab.runs.submodules import read_pins
from bot.lab.sandbox.model.commits import tip
from bot.lab.sandbox.model.records import Comment

_NO_CODE = {".gitignore", ".gitmodules", "README.md"}


def run_tests_alone(lab: Lab, repo: RepoId, commit: str) -> list[str]:
    """Test a fresh clone of ``commit``, which has only what it pins. Return the error, if there is one."""
    return run_tests(lab, repo, {repo: commit}, (sys.executable, "-S", *TEST_ARGUMENTS))


def check_issues(lab: Lab, example: Example) -> Iterator[str]:
    """Each issue is filed once. One with an objection is dropped, and all others are completed."""
    filed = sum(item.via_app for item in lab.stage.world.store.issues.values())
    if filed != len(example["issues"]):
        yield f"ecos has filed {filed} issues"
    for issue in example["issues"]:
        name = find_issue(lab, issue["title"])
        reason = "not_planned" if "objection" in issue else "completed"
        if lab.issue(name).reason != reason:
            yield f"{name} is not closed as {reason}"


def check_pulls(lab: Lab) -> Iterator[str]:
    """Each repository has one pull request, which is merged with a verdict that has no doubt left."""
    store = lab.stage.world.store
    pulls = list_pulls(lab)
    if [pull.at.repo for pull in pulls] != sorted(store.repositories):
        yield f"there are {len(pulls)} pull requests, not one in each repository"
    for pull in pulls:
        if not pull.merged_at:
            yield f"{name_of(store, pull.at)} is not merged"
        check = find_verdict_check(lab, pull)
        if check is None or check.conclusion != "success":
            yield f"the last verdict of {name_of(store, pull.at)} is {check.output.title if check else 'missing'}"


def check_default_branches(lab: Lab, example: Example) -> Iterator[str]:
    """Each default branch has exactly the wanted work, pins the merged library, and passes its tests."""
    store = lab.stage.world.store
    repos = {name: store.names[RepoName(OWNER, name)] for name in example["files"]}
    for name, repo in repos.items():
        wanted = dict(example["files"][name])
        for issue in example["issues"]:
            if issue["repository"] == name and "objection" not in issue:
                wanted |= issue["files"]
        if differing := {path for path, _ in wanted.items() ^ lab.files(name).items()} - _NO_CODE:
            yield f"the default branch of {name} differs in {', '.join(sorted(differing))}"
        for error in run_tests_alone(lab, repo, tip(store, repo)):
            yield f"the default branch of {name} fails: {error}"
    for name, library in example["pins"].items():
        if read_pins(lab, repos[name], tip(store, repos[name])) != {library: tip(store, repos[library])}:
            yield f"{name} does not pin the merged commit of {library}"


def check_comments(comments: Sequence[Comment]) -> Iterator[str]:
    """No comment is posted twice, or sends its reader to a terminal."""
    for (_, body), count in Counter((comment.on, comment.body) for comment in comments).items():
        if count > 1:
            yield f"this was posted {count} times: {body}"
        # A runner signs its comments as `ecos run`.
        if command := re.search(r"`ecos (?!run`)[a-z][^`]*`", body):
            yield f"a comment needs a terminal: {command[0]}"
