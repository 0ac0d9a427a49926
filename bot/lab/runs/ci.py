"""The scripted CI: one workflow that checks each new commit of a default branch or a pull request."""

from collections.abc import Callable
from dataclasses import dataclass, field

from bot.basics.vocabulary import RepoId
from bot.lab.runs.lab import USER, Lab
from bot.lab.runs.person import closed_by
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.check_records import NEVER_STARTED
from bot.lab.sandbox.model.commits import tip

UNTIDY = "UNTIDY"
"""The linter fails while a file has this word."""


@dataclass(slots=True)
class ScriptedCi:
    lab: Lab
    workflow: str = "lint"
    find_errors: Callable[[RepoId, str], list[str]] | None = None
    """What the workflow does with a commit, in place of the linter."""
    starts_jobs: bool = True
    slow: set[str] = field(default_factory=set)
    """The issues whose pull requests get no result for now."""
    results: dict[str, str] = field(default_factory=dict)
    """The last conclusion for each commit."""
    by: str = USER
    """The account that starts the workflow."""

    def run_jobs(self) -> None:
        """End a run for each commit that has none yet, or whose run was started again."""
        store = self.lab.stage.world.store
        waiting = {run.head_sha for run in store.waiting_runs()}
        heads: list[tuple[RepoId, int | None, str]] = [(repo, None, tip(store, repo)) for repo in store.repositories]
        heads += (
            (pull.at.repo, pull.at.number, pull.branch.head)
            for pull in store.issues.values()
            if pull.branch and pull.open and self.slow.isdisjoint(closed_by(store, pull))
        )
        for repo, number, commit in heads:
            if commit not in self.results or commit in waiting:
                self._run_job(repo, number, commit)

    def _lint(self, repo: RepoId, commit: str) -> list[str]:
        files = self.lab.git.git.files(repo, commit)
        return [f"{path} is untidy" for path in files if UNTIDY.encode() in files[path]]

    def _run_job(self, repo: RepoId, number: int | None, commit: str) -> None:
        find_errors = self.find_errors or self._lint
        errors = find_errors(repo, commit)
        conclusion = "failure" if errors else "success"
        if not self.starts_jobs:
            conclusion = NEVER_STARTED
        self.results[commit] = conclusion
        store = self.lab.stage.world.store
        name = store.full_name(store.repositories[repo])
        printed = "\n".join(errors) or None
        self.lab.act(acts.EndWorkflow(self.by, name, self.workflow, conclusion, number, summary=printed))
