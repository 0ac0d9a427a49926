"""Chooses which pins of a request npm or pnpm moves, and in which way."""

from collections.abc import Callable, Iterable
from copy import replace

from bot.toolchains.node.committed_builds import prepare_with_committed_builds
from bot.toolchains.node.moves import Targets, describe_conflict
from bot.toolchains.toolchain import MoveRequest, PinMove, ProjectFiles


def prepare_node_moves(
    request: MoveRequest,
    declared: Iterable[tuple[str, str]],
    find_refusal: Callable[[ProjectFiles, str], str],
    prepare_move: Callable[[MoveRequest, Targets], PinMove],
) -> PinMove:
    """Let ``prepare_move`` move the pins that have no refusal, unless a ``declared`` range excludes a target."""
    targets = {target.pin.package: target for target in request.targets}
    refusals = {name: refusal for name in targets if (refusal := find_refusal(request.files, name))}
    targets = {name: target for name, target in targets.items() if name not in refusals}
    conflict = describe_conflict(targets, declared)
    if conflict or not targets:
        return PinMove(refusals=refusals, conflict=conflict)
    commits_builds = request.commits_builds and not all(target.target for target in targets.values())
    move = (
        prepare_with_committed_builds(prepare_move, request, targets)
        if commits_builds
        else prepare_move(request, targets)
    )
    return replace(move, refusals=refusals)
