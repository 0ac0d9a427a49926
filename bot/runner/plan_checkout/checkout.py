"""Checks a whole plan out: updates each clone, prepares its set-up, and reports on both."""

from collections.abc import Mapping
from contextlib import suppress
from copy import replace
from dataclasses import dataclass, field
from typing import Literal

from bot.basics.errors import Misconfigured, Outage
from bot.runner.libraries.siblings import Sibling, SiblingFetcher
from bot.runner.parts import RunnerParts
from bot.runner.plan_checkout.clone import LeftAlone, PersonalClone
from bot.runner.plan_checkout.folder import PlanFolder
from bot.runner.plan_checkout.profiles import ProfileChooser
from bot.runner.plan_checkout.set_up import CloneSetUp, prepare_set_up
from bot.runner.plan_checkout.targets import CloneTarget, fetch_target
from bot.runner_api.plan_pulls import PlanPull, PlanPulls

_CLONE_ERRORS = (LeftAlone, Misconfigured, Outage, OSError)
"""The errors that concern one clone, and do not stop the others."""


@dataclass(slots=True, kw_only=True)
class CloneReport:
    """What has happened to one clone."""

    repository: str
    folder: str
    """The name of its folder."""
    branch: str
    commit: str
    pull_requests: list[int]
    is_current: bool = False
    """Whether the clone has ``commit``."""
    message: str = ""
    setup: Literal["none", "not-run", "refused", "failed", "done"] = "none"
    notes: list[str] = field(default_factory=list)
    """Sentences about the set-up."""


