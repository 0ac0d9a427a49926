"""Checks the invariants of each push by the runner. The checks inspect only the data that GitHub has."""

from collections.abc import Iterator

from bot.lab.sandbox.model.commits import ancestry, parting
from bot.lab.sandbox.model.records import Commit, Ref
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.pull import branch_of
from tests.runner.publishing.scene import FOREIGN_KEY, KEY, Scene, list_lines


def check_push(scene: Scene, before: Store, ref: Ref) -> Iterator[str]:
    """Yield a message for each invariant that is violated by the push that has just moved ``ref``."""
    pushed = scene.store.commits[scene.store.tips[ref]]
    yield from _check_history(before, ref, pushed)
    yield from _check_lines(scene, before, pushed)
    if dict(pushed.files) not in scene.tested:
        yield f"a tree was pushed that never passed the tests: {dict(pushed.files)}"
    if any(b"<<<<<<<" in content for content in pushed.files.values()):
        yield "conflict markers were pushed"


def check_secrets(scene: Scene) -> Iterator[str]:
    """Yield a message if a secret is in an issue, a comment or any git object on GitHub, even an unreachable one."""
    objects = scene.lab.git.git.run(scene.repo, "cat-file", "--batch-all-objects", "--batch")
    if KEY.encode() in objects or FOREIGN_KEY.encode() in objects:
        yield "an object on GitHub holds a secret"
    if KEY in repr((scene.store.issues, scene.store.comments)):
        yield "a text on GitHub holds a secret"


def _check_history(before: Store, ref: Ref, pushed: Commit) -> Iterator[str]:
    """Yield a message if the pushed commit has a wrong parent, or if the branch's pull request had already ended."""
    pulls = before.open_from(ref)
    if ref in before.proposed and not pulls:
        yield f"{ref.name} was pushed to after its pull request had ended"
    base = branch_of(pulls[0]).into if pulls else before.default_branch(ref.repo)
    of_base = ancestry(before, before.tips[Ref(ref.repo, base)])
    if pushed.parent not in ({before.tips[ref]} if ref in before.tips else of_base):
        yield f"the push is not one commit on top of {ref.name}, or of {base} for a new branch"
    if pushed.merges and pushed.merges not in of_base:
        yield f"a commit was merged in that {base} does not have"


def _check_lines(scene: Scene, before: Store, pushed: Commit) -> Iterator[str]:
    """Yield a message if the push restores lines that were removed, or loses lines that the agent did not delete."""

    def read_lines(sha: str) -> set[bytes]:
        return list_lines(scene.store.commits[sha].files)

    assert pushed.parent
    inherited = read_lines(pushed.parent)
    if pushed.merges:
        merged = read_lines(pushed.merges)
        common = read_lines(parting(scene.store, pushed.parent, pushed.merges))
        inherited = (inherited & merged) | ((inherited | merged) - common)
    published = {line for sha in before.commits for line in read_lines(sha)}
    lines = read_lines(pushed.sha)
    if returned := (lines & published) - inherited:
        yield f"lines came back that were removed or rejected: {sorted(returned)}"
    if lost := inherited - lines - scene.erased:
        yield f"lines were lost that the agent did not delete: {sorted(lost)}"
