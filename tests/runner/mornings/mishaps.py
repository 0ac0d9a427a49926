"""What people do while ecos merges. Each mishap is about one issue whose work is in an open pull request."""

from dataclasses import dataclass
from random import Random

from bot.basics.vocabulary import RepoName
from bot.lab.audit.teamwork import ref_named
from bot.lab.runs.lab import OWNER, REVIEWER, USER
from bot.lab.sandbox import acts
from tests.runner.git.origin import commit_files, run_git_command
from tests.runner.mornings.hosting import Hosting
from tests.runner.mornings.oracle import Oracle
from tests.runner.mornings.project import WORKFLOW, build_workflow


@dataclass
class People:
    """The user and a colleague. What they push to a base passes there, unless a mishap breaks it."""

    hosting: Hosting
    oracle: Oracle
    dice: Random

    def open_own_pulls(self, repository):
        """Open two pull requests by hand: one renames the job of CI, and one adds a test that fails."""
        renaming = {WORKFLOW: build_workflow("renamed", has_ci=self.oracle.habits.ci_ending is not None)}
        # The first name looks like that of a runner's branch.
        changes = {"ecos/job": renaming, "fix/broken": {"calls/by-hand": "defs/nothing.1\n"}}
        for branch, files in changes.items():
            pull = self._open_pull(repository, branch, files, self.hosting.get_base(repository))
            self.oracle.own_pulls[pull] = files is renaming

    def _open_pull(self, repository, branch, files, base):
        repo = RepoName(OWNER, repository)
        opened = self.hosting.lab.act(acts.OpenPull(USER, repo, branch, files=files, head=branch, base=base))
        self.oracle.branches.of_people.add((repository, branch))
        return f"{repo}#{opened.number}"

    def go_on_with_merged_branch(self, pull):
        """Push to the branch of ``pull``, or base a pull request on it, in the moment of its merge."""
        repository = self.hosting.get_repository(pull)
        branch = pull.branch.ref.name
        if self.dice.random() < 0.5:
            self.hosting.push_edit(repository, "write ideas/later 1", branch)
        else:
            self._open_pull(repository, f"idea/{pull.at.number}", {"ideas/stacked": "1\n"}, branch)

    def push_empty_commit(self, pull):
        self.hosting.push_edit(self.hosting.get_repository(pull), "", pull.branch.ref.name)

    def push_to_base(self, task, _):
        new_call = f"call calls/by-hand-{self.dice.randrange(10**6)} defs/core"
        self.hosting.push_edit(task.repository, new_call if task.bumps_core else "bump core")

    def break_test_on_base(self, task, _):
        self.hosting.push_edit(task.repository, "rm -f data/sample")

    def break_lint_on_base(self, task, _):
        self.hosting.push_edit(task.repository, "write notes/legacy-by-hand none")

    def change_lint_rule(self, task, _):
        """Give the base a rule that its own notes follow, and those of the open pull requests do not."""
        self.hosting.push_edit(task.repository, f"write style/rule {self.dice.randrange(2, 10**6)}; restyle")

    def push_to_branch(self, task, pull):
        """Push a commit that breaks what builds on the branch, or the branch itself."""
        breaks_dependents = any(other.builds_on == task for other in self.oracle.tasks)
        script = f"bump {task.name}" if breaks_dependents else "write calls/typo defs/croe.1"
        self.hosting.push_edit(task.repository, script, pull.branch.ref.name)

    def revert(self, task, pull):
        checkout = self.hosting.clone(task.repository, pull.branch.ref.name)
        try:
            run_git_command(checkout, "revert", "--no-edit", _find_commit(checkout, task))
        except AssertionError:  # A later commit has changed one of its files.
            conflicts = run_git_command(checkout, "diff", "--name-only", "--diff-filter=U")
            run_git_command(checkout, "rm", *conflicts.split())
            run_git_command(checkout, "commit", "--no-edit")
        self.hosting.push(checkout)

    def force_push(self, task, pull):
        """Replace the issue's commit, and all after it, by one with a note."""
        checkout = self.hosting.clone(task.repository, pull.branch.ref.name)
        run_git_command(checkout, "reset", "--hard", f"{_find_commit(checkout, task)}~")
        commit_files(checkout, {f"{task.name}.md": f"Think again about {task.name}.\n"})
        self.oracle.branches.rewritten.add(pull.branch.ref)
        self.hosting.push(checkout)

    def drop(self, task, _):
        self.hosting.lab.comment(task.issue, "/ecos drop --yes")
        self.oracle.dropped.add(task)

    def close_as_unwanted(self, task, _):
        reason = self.dice.choice(("not_planned", "duplicate"))
        repo = ref_named(task.issue).repo
        self.hosting.lab.act(acts.CloseIssue(USER, repo, task.number, reason=reason))
        self.oracle.dropped.add(task)

    def request_changes(self, task, pull):
        lab = self.hosting.lab
        wish = f"wishes/{self.dice.randrange(10**6)}"
        place = self.dice.choice(("issue", "pull request", "review"))
        if place == "review":
            repo = ref_named(task.issue).repo
            lab.act(acts.Review(REVIEWER, repo, pull.at.number, f"Add {wish}", verdict="changes_requested"))
        else:
            item = task.issue if place == "issue" else self.hosting.get_name(pull)
            lab.comment(item, f"/ecos repair Add {wish}")
        self.oracle.wishes[wish] = (pull.at, task if place == "issue" else None)


MISHAPS = (
    People.push_to_base,
    People.push_to_branch,
    People.request_changes,
    People.drop,
    People.close_as_unwanted,
    People.revert,
    People.force_push,
    People.break_test_on_base,
    People.break_lint_on_base,
    People.change_lint_rule,
)
REMOVING_MISHAPS = (People.drop, People.close_as_unwanted, People.revert, People.force_push)
"""The mishaps after which the work on an issue may be left out."""


def _find_commit(checkout, task):
    return run_git_command(checkout, "log", "-1", "--format=%H", "--", task.file)
