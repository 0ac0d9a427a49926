"""Which failures a group survives, and whom its members have to trust."""

from collections import Counter
from collections.abc import Iterator
from itertools import accumulate
from math import ceil

from bot.cli.checkup.design.model import START_THE_BOT, Finding, Group, Level, Setup, unchecked
from bot.consensus.pbft.committee import faulty, quorum
from bot.orchestrator.inputs import name_lookup
from bot.state.model import State
from bot.state.repo_settings import get_check_level
from bot.vocabulary import CheckLevel

_EXECUTOR = "executor"
_NAME_THE_FILES = "Name the folder of the group's files with --group."
_THREE_MEMBERS = "Run three members; or give the ruleset a bypass, and accept this finding."
_ONE_PARTY = (
    "Let one party run all members, give each its own App and its own ecos, "
    "or use PBFT, which tolerates replicas that lie: see docs/machines.md#pbft."
)


def replicas(setup: Setup) -> Iterator[Finding]:
    group = setup.group
    if group is None:
        if not setup.ledger:
            reason = "There is no ledger and no file of a group, so one process is assumed."
            yield unchecked("group", reason, _NAME_THE_FILES)
        reason = (
            "One process survives no failure. After a restart it asks GitHub for what it missed."
        )
        yield Finding("tolerance", reason, level=Level.OK)
        yield from _gates(setup.state)
    elif group.engine is None:
        reason = "The ledger does not say whether the group uses Raft or etcd."
        yield unchecked("group", reason, _NAME_THE_FILES)
    elif group.engine == "pbft":
        yield from _pbft(group)
        yield from _gates(setup.state, "Give the ruleset a bypass, and accept this finding.")
    else:
        size = setup.members
        etcd = group.engine == "etcd"
        needed = 1 if etcd else size // 2 + 1
        reason = (
            f"With {'etcd' if etcd else 'Raft'}, {size - needed} of {size} members may fail "
            f"({', '.join(group.machines)})."
        )
        yield Finding("tolerance", reason, level=Level.OK)
        yield from _etcd(group) if etcd else _even(size)
        yield from _machines(group, size - needed)
        yield from _down(group, needed)
        if size == needed:
            yield from _gates(setup.state)


def _pbft(group: Group) -> Iterator[Finding]:
    if not (size := len(group.machines)):
        yield unchecked(
            "group", "The ledger does not list the replicas of a PBFT group.", _NAME_THE_FILES
        )
        return
    reason = (
        f"With PBFT, {size - quorum(size)} of {size} replicas may fail, and {faulty(size)} may lie "
        f"({', '.join(group.machines)}). Nothing is written while the executor is down."
    )
    yield Finding("tolerance", reason, level=Level.OK)
    yield from _machines(group, size - quorum(size))
    if beside := [name for name, host in group.machines.items() if host == group.executor]:
        yield Finding(
            f"shared-machine:{_EXECUTOR}",
            f"The executor shares its machine with {', '.join(beside)}. Whoever controls it has the App's key.",
            "Give the executor a machine of its own: see docs/machines.md#pbft.",
        )
    if group.voting is not None and _EXECUTOR not in group.voting:
        reason = "The executor is down, so nothing is written."
        yield Finding(f"member-down:{_EXECUTOR}", reason, "Start it.", Level.WRONG)
    yield from _down(group, quorum(size), "Start it.")
    for name in group.liars:
        yield Finding(
            f"member-lied:{name}",
            f"{name} signed two votes that contradict each other.",
            "Replace it. `ecos group status` shows the proof.",
            Level.WRONG,
        )


def _even(size: int) -> Iterator[Finding]:
    if size % 2 == 0:
        yield Finding(
            f"even-members:{size}",
            f"{size} members survive no more failures than {size - 1}, since a majority is {size // 2 + 1}. "
            "One of them is wasted.",
            "Add a member or remove one: `ecos group add` or `remove`, or `ecos orchestrate --add` or `--remove`.",
        )


def _etcd(group: Group) -> Iterator[Finding]:
    yield unchecked(
        "etcd",
        "The group also needs a majority of etcd's nodes, which were not counted.",
        "See that `etcdctl member list` shows three or five, on different machines.",
    )
    if not group.endpoints:
        yield unchecked("endpoints", "The addresses of etcd are not known.", _NAME_THE_FILES)
    elif len({*group.endpoints}) == 1:
        yield Finding(
            "one-endpoint",
            "The group knows one address of etcd, and stops when that one fails.",
            "List all nodes under `endpoints` in each member's file.",
        )


