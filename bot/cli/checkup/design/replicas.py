"""Checks which failures a group survives, and whom its members have to trust."""

from collections import Counter
from collections.abc import Iterator
from itertools import accumulate
from math import ceil

from bot.basics.vocabulary import CheckLevel
from bot.cli.checkup.design.model import (
    START_BOT_ADVICE,
    DesignDiagnosis,
    DiagnosisLevel,
    GroupLayout,
    InspectedSetup,
    report_unchecked,
)
from bot.consensus.pbft.committee import compute_max_faulty, compute_quorum_size
from bot.orchestrator.inputs import name_lookup
from bot.state.model import State
from bot.state.repo_settings import get_check_level

_EXECUTOR = "executor"
_NAME_GROUP_FOLDER_ADVICE = "Name the folder of the group's files with --group."
_THREE_MEMBERS_ADVICE = "Run three members; or give the ruleset a bypass, and accept this finding."
_ONE_PARTY_ADVICE = (
    "Let one party run all members, give each its own App and its own ecos, "
    "or use PBFT, which tolerates replicas that lie: see docs/reference/machines.md#pbft."
)


def check_fault_tolerance(setup: InspectedSetup) -> Iterator[DesignDiagnosis]:
    """Report how many members may fail, and what reduces that number, such as shared machines or members that
    are down.
    """
    group = setup.group
    if group is None:
        if not setup.ledger:
            reason = "There is no database and no file of a group, so one process is assumed."
            yield report_unchecked("group", reason, _NAME_GROUP_FOLDER_ADVICE)
        reason = "One process survives no failure. After a restart it asks GitHub for what it missed."
        yield DesignDiagnosis("tolerance", reason, level=DiagnosisLevel.OK)
        yield from _check_gate_without_spare(setup.state)
    elif group.engine is None:
        reason = "The database does not say whether the group uses Raft or etcd."
        yield report_unchecked("group", reason, _NAME_GROUP_FOLDER_ADVICE)
    elif group.engine == "pbft":
        yield from _check_pbft_tolerance(group)
        yield from _check_gate_without_spare(setup.state, "Give the ruleset a bypass, and accept this finding.")
    else:
        size = setup.acting_member_count
        etcd = group.engine == "etcd"
        needed = 1 if etcd else size // 2 + 1
        reason = (
            f"With {'etcd' if etcd else 'Raft'}, {size - needed} of {size} members may fail "
            f"({', '.join(group.machines)})."
        )
        yield DesignDiagnosis("tolerance", reason, level=DiagnosisLevel.OK)
        yield from _check_etcd_endpoints(group) if etcd else _check_even_member_count(size)
        yield from _check_shared_machines(group, size - needed)
        yield from _check_members_down(group, needed)
        if size == needed:
            yield from _check_gate_without_spare(setup.state)


def _check_pbft_tolerance(group: GroupLayout) -> Iterator[DesignDiagnosis]:
    if not (size := len(group.machines)):
        yield report_unchecked(
            "group", "The database does not list the replicas of a PBFT group.", _NAME_GROUP_FOLDER_ADVICE
        )
        return
    reason = (
        f"With PBFT, {size - compute_quorum_size(size)} of {size} replicas may fail, "
        f"and {compute_max_faulty(size)} may lie "
        f"({', '.join(group.machines)}). Nothing is written while the executor is down."
    )
    yield DesignDiagnosis("tolerance", reason, level=DiagnosisLevel.OK)
    yield from _check_shared_machines(group, size - compute_quorum_size(size))
    if replicas_beside_executor := [name for name, host in group.machines.items() if host == group.executor]:
        yield DesignDiagnosis(
            f"shared-machine:{_EXECUTOR}",
            f"The executor shares its machine with {', '.join(replicas_beside_executor)}. "
            "Whoever controls it has the App's key.",
            "Give the executor a machine of its own: see docs/reference/machines.md#pbft.",
        )
    if group.voting is not None and _EXECUTOR not in group.voting:
        reason = "The executor is down, so nothing is written."
        yield DesignDiagnosis(f"member-down:{_EXECUTOR}", reason, "Start it.", DiagnosisLevel.WRONG)
    yield from _check_members_down(group, compute_quorum_size(size), "Start it.")
    for name in group.liars:
        yield DesignDiagnosis(
            f"member-lied:{name}",
            f"{name} signed two votes that contradict each other.",
            "Replace it. `ecos group status` shows the proof.",
            DiagnosisLevel.WRONG,
        )


def _check_even_member_count(size: int) -> Iterator[DesignDiagnosis]:
    """Warn of an even number of Raft members, which survives no more failures than one member fewer."""
    if size % 2 == 0:
        yield DesignDiagnosis(
            f"even-members:{size}",
            f"{size} members survive no more failures than {size - 1}, since a majority is {size // 2 + 1}. "
            "One of them is wasted.",
            "Add a member or remove one: `ecos group add` or `remove`, or `ecos orchestrate --add` or `--remove`.",
        )


def _check_etcd_endpoints(group: GroupLayout) -> Iterator[DesignDiagnosis]:
    yield report_unchecked(
        "etcd",
        "The group also needs a majority of etcd's nodes, which were not counted.",
        "See that `etcdctl member list` shows three or five, on different machines.",
    )
    if not group.endpoints:
        yield report_unchecked("endpoints", "The addresses of etcd are not known.", _NAME_GROUP_FOLDER_ADVICE)
    elif len({*group.endpoints}) == 1:
        yield DesignDiagnosis(
            "one-endpoint",
            "The group knows one address of etcd, and stops when that one fails.",
            "List all nodes under `endpoints` in each member's file.",
        )


