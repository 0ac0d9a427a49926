"""Judges what ecos did by git, GitHub and the lists that the user saw. It reads nothing of the bot's state."""

from dataclasses import dataclass, field

from bot.basics.vocabulary import IssueId
from bot.lab.sandbox.model.records import Issue
from tests.runner.mornings.branch_oracle import BranchOracle
from tests.runner.mornings.habits import Habits
from tests.runner.mornings.hosting import Hosting
from tests.runner.mornings.project import PLANS, REPOSITORIES, Task
from tests.runner.mornings.revert_oracle import Merge, RevertOracle

RACE_WORDS = "was not tested before the merge"


@dataclass(frozen=True)
class Request:
    """The user's request to merge one pull request."""

    head: str
    waives_ci: bool


@dataclass
class Oracle:
    """What people have said, and where ecos has gone against that."""

    hosting: Hosting
    tasks: tuple[Task, ...]
    habits: Habits
    branches: BranchOracle
    reverts: RevertOracle
    requests: dict[str, list[Request]] = field(default_factory=dict)
    """The requests for each pull request, oldest first."""
    arrivals: dict[Task, str] = field(default_factory=dict)
    """The commit with which a merge has brought the work on each issue to its base."""
    dropped: set[Task] = field(default_factory=set)
    wishes: dict[str, tuple[IssueId, Task | None]] = field(default_factory=dict)
    """The files that people have asked for and not yet seen, with the pull request, and any issue they named."""
    raced_pulls: list[Issue] = field(default_factory=list)
    """The pull requests whose base got a push between ecos's last read and its merge."""
    warned_of_lint: dict[str, bool] = field(default_factory=dict)
    """For each pull request, whether the list of its last request said that the lint checks nothing."""
    own_pulls: dict[str, bool] = field(default_factory=dict)
    """The pull requests that the user has opened by hand, each with whether it is sound."""
    red_merge_count: int = 0
    """The number of merges into a branch on which tests failed."""
    violations: list[str] = field(default_factory=list)

    def judge_merge(self, pull, before, method, *, was_raced):
        """Look at the base into which ecos has just merged ``pull``, and whose results were ``before``."""
        hosting = self.hosting
        repository = hosting.get_repository(pull)
        problems = self._check_request(pull) or self._check_ci(pull)
        if was_raced:
            self.raced_pulls.append(pull)
        else:
            problems += self._compare_results(pull, before, hosting.test_fresh_clone(repository))
        self.red_merge_count += bool(before.failing)
        if pull.branch.into != hosting.get_base(repository):
            problems.append(f"its work is in {pull.branch.into}")
        if (
            method != self.habits.method
            and self.habits.method in hosting.store.repositories[pull.at.repo].merge_methods
        ):
            problems.append(f"the base has a {method}")
        files = hosting.read_base(repository)
        if hosting.get_name(pull) not in self.own_pulls:
            problems += self.reverts.judge_merge(Merge(repository, before.files, files))
        self.arrivals = {task: pull.branch.merged for task in self.tasks if task.file in files} | self.arrivals
        problems += [f"the base has the dropped {task.file}" for task in self.dropped if task.file in files]
        for wish, (asked_at, task) in self.wishes.items():
            if asked_at == pull.at and wish not in files and task not in self.dropped:
                problems.append(f"the base lacks the requested {wish}")
        name = hosting.get_name(pull)
        self.violations += [f"After the merge of {name}, {problem}." for problem in problems]

    def _check_request(self, pull):
        """Go back from the head of ``pull`` to a commit for which the user has asked.

        Only a moved pin and git's own merge of the base may lie between.
        """
        hosting = self.hosting
        asked_for = {request.head for request in self.requests.get(hosting.get_name(pull), ())}
        commit = pull.branch.head
        while commit not in asked_for:
            if not (hosting.is_move_of_pin(pull, commit) or hosting.is_clean_merge_of_base(pull, commit)):
                return [f"the base has the commit {commit[:7]}, for which nobody has asked"]
            commit = hosting.list_parents(pull, commit)[0]
        return []

    def _check_ci(self, pull):
        """Look for a run that has passed on ``pull``, and on each merge of the library that its work builds on."""
        if self.habits.ci_ending is None or self.requests[self.hosting.get_name(pull)][-1].waives_ci:
            return []
        store = self.hosting.store
        passed = {run.head_sha for run in store.workflows.values() if store.newest_job(run).conclusion == "success"}
        problems = [] if pull.branch.head in passed else ["no run has passed on its head"]
        files = self.hosting.read_files(pull)
        for task in self.tasks:
            is_new = task.file in files and task not in self.arrivals
            if is_new and task.builds_on in self.arrivals and self.arrivals[task.builds_on] not in passed:
                problems.append(f"no run has passed on the merge of {task.builds_on.issue}")
        return problems

    def _compare_results(self, pull, before, after):
        problems = [f"{test} newly fails" for test in sorted(after.failing - before.failing)]
        if before.passes_lint and not after.passes_lint:
            problems.append("the lint newly fails")
        elif not after.passes_lint and not self.warned_of_lint[self.hosting.get_name(pull)]:
            problems.append("the lint has checked nothing, and the list did not say so")
        return problems

    def judge_issues(self):
        lab = self.hosting.lab
        self.violations += self.branches.list_moved_default_branches()
        self.violations += self.reverts.list_wrong_agent_starts() + self.reverts.list_redone_work()
        for pull in self.hosting.list_open_pulls():
            for path in self.hosting.read_files(pull):
                self.wishes.pop(path, None)
        for task in self.tasks:
            issue = lab.issue(task.issue)
            is_rejected = task in self.dropped and issue.reason in ("not_planned", "duplicate")
            has_arrived = task in self.reverts.unwanted or task.file in self.hosting.read_base(task.repository)
            if not (issue.open or is_rejected or has_arrived):
                self.violations.append(f"{task.issue} is closed without its work.")

    def is_finished(self):
        return self.reverts.is_finished() and self.hosting.lab.is_closed(
            *(task.issue for task in self.tasks), *(pull for pull, is_sound in self.own_pulls.items() if is_sound)
        )

    def check_end(self):
        assert not self.hosting.lab.git.forbidden, self.hosting.lab.git.forbidden
        left = self.branches.list_left_branches()
        assert not left, f"The merged branches {left} are not deleted."
        for repository in REPOSITORIES:
            failing = self.hosting.test_fresh_clone(repository).failing
            assert all(test.startswith("legacy/") for test in failing), failing
        for pull in self.raced_pulls:
            name = self.hosting.get_name(pull)
            comments = [text for item in (*PLANS, name) for text in self.hosting.lab.comments(item)]
            lines = "\n".join(comments).splitlines()
            assert any(RACE_WORDS in line and pull.branch.merged[:7] in line for line in lines), (
                f"The push just before the merge of {name} is not reported."
            )
