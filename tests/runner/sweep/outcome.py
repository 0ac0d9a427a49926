"""Describes where a lab has ended, without the numbers and times in which two good runs differ."""

import re
from collections import Counter

from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.pending_pushes import PENDING_PUSHES
from bot.state.feature_tables.pull_tests import UNDELIVERED_RESULTS, find_commit_result
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.feature_tables.repair_causes import list_flaw_names
from bot.state.feature_tables.shared_runs import find_joined_pull

SUMMARY = "I did as asked"


def build_agent_script(lab):
    """Return an agent that adds a line to its issue's file, counts its starts, and ends with a summary."""
    return (
        'echo "turn $ECOS_TURN" >> "issue-${ECOS_ITEM##*#}.txt"; '
        f'echo "$ECOS_ITEM" >> "{lab.folder}/starts"; '
        f"""echo '{{"type": "result", "result": "{SUMMARY}"}}'"""
    )


def count_agent_starts(lab):
    return Counter((lab.folder / "starts").read_text().split())


def describe_work(lab, issue):
    """Describe what GitHub and the bot have of the work on ``issue``."""
    state = lab.stage.run.bot.state
    item = lab.issue(issue).at
    [pull] = lab.pulls()[issue]
    run = AGENT_RUNS.of(state)[item]
    deliveries = PUSHED_COMMITS.of(state).get(item, ())
    comments = lab.stage.world.store.comments_on(pull.at)
    return {
        "agent starts": count_agent_starts(lab)[issue],
        "attempts and repairs": (run.total.attempts, run.total.repairs),
        "has its pull request": run.pull == pull.at,
        "has joined": find_joined_pull(item, state) == pull.at,
        "summaries": sum(delivery.summary is not None for delivery in deliveries),
        "tested commits": sum(
            find_commit_result(pull.at, delivery.commit, state) is not None for delivery in deliveries
        ),
        "closing lines": len(re.findall(rf"Closes #{item.number}\b", pull.body)),
        "sections": pull.body.count(SUMMARY),
        "reports of repairs": sum(SUMMARY in comment.body for comment in comments),
        "flaws": list_flaw_names(pull.at, state),
        "is pending": item in PENDING_PUSHES.of(state) or item in UNDELIVERED_RESULTS.of(state),
    }