def _check_shared_machines(group: GroupLayout, spare: int) -> Iterator[DesignDiagnosis]:
    """Warn of each machine that runs several members. ``spare`` is the number of members that may fail."""
    if unknown := [name for name, host in group.machines.items() if host is None]:
        yield report_unchecked("machines", f"`listen` names no machine for {', '.join(unknown)}.")
    hosts = Counter(filter(None, group.machines.values())).most_common()
    sizes = [*(count for _, count in hosts), *(1 for _ in unknown)]
    survived = sum(lost <= spare for lost in accumulate(sizes))
    for host in (host for host, count in hosts if count > 1):
        names = ", ".join(name for name, member_host in group.machines.items() if member_host == host)
        effect = f"Only {survived} of the {len(sizes)} machines may fail."
        yield DesignDiagnosis(
            f"shared-machine:{host}",
            f"{names} run on {host} and fail with it. "
            + (effect if survived else "The loss of one machine can stop the group."),
            "Give each member a machine of its own: see docs/reference/machines.md.",
        )


def _check_members_down(
    group: GroupLayout, needed: int, advice: str = "Start it, or remove it."
) -> Iterator[DesignDiagnosis]:
    """Report each member that is down. That is an error if fewer than ``needed`` members are up."""
    if group.voting is None:
        yield report_unchecked("members", "No running member said who is up.", START_BOT_ADVICE)
        return
    spare = len(group.voting & group.machines.keys()) - needed
    effect = f"{spare or 'No'} more may fail." if spare >= 0 else "Too few are up to decide anything."
    for name in sorted(group.machines.keys() - group.voting):
        yield DesignDiagnosis(
            f"member-down:{name}",
            f"{name} is down or still joins. {effect}",
            f"{advice} `ecos group status` says more.",
            DiagnosisLevel.WARN if spare >= 0 else DiagnosisLevel.WRONG,
        )


def _check_gate_without_spare(state: State, advice: str = _THREE_MEMBERS_ADVICE) -> Iterator[DesignDiagnosis]:
    """Warn if ``checks: gate`` is in use. Call this only for a set-up that a single failure stops."""
    checks = state.policy.checks
    levels: set[CheckLevel | None] = {get_check_level(state, repo) for repo in state.repositories}
    if CheckLevel.GATE in (levels or {checks.default, *dict(checks.named).values()}):
        yield DesignDiagnosis(
            "gate-without-spare",
            "`checks: gate` is set, and one failure stops ecos. Where its check is required, nobody can merge then.",
            advice,
        )


def check_trust(setup: InspectedSetup) -> Iterator[DesignDiagnosis]:
    """Report if parties that do not trust each other run the members, or may do so, beyond what the group tolerates."""
    if setup.group is not None and setup.group.engine == "pbft":
        yield _check_pbft_trust(len(setup.group.machines), setup.parties)
        return
    risk = "Each member has the App's key and the whole log, and the others believe what it says."
    if setup.parties is not None and setup.parties > 1:
        reason = f"{setup.parties} parties that do not trust each other run ecos. {risk}"
        yield DesignDiagnosis("distrust:parties", reason, _ONE_PARTY_ADVICE, DiagnosisLevel.WRONG)
    if setup.parties is not None or setup.group is None or setup.acting_member_count == 1:
        return
    hosts = {*setup.group.machines.values()}
    sides = _group_owners_by_trust(setup.state)
    if len(hosts) == 1 and None not in hosts:
        return
    if len(sides) > 1:
        yield DesignDiagnosis(
            "distrust:owners",
            f"The group serves owners that no `trust` connects ({'; '.join(sides)}), "
            f"so different parties may run its members. {risk}",
            f"{_ONE_PARTY_ADVICE} If one party runs all, say so with --parties 1.",
        )
    else:
        advice = "Say with --parties how many parties that do not trust each other run them."
        yield report_unchecked("parties", "No setting says who runs the members.", advice)


def _check_pbft_trust(size: int, parties: int | None) -> DesignDiagnosis:
    """Check that, with the replicas spread evenly over ``parties``, no party runs more of them than may lie."""
    if parties is None or parties == 1 or not size or ceil(size / parties) <= compute_max_faulty(size):
        reason = "With PBFT, only the executor has the App's key. Whoever runs it is trusted."
        return DesignDiagnosis("trust", reason, level=DiagnosisLevel.OK)
    return DesignDiagnosis(
        "distrust:parties",
        f"One of {parties} parties runs at least {ceil(size / parties)} of the {size} replicas, "
        f"and only {compute_max_faulty(size)} may lie.",
        "Let four or more parties run the replicas, each fewer than a third of them.",
        DiagnosisLevel.WRONG,
    )


def _group_owners_by_trust(state: State) -> list[str]:
    """Return the owners in groups, each as a comma-separated list.

    Owners that the policy's ``trust`` connects, directly or through others, are in the same group.
    """
    sides = [{owner} for owner in name_lookup.list_ecosystem_owners(state)]
    for repositories in state.policy.trust:
        owners = {repository.owner.casefold() for repository in repositories}
        joined = {owner for side in sides if side & owners for owner in side}
        sides = [joined, *(side for side in sides if not side & owners)]
    return sorted(", ".join(sorted(side)) for side in sides if side)
