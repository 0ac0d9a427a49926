"""Applies the versions that a person names with ``ecos merge --release`` to the pins of a request. Pure."""

import re
from collections.abc import Sequence

from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import PinKind
from bot.config.values import quote_for_error
from bot.features.pulls.merging.request.arguments import NamedRelease
from bot.state.feature_tables.merges import LibraryPin, RequestedPull
from bot.state.model import State
from bot.toolchains.tags import VERSION_PATTERN


def apply_named_releases(
    pulls: Sequence[RequestedPull], releases: Sequence[NamedRelease], state: State
) -> tuple[RequestedPull, ...]:
    """Return ``pulls`` with the named version in each pin that one of ``releases`` is for. Raises UserMistake."""
    pins = [pin for requested in pulls for pin in requested.pins if pin.kind is PinKind.RELEASE]
    named_pins: dict[LibraryPin, LibraryPin] = {}
    for release in releases:
        version = release.version.removeprefix("v")
        if not re.fullmatch(VERSION_PATTERN, version):
            raise UserMistake(f"{quote_for_error(release.version)} is no version: write one such as 2.3.0")
        matching = [pin for pin in pins if release.library.casefold() in _list_names(pin, state)]
        if not matching:
            packages = ", ".join(sorted({pin.package for pin in pins}))
            remedy = f"name one of {packages}" if packages else "leave out --release"
            raise UserMistake(f"no pull request here needs a release of {quote_for_error(release.library)}: {remedy}")
        named_pins |= {pin: replace(pin, release=version) for pin in matching}
    return tuple(
        replace(requested, pins=tuple(named_pins.get(pin, pin) for pin in requested.pins)) for requested in pulls
    )


def _list_names(pin: LibraryPin, state: State) -> list[str]:
    """List the names, in lower case, by which a person may call the library of ``pin``."""
    names = [pin.package]
    if repository := state.repositories.get(pin.repo):
        names += str(repository.snapshot.name), repository.snapshot.name.name
    return [name.casefold() for name in names]