class PlanCheckout:
    """One call of ``ecos checkout``."""

    def __init__(self, plan: PlanPulls, folder: PlanFolder) -> None:
        self._plan = plan
        self.folder = folder
        self.reports: dict[str, CloneReport] = {}
        """The report on each clone, by its repository."""
        self.left_out: dict[str, str] = {}
        """Why a pull request or a whole repository is missing, by its name."""
        self.set_ups: list[CloneSetUp] = []
        self._clones: dict[str, PersonalClone] = {}
        self._siblings: dict[str, list[Sibling]] = {}
        """The siblings of each repository in which the plan has work."""

    async def update_clones(self, parts: RunnerParts, environment: Mapping[str, str]) -> None:
        chooser = ProfileChooser(self._plan.pulls, parts.folder, environment)
        targets = await self._fetch_targets(parts, chooser)
        for repository, target in targets.items():
            record = self.folder.register_clone(target.remote.id, repository, targets)
            clone = self._clones[repository] = PersonalClone(self.folder, record, target)
            report = self.reports[repository] = CloneReport(
                repository=repository,
                folder=record.name,
                branch=target.branch,
                commit=target.commit,
                pull_requests=[*target.heads],
            )
            try:
                report.message = await clone.update(report.notes)
                report.is_current = True
            except LeftAlone as reason:
                report.message = f"left as it is: {reason}."
            except (Outage, OSError) as error:
                report.message = f"failed: {error}"

    def list_unused_folders(self) -> list[str]:
        """List the clones of earlier calls for which the plan has no branch now."""
        names = {record.name for record in self.folder.record.clones.values()}
        names -= {report.folder for report in self.reports.values()}
        return sorted(name for name in names if (self.folder.path / name).exists())

    async def prepare_set_ups(self, parts: RunnerParts, environment: Mapping[str, str]) -> None:
        chooser = ProfileChooser(self._plan.pulls, parts.folder, environment)
        for repository in self._siblings:
            report = self.reports[repository]
            try:
                set_up = await self._prepare_set_up(parts, chooser, repository)
            except _CLONE_ERRORS as error:
                report.setup = "refused"
                report.notes.append(f"It is not set up: {error}.")
                continue
            if set_up.launch_spec.setup_commands or set_up.launch_spec.profile.test_commands_for(repository):
                report.setup = "not-run"
                self.set_ups.append(set_up)
            else:
                advice = f"If it needs one, `ecos run tests {repository} --ask-agent` lets your agent find it."
                report.notes.append(f"It has no set-up. {advice}")

    async def run_set_up(self, set_up: CloneSetUp) -> None:
        launch_spec = set_up.launch_spec
        report = self.reports[launch_spec.repository]
        try:
            failure = await set_up.run(report.notes)
        except _CLONE_ERRORS as error:
            report.setup = "refused"
            report.notes.append(f"It is not set up: {error}.")
            return
        finally:
            self.folder.save_record()
        report.setup = "failed" if failure else "done"
        if failure:
            report.notes.append(f"`{failure.label}` failed: {failure.detail}. Its output is in {launch_spec.log}")
            if failure.unreadable:
                report.notes.append(f"It had no access to {failure.unreadable}.")

    async def _fetch_targets(self, parts: RunnerParts, chooser: ProfileChooser) -> dict[str, CloneTarget]:
        """Fetch the plan's own repositories, and then the others that their tests have beside them."""
        targets = {}
        for repository, pulls in self._select_pulls().items():
            try:
                if target := await self._fetch_own_target(parts, repository, pulls):
                    self._siblings[repository] = await _fetch_siblings(parts, chooser, pulls)
                    targets[repository] = target
            except Outage as outage:
                self.left_out[repository] = str(outage)
        for siblings in self._siblings.values():
            for sibling in siblings:
                if sibling.repository not in targets:
                    numbers = sibling.pull_numbers if sibling.is_unmerged else ()
                    targets[sibling.repository] = await fetch_target(parts, sibling.repository, numbers)
        return targets

    def _select_pulls(self) -> dict[str, list[PlanPull]]:
        """Group the pull requests by repository. An outsider's counts only if the person has named it."""
        selected: dict[str, list[PlanPull]] = {}
        for pull in self._plan.pulls:
            name = f"{pull.repository}#{pull.number}"
            if pull.is_by_outsider and not pull.is_merged and name != self._plan.item:
                self.left_out[name] = "its author is a bot, or may not write there"
            else:
                selected.setdefault(pull.repository, []).append(pull)
        return selected

    async def _fetch_own_target(self, parts: RunnerParts, repository: str, pulls: list[PlanPull]) -> CloneTarget | None:
        target = await fetch_target(parts, repository, [pull.number for pull in pulls if not pull.is_merged])
        self.left_out |= {f"{repository}#{number}": why for number, why in target.left_out.items()}
        return target if len(target.left_out) < len(pulls) else None

    async def _prepare_set_up(self, parts: RunnerParts, chooser: ProfileChooser, repository: str) -> CloneSetUp:
        clone = self._clones[repository]
        await clone.check_is_on_plan()
        siblings = [self._point_to_clone(sibling) for sibling in self._siblings[repository]]
        profile = chooser.choose_profile(repository)
        chooser.check_may_run(profile, (repository, *(sibling.repository for sibling in siblings)))
        self.reports[repository].notes += (
            f"It gets ../{sibling.name} as that was left, which is not the plan's newest work."
            for sibling in siblings
            if not self.reports[sibling.repository].is_current
        )
        return await prepare_set_up(replace(parts, profile=profile), self.folder, clone, siblings)

    def _point_to_clone(self, sibling: Sibling) -> Sibling:
        """Return ``sibling`` with the folder and the work of its clone."""
        clone = self._clones[sibling.repository]
        clone.check_is_known()
        target = clone.target
        return replace(
            sibling,
            name=clone.record.name,
            commit=target.commit,
            is_unmerged=bool(target.heads),
            is_scratch_merge=target.is_combined,
            pull_numbers=tuple(sorted({*sibling.pull_numbers, *target.heads})),
        )


async def _fetch_siblings(parts: RunnerParts, chooser: ProfileChooser, pulls: list[PlanPull]) -> list[Sibling]:
    """Fetch the siblings of ``pulls``, which are of one repository."""
    repository = pulls[0].repository
    with suppress(Misconfigured):  # Clones need no profile. The set-up reports this.
        parts = replace(parts, profile=chooser.choose_profile(repository))
    numbers = {number for pull in pulls for number in (pull.number, *pull.issues)}
    return await SiblingFetcher(parts, repository).fetch(sorted(numbers))
