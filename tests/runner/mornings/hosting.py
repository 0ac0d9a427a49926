"""Git as people and the oracle use it. Each call blocks, so that GitHub does not change meanwhile."""

import re
import subprocess
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import mkdtemp

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import OWNER, REVIEWER, Lab
from bot.lab.runs.person import name_of
from bot.lab.sandbox.model.records import Ref
from tests.runner.git.origin import run_git_command
from tests.runner.mornings.project import EDITING_FUNCTIONS, LIBRARY, LINT_SCRIPT, TEST_SCRIPT

DEFAULT_BRANCH = "main"


@dataclass(frozen=True)
class Results:
    """The files of a base, and the outcome of the tests and the lint on them."""

    files: dict[str, str]
    failing: frozenset[str]
    passes_lint: bool


@dataclass
class Hosting:
    """The repositories and pull requests of the simulated GitHub."""

    lab: Lab
    bases: dict[str, str] = field(default_factory=dict)
    """The base of each repository that has another one than its default branch."""

    @property
    def store(self):
        return self.lab.stage.world.store

    def get_id(self, repository):
        return self.store.names[RepoName(OWNER, repository)]

    def get_repository(self, pull):
        return self.store.repositories[pull.at.repo].name

    def get_name(self, pull):
        return name_of(self.store, pull.at)

    def get_base(self, repository):
        return self.bases.get(repository, DEFAULT_BRANCH)

    def get_tip(self, repository, branch=None):
        return self.store.tips[Ref(self.get_id(repository), branch or self.get_base(repository))]

    def list_open_pulls(self):
        """List the open pull requests, apart from those that are stacked on another."""
        pulls = [item for item in self.store.issues.values() if item.branch and item.open]
        unstacked = (pull for pull in pulls if pull.branch.into in (DEFAULT_BRANCH, *self.bases.values()))
        return sorted(unstacked, key=lambda pull: pull.at)

    def find_unmerged_pull(self, task):
        """Return the open pull request that would bring the work on ``task``, if there is one."""
        if task.file in self.read_base(task.repository):
            return None
        pulls = self.list_open_pulls()
        return next((pull for pull in pulls if task.file in self.read_files(pull)), None)

    def read_files(self, pull):
        return self.store.commits[pull.branch.head].files

    def read_tree(self, commit):
        """Map each path of ``commit`` to the text of its file, or to the commit of its submodule."""
        tree = self.store.commits[commit].tree
        return {path: entry.content.decode() for path, entry in tree.items()}

    def read_base(self, repository):
        return self.read_tree(self.get_tip(repository))

    def _ask_git(self, pull, *arguments):
        self.lab.git.write_branches(pull.at.repo)
        return run_git_command(self.lab.git.git.path(pull.at.repo), *arguments)

    def list_parents(self, pull, commit):
        return self._ask_git(pull, "rev-parse", f"{commit}^@").split()

    def is_move_of_pin(self, pull, commit):
        return self._ask_git(pull, "diff-tree", "-r", "--no-commit-id", "--name-only", commit) == LIBRARY

    def is_clean_merge_of_base(self, pull, commit):
        """Return whether ``commit`` merges what the base had before the merge of ``pull``, as git itself would."""
        ours, *theirs = self.list_parents(pull, commit)
        base_history = self._ask_git(pull, "rev-list", "--first-parent", pull.branch.merged).split()
        if len(theirs) != 1 or theirs[0] not in base_history:
            return False
        tree = self._ask_git(pull, "rev-parse", f"{commit}^{{tree}}")
        return self._ask_git(pull, "merge-tree", "--write-tree", ours, *theirs) == tree

    def branch_off(self, repository, base):
        """Go on with the project on ``base``, and leave a default branch on which nothing works."""
        checkout = self.clone(repository)
        run_git_command(checkout, "switch", "--create", base)
        run_git_command(checkout, "commit", "--allow-empty", "-m", "Begin the next version")
        self.push(checkout)
        self.push_edit(repository, "git rm -qr .; write released/README.md 'The last release'")
        self.bases[repository] = base

    def allow_squash(self, pull_name):
        store = self.store
        repo = self.lab.issue(pull_name).at.repo
        changed = replace(store.repositories[repo], merge_methods=("squash",))
        self.lab.stage.world.store = replace(store, repositories=store.repositories.set(repo, changed))

    def clone(self, repository, branch=None, parent=None):
        parent = parent or Path(mkdtemp(dir=self.lab.folder))
        repo = self.get_id(repository)
        self.lab.git.write_branches(repo)
        source = str(self.lab.git.git.path(repo))
        options = ("--shared", "--template=", "--branch", branch or self.get_base(repository))
        run_git_command(parent, "clone", *options, source, repository)
        return parent / repository

    def push(self, checkout):
        """Push the branch of ``checkout`` by force, as the reviewer."""
        run_git_command(checkout, "push", "--force", "origin", "HEAD")
        reviewer = self.store.logins[REVIEWER]
        self.lab.git.people.add(reviewer)
        self.lab.git.read_branches(self.get_id(checkout.name), reviewer)

    def push_edit(self, repository, script, branch=None):
        checkout = self.clone(repository, branch)
        subprocess.run(("sh", "-c", EDITING_FUNCTIONS + script), cwd=checkout, check=True)
        run_git_command(checkout, "add", "--all")
        run_git_command(checkout, "commit", "--allow-empty", "-m", "Edit by hand")
        self.push(checkout)

    def test_fresh_clone(self, repository):
        """Run the tests and the lint in a fresh clone of the base. No test is unsteady here."""
        checkout = self.clone(repository)
        if (checkout / ".gitmodules").exists():
            pin = run_git_command(checkout, "rev-parse", f"HEAD:{LIBRARY}")
            run_git_command(self.clone(LIBRARY, parent=checkout), "checkout", pin)
        elif repository != LIBRARY:
            self.clone(LIBRARY, parent=checkout.parent)
        tests = subprocess.run(("sh", "-c", TEST_SCRIPT), cwd=checkout, capture_output=True, text=True, check=False)
        lint = subprocess.run(("sh", "-c", LINT_SCRIPT), cwd=checkout, capture_output=True, check=False)
        return Results(
            files=self.read_base(repository),
            failing=frozenset(re.findall(r"^FAILED (\S+)", tests.stdout, re.MULTILINE)),
            passes_lint=lint.returncode == 0,
        )
