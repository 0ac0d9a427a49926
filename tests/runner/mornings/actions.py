"""GitHub Actions in the morning: absent, working, or unable to start a job. It never notices a broken test."""

from dataclasses import dataclass, field

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import OWNER, REVIEWER
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.check_records import WHY_UNSTARTED
from tests.runner.mornings.hosting import Hosting
from tests.runner.mornings.project import WORKFLOW

ENDINGS = (None, "success", "success", *WHY_UNSTARTED)
"""How each job of one morning ends. With None, there is no CI."""


@dataclass
class Actions:
    """Runs the workflow once on each head of a pull request. Its file has the name of its job."""

    hosting: Hosting
    ending: str | None
    _heads: set[str] = field(default_factory=set)

    def run_on_new_heads(self):
        hosting = self.hosting
        for pull in hosting.list_open_pulls():
            if self.ending is None or pull.branch.head in self._heads:
                continue
            self._heads.add(pull.branch.head)
            repository = hosting.get_repository(pull)
            files = (hosting.read_files(pull), hosting.lab.files(repository))
            job = "renamed" if any("renamed" in str(tree.get(WORKFLOW)) for tree in files) else "test"
            repo = RepoName(OWNER, repository)
            hosting.lab.act(acts.EndWorkflow(REVIEWER, repo, "ci", self.ending, pull.at.number, job=job))
