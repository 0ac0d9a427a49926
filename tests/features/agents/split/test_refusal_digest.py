"""The log's record of a refused issue does not depend on objects in the memory of the process."""

from bot.basics.vocabulary import IssueId, RepoName
from bot.features.agents.split.writes import FilePart, NewPart
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.refusal_retry import build_refusal
from bot.state.model import State


def build_filing_task():
    action = FilePart(item=IssueId(1, 2), draft="8a06eab4", key="a", repo=1)
    plan = NewPart("Index", (), lambda _: False)
    return WriteTask("action", action, RepoName("octo", "docs"), 1, 1, 1, text="Body", write_input=plan)


def test_same_refused_issue_has_the_same_digest():
    first, second = build_filing_task(), build_filing_task()

    assert build_refusal(first, State(), 422) == build_refusal(second, State(), 422)
