"""The story ``together``: a plan becomes one pull request in each repository, is reviewed once, and is merged."""

from collections.abc import Callable
from dataclasses import dataclass, field
from math import inf

from bot.basics.vocabulary import RepoId
from bot.lab.audit.teamwork import ref_named
from bot.lab.runs.ci import ScriptedCi
from bot.lab.runs.importing import TEST_COMMAND, run_tests, write_code
from bot.lab.runs.lab import PROFILE, USER, Event, Lab, Runner
from bot.lab.runs.person import name_of
from bot.lab.runs.plan import PLAN, SLOTS, WATCHED_S
from bot.lab.runs.scripts import Step
from bot.lab.runs.submodules import SETUP_COMMAND, add_submodule, read_pins
from bot.lab.sandbox.model.commits import tip
from bot.lab.sandbox.model.records import Issue
from bot.lab.sandbox.shapes.pull import branch_of
from bot.record.clients import AgentAttemptEnding
from bot.state.feature_tables.pull_tests import list_unmerged_libraries
from bot.state.feature_tables.repair_causes import list_flaw_names

SCRIPTED = (
    "The agents, CI and marie are scripted, GitHub is simulated, and waits for checks are skipped.\n"
    "The git repositories and their tests are real, and so are ecos, `ecos run` and `ecos merge`."
)
FEEDBACK = "Round half to even."
CHANGE = {"rounding.py": 'ROUNDING = "half to even"\n'}
ANNOUNCEMENT = "ecos adds a commit that updates the dependency"
GLANCE_SECONDS = 0.1
SKIPPED_MILLISECONDS = 500
"""At each glance during the merge, which gives checks time to appear."""


