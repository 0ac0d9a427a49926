"""GitHub Actions in the morning: absent, working, or unable to start a job. It never notices a broken test."""

from dataclasses import dataclass, field

from bot.basics.vocabulary import Instant, RepoName
from bot.lab.runs.lab import OWNER, REVIEWER
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.retention import delete_checks_until
from tests.runner.mornings.hosting import Hosting
from tests.runner.mornings.project import REPOSITORIES, WORKFLOW

BASE_RUN_DELAY_MS = 80_000
"""So long after a push to a base, GitHub shows no run for it."""


@dataclass
class Actions:
    """Runs the workflow once on each head of a pull request or a base. Its file has the name of its job."""

    hosting: Hosting
    ending: str | None
    _heads: set[str] = field(default_factory=set)
    _due_times: dict[tuple[str, str], Instant] = field(default_factory=dict)
    """When the run on a commit of a repository's base ends."""

    def run_on_new_heads(self):
        if self.ending is None:
            return
        hosting = self.hosting
        for pull in hosting.list_open_pulls():
            if pull.branch.head not in self._heads:
                self._heads.add(pull.branch.head)
                repository = hosting.get_repository(pull)
                trees = (hosting.read_files(pull), hosting.read_base(repository))
                self._end_run(repository, trees, number=pull.at.number)
        self.notice_pushes()
        for (repository, commit), due_at in list(self._due_times.items()):
            if due_at <= hosting.lab.stage.clock():
                del self._due_times[repository, commit]
                self._end_run(repository, [hosting.read_tree(commit)], ref=commit)

    def notice_pushes(self):
        """Start a run for each base that has moved."""
        for repository in REPOSITORIES:
            tip = self.hosting.get_tip(repository)
            if tip not in self._heads:
                self._heads.add(tip)
                self._due_times[repository, tip] = self.hosting.lab.stage.clock() + BASE_RUN_DELAY_MS

    def delete_all_checks(self):
        """Do what GitHub does after 90 quiet days."""
        stage = self.hosting.lab.stage
        stage.world.store = delete_checks_until(stage.world.store, stage.clock())
        self._due_times.clear()

    def _end_run(self, repository, trees, **place):
        job = "renamed" if any("renamed" in str(tree.get(WORKFLOW)) for tree in trees) else "test"
        repo = RepoName(OWNER, repository)
        self.hosting.lab.act(acts.EndWorkflow(REVIEWER, repo, "ci", self.ending, job=job, **place))
