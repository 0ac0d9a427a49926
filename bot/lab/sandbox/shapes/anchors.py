"""Ties a review comment to a line of its pull request's diff, and follows that line through later commits."""

import re
from difflib import SequenceMatcher

from bot.lab.sandbox.acts import Review
from bot.lab.sandbox.model.commits import ancestry, parting, read_tree
from bot.lab.sandbox.model.records import Branch, DiffAnchor, Repository
from bot.lab.sandbox.model.refusal import invalid
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.diff import list_changed_files

_RESOURCE = "PullRequestReviewComment"


def build_anchor(store: Store, repo: Repository, branch: Branch, act: Review) -> DiffAnchor:
    """Return the place of the comment ``act``. Raises Refusal unless the diff up to its commit shows that line."""
    commit = act.commit or branch.head
    if commit not in ancestry(store, branch.head):
        raise invalid(_RESOURCE, "commit_id")
    files = list_changed_files(store, repo, parting(store, commit, branch.base), commit)
    patches = {file["filename"]: file.get("patch", "") for file in files}
    if act.path not in patches:
        raise invalid(_RESOURCE, "pull_request_review_thread.path")
    sign = "-" if act.side == "LEFT" else "+"
    hunk: list[str] = []
    number = 0
    for text in patches[act.path].split("\n"):
        if header := re.match(rf"@@.*? [{sign}]([0-9]+)", text):
            hunk = []
            number = int(header[1])
        hunk.append(text)
        if text.startswith((sign, " ")):
            if number == act.line:
                return DiffAnchor(act.path, act.line, act.side, "\n".join(hunk))
            number += 1
    raise invalid(_RESOURCE, "pull_request_review_thread.line")


def follow_line(store: Store, anchor: DiffAnchor, commit: str, head: str) -> int | None:
    """Return the number at ``head`` of the line that ``anchor`` names at ``commit``, or None if it has changed."""
    if anchor.side == "LEFT":
        return anchor.line
    entries = (read_tree(store, sha).get(anchor.path) for sha in (commit, head))
    before, after = (entry.content.split(b"\n") if entry else [] for entry in entries)
    for old_start, new_start, size in SequenceMatcher(None, before, after).get_matching_blocks():
        if old_start < anchor.line <= old_start + size:
            return anchor.line - old_start + new_start
    return None