@dataclass(slots=True)
class Together:
    """Plays the story. Each issue of the lab belongs to ``PLAN``.

    The first repository is the library, on which all others build. The second pins it as a submodule.
    """

    lab: Lab
    tell: Callable[[str], None]
    watched: bool = False
    _issues: list[str] = field(default_factory=list)
    _events: list[Event] = field(default_factory=list)
    _failures: list[str] = field(default_factory=list)
    _checked_merges: int = 0
    _moved_pins: int = 0
    _library: RepoId = field(init=False)
    _pinning: RepoId = field(init=False)
    _ci: ScriptedCi = field(init=False)
    _runner: Runner = field(init=False)

    async def play(self) -> tuple[str, ...]:
        """Returns what went otherwise than it must. Raises Outage if the work stops."""
        lab = self.lab
        self._prepare()
        await lab.stage.rest()
        tips_before = self._get_default_tips()
        self.tell(f"{USER} approves the plan: ecos run '{PLAN}' --together --slots {SLOTS}")
        async with lab.runner(PLAN, "--together", "--slots", str(SLOTS)) as self._runner:
            await self._wait_for_pull_requests()
            await self._request_change()
            reviewed = self._get_pull(self._pinning)
            self._check_stand_in(reviewed)
            await self._merge()
        await lab.stage.rest()
        self._check_moved_pin(reviewed)
        self._check_each_merge(tips_before)
        self._check_issues()
        self._failures += lab.faults()
        if not self._failures:
            self.tell(f"All {len(self._issues)} issues are closed, after one request for a change and one merge.")
        return tuple(self._failures)

    def figures(self) -> dict[str, object]:
        return {
            "agents": "scripted",
            "pull_requests": len(self._list_pulls()),
            "closed": sum(map(self.lab.is_closed, self._issues)),
            "green_after_merges": self._checked_merges,
            "moved_pins": self._moved_pins,
        }

    def _prepare(self) -> None:
        lab, store = self.lab, self.lab.stage.world.store
        names = [name_of(store, at) for at in sorted(store.issues)]
        self._issues = [name for name in names if name != PLAN]
        self._pin_library()
        seconds = WATCHED_S if self.watched else 0
        for issue in self._issues:
            work = Step(write=write_code(lab, issue), seconds=seconds)
            lab.scripts.set(issue, work, Step(write=CHANGE, seconds=seconds))
        if self.watched:
            lab.timeout = inf  # A visitor may stop the work for any time.
        lab.profiles[PROFILE]["test"] = list(TEST_COMMAND)
        lab.person.merges = False
        lab.seen = self._tell_event
        self._ci = ScriptedCi(lab, workflow="test", find_errors=self._test_as_ci)

    def _pin_library(self) -> None:
        self._library, self._pinning, *_ = sorted(self.lab.stage.world.store.repositories)
        add_submodule(self.lab, self._pinning, self._library)
        pinning = self._name_repository(self._pinning)
        self.lab.profiles[PROFILE]["repositories"] = {pinning: {"setup": list(SETUP_COMMAND)}}
        self.tell(f"{pinning} pins the private {self._name_repository(self._library)} as a submodule.")

    async def _wait_for_pull_requests(self) -> None:
        await self._work_until(lambda: self._list_delivered() >= {*self._issues})
        pulls = self._list_pulls()
        self.tell(f"{len(self._issues)} issues are in {len(pulls)} pull requests.")
        if len(pulls) != len(self._get_default_tips()):
            self._failures.append(f"there are {len(pulls)} pull requests, not one in each repository")
        self._ci.run_jobs()
        for pull in pulls[1:]:
            if self._ci.results[branch_of(pull).head] != "failure":
                self._failures.append(f"CI of {self._name(pull)} passes without its dependency")
            elif pull.at.repo == self._pinning:
                self.tell(f"CI of {self._name(pull)} is red for its old pin. That starts no repair.")
            else:
                self.tell(f"CI of {self._name(pull)} is red, since a dependency is not merged.")

    async def _request_change(self) -> None:
        """Ask at the pull request that all others were built on, and wait until each has been tested again."""
        first_pull = self._name(self._get_pull(self._library))
        self.tell(f"{USER} writes at {first_pull}: /ecos repair {FEEDBACK}")
        self.lab.comment(first_pull, f"/ecos repair {FEEDBACK}")
        await self._work_until(self._is_change_tested)

    def _is_change_tested(self) -> bool:
        """Tell whether each repository has passed its tests since the change began, and none is due again."""
        asked = [
            start.at
            for issue in self._issues
            for start in self.lab.scripts.starts(issue)[1:]
            if FEEDBACK in start.prompt
        ]
        if not asked:
            return False
        tested = {ref_named(issue).repo for issue in self._list_delivered(since=min(asked))}
        state = self.lab.stage.run.bot.state
        is_due = any(list_flaw_names(pull.at, state) for pull in self._list_pulls())
        return len(tested) == len(self._get_default_tips()) and not is_due

    def _check_stand_in(self, pull: Issue) -> None:
        library_pull = self._get_pull(self._library)
        unmerged_libraries = list_unmerged_libraries(pull.at, branch_of(pull).head, self.lab.stage.run.bot.state)
        if any(library_pull.at in library.pulls for library in unmerged_libraries):
            self.tell(
                f"{self._name(pull)} has passed its tests with {self._name(library_pull)} standing in for its pin."
            )
        else:
            self._failures.append(f"nothing has stood in for the pin of {self._name(pull)}")

    async def _merge(self) -> None:
        self.tell(f"{USER} merges: ecos merge '{PLAN}' --yes")
        async with self.lab.command("merge", PLAN, "--yes", tell=lambda line: self.tell(f"  {line}")) as merging:
            await self._work_until(merging.done, skips_waits=not self.watched)
            exit_code, output = merging.result()
        if exit_code:
            self._failures.append(f"ecos merge ended with {exit_code}")
        if ANNOUNCEMENT not in output:
            self._failures.append("the list of ecos merge does not announce that a pin moves")

    def _check_moved_pin(self, reviewed: Issue) -> None:
        """Check that the pull request has moved its pin to the library's merged commit, after its review."""
        tips = self._get_default_tips()
        [old_pin] = read_pins(self.lab, self._pinning, branch_of(reviewed).head).values()
        [new_pin] = read_pins(self.lab, self._pinning, tips[self._pinning]).values()
        if new_pin != old_pin and new_pin == tips[self._library]:
            self._moved_pins += 1
            self.tell(
                f"{self._name(reviewed)} has moved its pin from {old_pin[:7]} to the merged commit {new_pin[:7]}."
            )
        else:
            self._failures.append(f"the merge has not moved the pin of {self._name(reviewed)} to the merged commit")

    def _check_each_merge(self, tips_before: dict[RepoId, str]) -> None:
        """Test all default branches as they were after each merge. Each has had only that one."""
        tips, tips_after = dict(tips_before), self._get_default_tips()
        merged = [pull for pull in self._list_pulls() if pull.merged_at]
        for pull in sorted(merged, key=lambda pull: pull.merged_at or 0):
            tips[pull.at.repo] = tips_after[pull.at.repo]
            errors = [error for repo in tips for error in run_tests(self.lab, repo, tips)]
            when = f"After the merge of {self._name(pull)}"
            if errors:
                self._failures.append(f"{when}, a default branch fails: {errors[0]}")
            else:
                self._checked_merges += 1
                self.tell(f"{when}, all {len(tips)} default branches pass their tests.")

    def _check_issues(self) -> None:
        lab = self.lab
        for issue in self._issues:
            if not lab.is_closed(issue):
                self._failures.append(f"{issue} is still open")
            elif not self._has_merged(issue, write_code(lab, issue)):
                self._failures.append(f"the default branch lacks the code of {issue}")
        if not self._has_merged(self._issues[0], CHANGE):
            self._failures.append("the default branch lacks the requested change")
        repairs = sum(len(lab.scripts.starts(issue)[1:]) for issue in self._issues)
        if repairs != 1 and not self.watched:
            self._failures.append(f"{repairs} more agents were started, for one request")

    def _has_merged(self, issue: str, files: dict[str, str]) -> bool:
        return files.items() <= self.lab.files(ref_named(issue).repo.name).items()

    def _test_as_ci(self, repo: RepoId, commit: str) -> list[str]:
        """CI knows nothing of the plan: it checks out the pinned commit, or the default branches of the siblings."""
        return run_tests(self.lab, repo, self._get_default_tips() | {repo: commit})

    def _get_default_tips(self) -> dict[RepoId, str]:
        store = self.lab.stage.world.store
        return {repo: tip(store, repo) for repo in store.repositories}

    def _list_pulls(self) -> list[Issue]:
        """List the pull requests by repository, so that the one on which the others build comes first."""
        items = self.lab.stage.world.store.issues.values()
        return sorted((item for item in items if item.branch), key=lambda pull: pull.at)

    def _get_pull(self, repo: RepoId) -> Issue:
        return next(pull for pull in self._list_pulls() if pull.at.repo == repo)

    def _list_delivered(self, since: int = 0) -> set[str]:
        """List the issues for which an attempt has ended with passing tests and a pull request."""
        return {
            event["item"]
            for event in self._events
            if event.get("ending") == AgentAttemptEnding.PULL_REQUEST and event["at"] >= since
        }

    def _name(self, pull: Issue) -> str:
        return name_of(self.lab.stage.world.store, pull.at)

    def _name_repository(self, repo: RepoId) -> str:
        store = self.lab.stage.world.store
        return str(store.full_name(store.repositories[repo]))

    async def _work_until(self, condition: Callable[[], object], *, skips_waits: bool = False) -> None:
        def is_met() -> object:
            if skips_waits:
                self.lab.skip(SKIPPED_MILLISECONDS)
            self._ci.run_jobs()
            return condition()

        await self.lab.until(is_met, self._runner, glance=GLANCE_SECONDS)

    def _tell_event(self, event: Event) -> None:
        self._events.append(event)
        if event["event"] == "ended":
            self.tell(f"slot {event['slot']} ends {event['item']}: {event['detail']}")
        elif event["event"] == "notice":
            self.tell(event["detail"])
