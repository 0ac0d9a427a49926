"""The usual names of tests in languages that have no row in the table of toolchains."""

import fnmatch
import posixpath
from collections.abc import Collection, Iterator

from bot.toolchains.suites.calls import Call, StartedFile, Step, UsedFiles, name_program
from bot.toolchains.suites.change import CommitFiles, FileRole
from bot.toolchains.suites.conventions import SuiteConventions
from bot.toolchains.suites.pester_output import PESTER_READER
from bot.toolchains.suites.tap import TAP_READER

_SUFFIXES = (
    *(".java", ".kt", ".scala", ".groovy", ".cs", ".fs", ".vb", ".swift", ".m", ".dart", ".php", ".rb", ".pl", ".lua"),
    *(".c", ".h", ".cc", ".cpp", ".hpp", ".ex", ".exs", ".erl", ".hs", ".ml", ".clj", ".jl", ".R", ".zig", ".sql"),
    *(".sh", ".ps1", ".psm1", ".cmd", ".bat"),
)
_BUILD_FILES: dict[str, Collection[str]] = {
    **dict.fromkeys(("mvn", "mvnw"), ("*pom.xml",)),
    **dict.fromkeys(("gradle", "gradlew"), ("*.gradle", "*.gradle.kts")),
    **dict.fromkeys(("cmake", "ctest"), ("*CMakeLists.txt",)),
    "dotnet": ("*.??proj", "*.sln", "*.slnx", "*.props"),
    "composer": ("composer.json",),
    "deno": ("deno.json*",),
    "mix": ("mix.exs",),
    "rake": ("Rakefile",),
}
"""The files of each program in which ecos cannot tell the settings of tests from the others."""


def _follow_build(call: Call, _files: CommitFiles) -> Iterator[Step]:
    for pattern in _BUILD_FILES[name_program(call.words[0])]:
        yield UsedFiles(call.locate(pattern), FileRole.UNTOLD)


def _list_modules(call: Call, files: CommitFiles) -> Iterator[str]:
    """Yield the build files at and below the folder of a build that takes its modules along."""
    call = call.enter_folder(("-p", "--project-dir", "-f", "--file"))
    folder = posixpath.dirname(call.folder) if call.folder in files.paths else call.folder
    for pattern in _BUILD_FILES[name_program(call.words[0])]:
        yield from fnmatch.filter(files.paths, posixpath.join(folder, pattern))


def _follow_interpreter(call: Call, _files: CommitFiles) -> Iterator[Step]:
    if not {"-c", "-l"} & set(call.words):
        for script in call.list_operands()[:1]:
            yield StartedFile(call.locate(script), call.folder)


OTHER_SUITES = SuiteConventions(
    source_suffixes=_SUFFIXES,
    test_patterns=(
        *(stem + suffix for stem in ("test_*", "*_test", "*_spec", "*Test", "*Tests") for suffix in _SUFFIXES),
        *("*.bats", "*.feature", "*.golden", "*.snap"),
    ),
    configuration_patterns=(".rspec", "spec_helper.rb", "phpunit.xml*", "*.runsettings", "testng.xml"),
    package_manifests=("pom.xml", "build.gradle*", "*.csproj", "composer.json", "Gemfile", "mix.exs", "pubspec.yaml"),
    reach=dict.fromkeys(("mvn", "mvnw", "gradle", "gradlew", "dotnet"), _list_modules),
    programs={
        **dict.fromkeys(_BUILD_FILES, _follow_build),
        **dict.fromkeys(("ruby", "perl", "php", "lua"), _follow_interpreter),
    },
    test_heading_pattern=r"""(?:[Ii]t|test)[ (](?P<quote>["'])(?P<name>.+?)(?P=quote)""",
    readers={"bats": TAP_READER, "invoke-pester": PESTER_READER},
)
