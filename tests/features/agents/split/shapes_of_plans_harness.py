"""Reads the proposed issues and their dependencies from the proposal of a split."""

from bot.features.agents.split_drafts import comment
from tests.features.agents.split.split_harness import HERE


def read_issues(world):
    return comment.parse_split_draft(world.list_reply_texts(HERE)[-1]).issues


def read_needs(world):
    issues = read_issues(world)
    titles = {issue.key: issue.title for issue in issues}
    return {issue.title: [titles.get(need, need) for need in issue.needs] for issue in issues}
