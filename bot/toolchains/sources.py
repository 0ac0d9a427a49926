"""Defines the sources that a library names for its packages, and the refusal of a link that would lose one.

An installer reads such a source only where the library is developed. Elsewhere it takes the package of the same name
from its usual registry, so a link takes no new package from there that a lost source may have.
"""

import posixpath
import re
from collections.abc import Iterable

from bot.basics.record import Record
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import ProjectFiles

ALL_PACKAGES = "*"
NAMESAKE_WARNING = "A registry's package of the same name may be a stranger's."
"""The sentence by which the runner recognises a refusal. The scripts of the links repeat it."""
_ADDRESS = re.compile(r"""\b(?:https?|file)://[^\s"'`,;\]]+""")


class Source(Record):
    """An index, a registry, an address or an override from which a library takes packages."""

    place: str
    """The file that names it. A refusal names this, since an address may have a secret."""
    packages: str = ALL_PACKAGES
    """The name of one package, or the start of several names with ``*`` after it."""
    address: str = ""
    """The address of an index or registry. Without one, no setting of a project can stand for this source."""
    is_default: bool = False
    """Whether it is the index that is searched last, after all that the library adds."""


def list_addresses(text: str) -> list[str]:
    """List the addresses in ``text``, without credentials and without a slash at the end."""
    return [re.sub(r"(?<=://)[^/]*@", "", address).rstrip("/") for address in _ADDRESS.findall(text)]


def list_index_sources(
    place: str, text: str, packages: str = ALL_PACKAGES, *, is_default: bool = False
) -> list[Source]:
    """Return a source for each address in the value of a setting, or an unknown one if it has none."""
    return [Source(place, packages, address, is_default) for address in list_addresses(text) or [""]]


def may_lose_any(sources: Iterable[Source], project: ProjectFiles) -> bool:
    """Return whether any of ``sources`` is more than a registry that the project's lock file of the same name has."""
    locks = {name: text for name, text in project.texts.items() if "lock" in name}
    return any(
        not source.address or source.address not in locks.get(posixpath.basename(source.place), "")
        for source in sources
    )


def refuse_link(package: str, new_packages: Iterable[str], places: Iterable[str], advice: str) -> Command:
    """Return a command that says why ``package`` is not linked, and fails."""
    message = (
        f"ecos cannot link {package}, since it would get {', '.join(sorted(new_packages))} from the registry, "
        f"but names another source in {', '.join(sorted({*places}))}. {NAMESAKE_WARNING} {advice}"
    )
    # Neither cargo nor Go has a command that prints a text and fails.
    return ("git", "-c", 'alias.refuse=!echo "$1" >&2; false', "refuse", message)
