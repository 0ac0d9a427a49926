"""Keeps the order of a proposal when some of its issues are dropped or unticked. Pure."""

from collections.abc import Collection, Iterator, Mapping, Sequence

Needs = Mapping[str, Sequence[str]]
"""For the key of each issue, what it needs: other keys, and names of existing items."""


def inherit_needs(kept: Needs, absent: Needs) -> dict[str, tuple[str, ...]]:
    """Return the needs of the ``kept`` issues, with those of each ``absent`` issue in its place.

    A need that would close a cycle is not inherited, so that leaving an issue out can break one.
    """
    result = {key: [name for name in needs if name not in absent] for key, needs in kept.items()}
    for key, needs in kept.items():
        for skipped in list_skipped(needs, absent):
            for name in absent[skipped]:
                is_new = name not in absent and name not in result[key]
                if is_new and key not in _list_reached([name], result):
                    result[key].append(name)
    return {key: tuple(needs) for key, needs in result.items()}


def list_skipped(needs: Collection[str], absent: Needs) -> Iterator[str]:
    """List the ``absent`` issues that are among ``needs``, or that those need, at any depth."""
    return (name for name in _list_reached(needs, absent) if name in absent)


def _list_reached(names: Collection[str], needs: Needs) -> list[str]:
    """List ``names``, and all that they need."""
    reached = [*dict.fromkeys(names)]
    for name in reached:
        reached.extend(other for other in needs.get(name, ()) if other not in reached)
    return reached
