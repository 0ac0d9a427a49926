"""The row of Pester, which tests PowerShell code."""

from collections.abc import Callable

from bot.system.powershell import POWERSHELL_OPTIONS, POWERSHELL_PROGRAMS
from bot.toolchains.checks import Check, CheckKind, Proposal
from bot.toolchains.project_command import Command
from bot.toolchains.project_folders import list_project_folders
from bot.toolchains.suites.conventions import SuiteConventions
from bot.toolchains.toolchain import BasicToolchain, ProjectFiles

_LACKS_PESTER = "-not @(Get-Module -ListAvailable Pester).Where({ $_.Version.Major -ge 5 })"
"""Windows comes with Pester 3, which cannot run today's tests."""
_INSTALL = "Install-Module Pester -MinimumVersion 5.0 -Scope CurrentUser -Force -SkipPublisherCheck"
_INSTALL_PROVIDER = "Install-PackageProvider NuGet -Scope CurrentUser -Force"
"""Without this provider, Windows PowerShell asks a question in spite of ``-Force``, and fails."""
_TEST = "Invoke-Pester -Configuration @{ Run = @{ Exit = $true }; Output = @{ Verbosity = 'Detailed' } }"
"""Unlike the option ``-CI``, this writes no report into the working tree."""


class Pester(BasicToolchain):
    name = "pester"
    suite = SuiteConventions()
    manifests = ()

    def is_used(self, files: ProjectFiles) -> bool:
        return any(path.lower().endswith(".tests.ps1") for path in files.paths)

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        program = next(filter(has_program, POWERSHELL_PROGRAMS), None)
        if program is None:
            return None
        start = (program, *POWERSHELL_OPTIONS)
        install = f"{_INSTALL_PROVIDER}; {_INSTALL}" if program == "powershell" else _INSTALL
        return Proposal(
            setup=((*start, f"if ({_LACKS_PESTER}) {{ {install} }}"),),
            checks=(Check(CheckKind.TESTS, (*start, _TEST), is_default=True),),
            # Pester looks for tests in all subfolders.
            members=tuple(list_project_folders(files, bool)),
        )

    def is_install_command(self, command: Command) -> bool:
        return any("Install-Module" in word for word in command)
