"""Sets up and links a person's clone, with the launch spec that the runner would use for its tests."""

from collections.abc import Mapping, Sequence
from contextlib import nullcontext
from copy import replace
from dataclasses import dataclass

from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.git.check import PublishRules
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.local_files import LocalFiles
from bot.runner.git.served import ServedCopy
from bot.runner.git.tree import WorkingTree
from bot.runner.libraries.checkout import PlainCheckout, prepare_checkout
from bot.runner.libraries.siblings import Sibling
from bot.runner.libraries.surroundings import Surroundings, gather_surroundings
from bot.runner.libraries.unmerged import prepare_link
from bot.runner.local_files.supply import withhold_secret_variables
from bot.runner.parts import RunnerParts
from bot.runner.plan_checkout.clone import PersonalClone
from bot.runner.plan_checkout.folder import PlanFolder
from bot.runner.plan_checkout.git_settings import restore_git_settings
from bot.runner.testing.set_up import run_set_up
from bot.system.files import remove_tree
from bot.toolchains.toolchain import LINKS_FOLDER

_OUTSIDE_PREFIX = "../"


class _CheckoutAmongClones(PlainCheckout):
    """A person's clone. The files beside it belong to all clones, and come from :func:`build_shared_link_files`."""

    async def write_dependency_files(self, served: Sequence[ServedCopy], link_files: Mapping[str, str]) -> None:
        inside = {path: text for path, text in link_files.items() if not path.startswith(_OUTSIDE_PREFIX)}
        await super().write_dependency_files(served, inside)


@dataclass(frozen=True, slots=True)
class CloneSetUp:
    """The set-up of one clone, ready to be shown and run."""

    clone: PersonalClone
    launch_spec: LaunchSpec
    surroundings: Surroundings

    @property
    def link_variables(self) -> dict[str, str]:
        """The variables without which a person's own commands would lose the link."""
        for_fetching = self.surroundings.dependencies.build_variables()
        return {name: text for name, text in self.launch_spec.link.variables.items() if name not in for_fetching}

    async def run(self, notes: list[str]) -> SetUpFailure | None:
        """Run the commands, and add remarks to ``notes``. Raises LeftAlone, CannotStart, Outage and OSError."""
        clone = self.clone
        launch_spec = self.launch_spec
        await clone.check_is_on_plan()  # The question may have waited for long.
        if names := ", ".join(launch_spec.withheld_variables):
            notes.append(f"Its set-up does not get {names}, since it may run another person's commits.")
        async with clone.generated.reveal():
            await clone.check_submodules_are_clean(self.surroundings.files.submodules)
            await self._remove_earlier_link(notes)
            launch_spec = await self._prepare()
            async with clone.generated.watch_set_up(notes):
                trees = (clone.path, *launch_spec.siblings)
                with restore_git_settings(trees) if launch_spec.profile.has_wrapper else nullcontext():
                    return (await run_set_up(launch_spec, self.surroundings)).first_failure

    async def _remove_earlier_link(self, notes: list[str]) -> None:
        generated = self.clone.generated
        notes += await generated.discard(await generated.list_edited())
        remove_tree(self.clone.path / LINKS_FOLDER)

    async def _prepare(self) -> LaunchSpec:
        """Prepare the clone without local files and builds: it is the person's, and so are the libraries beside it."""
        target = self.clone.target
        tree = WorkingTree(self.clone.path, target.branch, target.source.unbound_git, PublishRules())
        local_files = LocalFiles(withheld_variables=self.launch_spec.withheld_variables)
        checkout = _CheckoutAmongClones(tree, self.clone.path)
        return await prepare_checkout(checkout, self.launch_spec, self.surroundings, local_files)


async def prepare_set_up(
    parts: RunnerParts, folder: PlanFolder, clone: PersonalClone, siblings: Sequence[Sibling]
) -> CloneSetUp:
    """Fetch what the set-up of ``clone`` needs, and run none of its code. Raises Outage."""
    target = clone.target
    # A base branch must work with its own pins, and an unmerged library would hide that it does not.
    surroundings = await gather_surroundings(
        parts, target.repository, target.remote, target.commit, siblings, with_unmerged_libraries=bool(target.heads)
    )
    base = BaseCommit(target.repository, target.remote, target.branch, target.commit)
    base = await withhold_secret_variables(parts, base, siblings=siblings)
    scratch = folder.own_folder / str(target.remote.id)
    launch_spec = LaunchSpec(
        parts.profile,
        target.repository,
        workspace=clone.path,
        clone=target.source.path / "objects",
        folder=scratch,
        log=folder.own_folder / f"{clone.record.name}.log",
        environment=parts.environment,
        tokens=(parts.pulls.token(),),
        siblings=tuple(folder.path / sibling.name for sibling in siblings),
        withheld_variables=base.local_files.withheld_variables,
    )
    return CloneSetUp(clone, surroundings.add_to_launch_spec(launch_spec), surroundings)


def build_shared_link_files(set_ups: Sequence[CloneSetUp]) -> dict[str, str]:
    """Return the files that links need beside the clones. All clones read them, so they name all unmerged libraries."""
    # Each clone's own link refuses the sources that it would lose.
    unmerged_libraries = {
        (row.sibling.name, row.pin.toolchain, row.pin.package): replace(row, library=replace(row.library, settings={}))
        for set_up in set_ups
        for row in set_up.surroundings.unmerged_libraries
    }
    texts: dict[str, str] = {}
    for set_up in set_ups:
        launch_spec = set_up.launch_spec
        if paths := [path for path in launch_spec.link.files if path.startswith(_OUTSIDE_PREFIX)]:
            files = set_up.surroundings.files
            link = prepare_link(
                launch_spec.profile,
                launch_spec.repository,
                launch_spec.workspace,
                files,
                [*unmerged_libraries.values()],
            )
            texts |= {path.removeprefix(_OUTSIDE_PREFIX): link.files[path] for path in paths}
    return texts
