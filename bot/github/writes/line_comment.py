"""Posts a comment on a line of a pull request's diff, or in its thread if GitHub takes none on that line.

It takes no stance, since nobody can request changes on their own pull request.

https://docs.github.com/rest/pulls/comments#create-a-review-comment-for-a-pull-request
"""

from functools import partial

from bot.basics.record import Record
from bot.github.files.comparison import (
    CommitComparison,
    PullCommitRange,
    build_comparison_call,
    build_pull_commit_range_call,
)
from bot.github.files.patch_lines import PatchLine, find_same_line, list_patch_lines
from bot.github.objects import parse_shape
from bot.github.port import Call
from bot.github.writes.classify import CallResult, CallSuccess, PermanentRefusal, RetryLater, send_and_classify
from bot.github.writes.own_comments import Found, build_comments_path, parse_comment
from bot.github.writes.reply import create_thread_comment, find_posted_replies
from bot.github.writes.task import WriteTask
from bot.record.comment import CommentKind


class CommentedLine(Record):
    """The input of a task whose text belongs on a line."""

    commit: str
    path: str
    line: PatchLine


async def find_posted_comments(task: WriteTask) -> Found | PermanentRefusal | RetryLater:
    """Fetch what earlier attempts of ``task`` have posted, on lines and in the thread."""
    in_thread = await find_posted_replies(task)
    if task.write_input is None or not isinstance(in_thread, Found):
        return in_thread
    on_lines = await find_posted_replies(task, CommentKind.REVIEW_COMMENT)
    if not isinstance(on_lines, Found):
        return on_lines
    return Found(on_lines.comments + in_thread.comments, in_thread.at)


async def create_comment(task: WriteTask, body: str) -> CallResult:
    """Post ``body`` on the task's line if it has one and GitHub allows it, and else in the thread."""
    if isinstance(task.write_input, CommentedLine):
        response = await _create_line_comment(task, task.write_input, body)
        if isinstance(response, CallSuccess | RetryLater):
            return response
    return await create_thread_comment(task, body)


async def _create_line_comment(task: WriteTask, place: CommentedLine, body: str) -> CallResult | None:
    line = await _find_deleted_line(task, place) if place.line.on_base else place.line
    if not isinstance(line, PatchLine):
        return line
    fields = {
        "body": body,
        "commit_id": place.commit,
        "path": place.path,
        "line": line.number,
        "side": "LEFT" if line.on_base else "RIGHT",
    }
    kind = CommentKind.REVIEW_COMMENT
    call = Call(task.installation, "POST", build_comments_path(task, kind), body=fields)
    return await send_and_classify(task, call, partial(parse_comment, kind=kind))


async def _find_deleted_line(task: WriteTask, place: CommentedLine) -> PatchLine | PermanentRefusal | RetryLater | None:
    """Find the line in the pull request's base, where GitHub counts it. The diff of a commit counts in its parent."""
    call = build_pull_commit_range_call(task.installation, task.repo, task.action.item.number)
    pull = await send_and_classify(task, call, lambda body: parse_shape(body, PullCommitRange, "a pull request"))
    if not isinstance(pull, CallSuccess):
        return pull
    call = build_comparison_call(task.installation, task.repo, pull.body.base.sha, place.commit)
    diff = await send_and_classify(task, call, lambda body: parse_shape(body, CommitComparison, "a diff"))
    if not isinstance(diff, CallSuccess):
        return diff
    patch = next((file.patch for file in diff.body.files if file.filename == place.path), None)
    return find_same_line(place.line, list_patch_lines(patch or ""))
