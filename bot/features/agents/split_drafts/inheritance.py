"""Keeps the dependency order of a draft when some of its issues are dropped or unticked. Pure."""

from collections.abc import Collection, Iterator, Mapping, Sequence

NeedsByKey = Mapping[str, Sequence[str]]
"""Maps the key of each proposed issue to what it needs: other keys, and names of existing items."""


def inherit_needs(kept: NeedsByKey, absent: NeedsByKey) -> dict[str, tuple[str, ...]]:
    """Return the needs of the ``kept`` issues, with each ``absent`` issue replaced by what that issue needs.

    A need that would close a cycle is not inherited, so that leaving an issue out can break a cycle.
    """
    result = {key: [name for name in needs if name not in absent] for key, needs in kept.items()}
    for key, needs in kept.items():
        for skipped in list_absent_needs(needs, absent):
            for name in absent[skipped]:
                is_new = name not in absent and name not in result[key]
                if is_new and key not in _list_transitive_needs([name], result):
                    result[key].append(name)
    return {key: tuple(needs) for key, needs in result.items()}


def list_absent_needs(needs: Collection[str], absent: NeedsByKey) -> Iterator[str]:
    """List the ``absent`` issues that are among ``needs``, or that those need, at any depth."""
    return (name for name in _list_transitive_needs(needs, absent) if name in absent)


def _list_transitive_needs(names: Collection[str], needs: NeedsByKey) -> list[str]:
    """List ``names``, and everything that they need directly or indirectly."""
    reached = [*dict.fromkeys(names)]
    for name in reached:
        reached.extend(other for other in needs.get(name, ()) if other not in reached)
    return reached