def _machines(group: Group, spare: int) -> Iterator[Finding]:
    if unknown := [name for name, host in group.machines.items() if host is None]:
        yield unchecked("machines", f"`listen` names no machine for {', '.join(unknown)}.")
    hosts = Counter(filter(None, group.machines.values())).most_common()
    sizes = [*(count for _, count in hosts), *(1 for _ in unknown)]
    survived = sum(lost <= spare for lost in accumulate(sizes))
    for host in (host for host, count in hosts if count > 1):
        names = ", ".join(name for name, at in group.machines.items() if at == host)
        effect = f"Only {survived} of the {len(sizes)} machines may fail."
        yield Finding(
            f"shared-machine:{host}",
            f"{names} run on {host} and fail with it. "
            + (effect if survived else "The loss of one machine can stop the group."),
            "Give each member a machine of its own: see docs/machines.md.",
        )


def _down(group: Group, needed: int, mend: str = "Start it, or remove it.") -> Iterator[Finding]:
    if group.voting is None:
        yield unchecked("members", "No running member said who is up.", START_THE_BOT)
        return
    spare = len(group.voting & group.machines.keys()) - needed
    effect = (
        f"{spare or 'No'} more may fail." if spare >= 0 else "Too few are up to decide anything."
    )
    for name in sorted(group.machines.keys() - group.voting):
        yield Finding(
            f"member-down:{name}",
            f"{name} is down or still joins. {effect}",
            f"{mend} `ecos group status` says more.",
            Level.WARN if spare >= 0 else Level.WRONG,
        )


def _gates(state: State, mend: str = _THREE_MEMBERS) -> Iterator[Finding]:
    checks = state.policy.checks
    levels: set[CheckLevel | None] = {get_check_level(state, repo) for repo in state.repositories}
    if CheckLevel.GATE in (levels or {checks.default, *dict(checks.named).values()}):
        yield Finding(
            "gate-without-spare",
            "`checks: gate` is set, and one failure stops ecos. Where its check is required, nobody can merge then.",
            mend,
        )


def trust(setup: Setup) -> Iterator[Finding]:
    if setup.group is not None and setup.group.engine == "pbft":
        yield _pbft_trust(len(setup.group.machines), setup.parties)
        return
    risk = "Each member has the App's key and the whole log, and the others believe what it says."
    if setup.parties is not None and setup.parties > 1:
        reason = f"{setup.parties} parties that do not trust each other run ecos. {risk}"
        yield Finding("distrust:parties", reason, _ONE_PARTY, Level.WRONG)
    if setup.parties is not None or setup.group is None or setup.members == 1:
        return
    hosts = {*setup.group.machines.values()}
    sides = _sides(setup.state)
    if len(hosts) == 1 and None not in hosts:
        return
    if len(sides) > 1:
        yield Finding(
            "distrust:owners",
            f"The group serves owners that no `trust` connects ({'; '.join(sides)}), "
            f"so different parties may run its members. {risk}",
            f"{_ONE_PARTY} If one party runs all, say so with --parties 1.",
        )
    else:
        mend = "Say with --parties how many parties that do not trust each other run them."
        yield unchecked("parties", "No setting says who runs the members.", mend)


def _pbft_trust(size: int, parties: int | None) -> Finding:
    if parties is None or parties == 1 or not size or ceil(size / parties) <= faulty(size):
        reason = "With PBFT, only the executor has the App's key. Whoever runs it is trusted."
        return Finding("trust", reason, level=Level.OK)
    return Finding(
        "distrust:parties",
        f"One of {parties} parties runs at least {ceil(size / parties)} of the {size} replicas, "
        f"and only {faulty(size)} may lie.",
        "Let four or more parties run the replicas, each fewer than a third of them.",
        Level.WRONG,
    )


def _sides(state: State) -> list[str]:
    """The owners; those that ``trust`` connects, also through others, are one side."""
    sides = [{owner} for owner in name_lookup.list_ecosystem_owners(state)]
    for repositories in state.policy.trust:
        owners = {one.owner.casefold() for one in repositories}
        joined = {owner for side in sides if side & owners for owner in side}
        sides = [joined, *(side for side in sides if not side & owners)]
    return sorted(", ".join(sorted(side)) for side in sides if side)
