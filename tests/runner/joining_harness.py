"""Starts a joint run in a lab with real git, and reads its branches."""

from bot.features.agents.runs.operations import TOGETHER
from bot.runner_api import runs

OWN_FILE = 'echo "$ECOS_ITEM" >> "issue-${ECOS_ITEM##*#}.txt"'


async def plan_together(machine, *issues):
    entries = "".join(f"- [ ] {issue}\n" for issue in issues)
    plan = machine.lab.open("api", "Sell things", f"## Sub-issues\n\n{entries}")
    await machine.lab.stage.rest()
    await machine.parts.bot.call(TOGETHER, runs.Together(plan))


async def plan_two_issues(machine):
    issues = machine.lab.open("api", "Add a table"), machine.lab.open("api", "Add an index")
    await plan_together(machine, *issues)
    return issues


def get_pull(lab, issue):
    [pull] = lab.pulls()[issue]
    return pull


def run_git(lab, issue, *arguments):
    return lab.git.git.run(lab.issue(issue).at.repo, *arguments).decode()


def list_subjects(lab, issue):
    head = get_pull(lab, issue).branch.head
    return run_git(lab, issue, "log", "--reverse", "--format=%s", head, "^main").splitlines()


def read_file(lab, issue, path):
    return run_git(lab, issue, "show", f"{get_pull(lab, issue).branch.head}:{path}")
