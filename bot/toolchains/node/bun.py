"""The row of bun."""

from collections.abc import Callable
from dataclasses import replace

from bot.toolchains.checks import Check, CheckKind, Proposal
from bot.toolchains.node.checks import has_node_tests, propose_node_commands
from bot.toolchains.node.package_json import MANIFEST, list_dependencies, read_manifest, read_workspace_members
from bot.toolchains.node.suite import NODE_SUITE
from bot.toolchains.project_command import Command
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
        has_test_command = any(check.kind is CheckKind.TESTS for check in proposal.checks)
        packages = dict(list_dependencies(read_manifest(files)))
        if has_test_command or "@playwright/test" in packages or not has_node_tests(files):
            return proposal
        return replace(proposal, checks=(*proposal.checks, Check(CheckKind.TESTS, ("bun", "test"), is_default=True)))

    def is_install_command(self, command: Command) -> bool:
        return command[:2] in (("bun", "install"), ("bun", "i"), ("bun", "ci"))
