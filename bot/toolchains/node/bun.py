"""The row of bun."""

from collections.abc import Callable
from copy import replace

from bot.toolchains.checks import Check, CheckKind, Proposal
from bot.toolchains.node.checks import has_node_tests, propose_node_commands
from bot.toolchains.node.package_json import MANIFEST, list_dependencies, read_manifest, read_workspace_members
from bot.toolchains.node.suite import NODE_SUITE
from bot.toolchains.project_command import Command
from bot.toolchains.project_folders import enter_folder, is_project_folder
from bot.toolchains.toolchain import BasicToolchain, ProjectFiles
from bot.toolchains.unchecked import get_text


class Bun(BasicToolchain):
    name = "bun"
    suite = NODE_SUITE
    manifests = (MANIFEST,)

    def is_used(self, files: ProjectFiles) -> bool:
        if manager := get_text(read_manifest(files), "packageManager"):
            return manager.startswith("bun@")
        return MANIFEST in files.texts and any(name in files.names for name in ("bun.lock", "bun.lockb", "bunfig.toml"))

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        if not has_program("bun"):
            return None
        # This takes the versions of the lock file, but neither writes it nor fails if it is outdated.
        install = ("bun", "install", "--no-save")
        proposal = propose_node_commands(files, read_workspace_members(files), install=install, execute=("bun", "run"))
        tests = [
            Check(CheckKind.TESTS, ("bun", "test"), member, is_default=True)
            for member in _list_untested_members(proposal)
            if _has_bun_tests(enter_folder(files, member))
        ]
        return replace(proposal, checks=(*proposal.checks, *tests))

    def is_install_command(self, command: Command) -> bool:
        return command[:2] in (("bun", "install"), ("bun", "i"), ("bun", "ci"))


def _list_untested_members(proposal: Proposal) -> list[str]:
    """Return the members that no script tests. If there is no such script at all, it is the project's own folder."""
    tested = {check.member for check in proposal.checks if check.kind is CheckKind.TESTS}
    if "" in tested:
        return []
    return (
        [member for member in proposal.members if member not in tested and is_project_folder(member)]
        if tested
        else [""]
    )


def _has_bun_tests(files: ProjectFiles) -> bool:
    return has_node_tests(files) and "@playwright/test" not in dict(list_dependencies(read_manifest(files)))
