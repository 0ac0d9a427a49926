"""Creates or removes the native GitHub relation (sub-issue or dependency) that mirrors a link.

Relations that somebody else made are left alone. GitHub stores relations as a set, so the writes are
idempotent. After a write with an unknown outcome, a read is trusted only once that write would be visible. An
older GitHub Enterprise Server answers 404; then only the mirroring is given up.
"""

from bot.basics.vocabulary import Instant, Relation
from bot.features.plans.native import dependency, mirror_rules, sub_issue
from bot.features.plans.native.facts import MirrorEnded, MirrorLink
from bot.features.plans.native.relation import RelationStatus, get_mirrored_link
from bot.github.writes.classify import CallSuccess, PermanentRefusal, RetryLater, postpone_or_give_up, send_and_classify
from bot.github.writes.retry_timing import classify_failure_with_quiet_period, postpone_if_too_soon
from bot.github.writes.task import WritePerformed, WritePostponed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.record.detail import Details
from bot.record.link import MirrorEnd

_RELATION_FETCHERS = {
    Relation.PART_OF: sub_issue.fetch_sub_issue_status,
    Relation.DEPENDS_ON: dependency.fetch_dependency_state,
}
"""For each kind of relation, the function that reads its current status from GitHub."""


async def write_native_relation(task: WriteTask) -> WriteResult:
    """Create or remove the task's relation on GitHub, and report the result, including whether ecos made the
    relation.
    """
    status = await _fetch_relation_status(task)
    if not isinstance(status, RelationStatus):
        return postpone_or_give_up(task, status)
    postponement = postpone_if_too_soon(task, status.at) or _postpone_if_list_may_be_stale(task, status)
    if postponement is not None:
        return postponement
    result = _find_result_without_write(task, status)
    if result is not None:
        return WritePerformed(200, as_of=task.as_of, already=True, details=Details(MirrorEnded(result)))
    response = await send_and_classify(task, status.add if task.present else status.remove)
    match response:
        case CallSuccess():
            result = MirrorEnd.MADE if task.present else MirrorEnd.GONE
            already = False
        case PermanentRefusal(status=422) if task.present:
            return await _handle_refused_creation(task, response)
        case PermanentRefusal(status=404 | 410) if not task.present:
            result = MirrorEnd.GONE
            already = True
        case _:
            return classify_failure_with_quiet_period(task, response)
    return WritePerformed(
        response.status,
        as_of=task.as_of,
        already=already,
        request_id=response.request_id,
        details=Details(MirrorEnded(result)),
    )


async def _fetch_relation_status(task: WriteTask) -> RelationStatus | PermanentRefusal | RetryLater:
    """Read from GitHub whether the relation for the task's link exists."""
    return await _RELATION_FETCHERS[get_mirrored_link(task).relation](task)


def _postpone_if_list_may_be_stale(task: WriteTask, status: RelationStatus) -> WritePostponed | None:
    """Postpone the task if a list from GitHub suggests that there is nothing to do, but it is too early to trust it.

    The list may be stale and lack the effect of the previous action, so it is read again later.
    """
    if not status.listed or status.stands is not task.present or task.tries.uncertain:
        return None
    trusted_at = Instant((task.tries.since or status.at) + task.timeouts.settle)
    if status.at >= trusted_at:
        return None
    return WritePostponed("GitHub's list may be out of date", trusted_at, uncertain=False, usual=True)


def _find_result_without_write(task: WriteTask, status: RelationStatus) -> MirrorEnd | None:
    """Return the result of the task if no write is needed or possible, or ``None`` if ecos has to write.

    After an attempt with an uncertain outcome, an existing relation counts as made by ecos.
    """
    if not task.present:
        return None if status.stands else MirrorEnd.GONE
    if status.stands:
        return MirrorEnd.MADE if task.tries.uncertain else MirrorEnd.THEIRS
    if status.taken:
        return MirrorEnd.OTHER_PARENT
    return MirrorEnd.FULL if status.full else None


async def _handle_refused_creation(task: WriteTask, denied: PermanentRefusal) -> WriteResult:
    """Read the relation again to find out why GitHub refused to create it, and return the task's result.

    GitHub refuses both a relation that exists already and one that it does not allow. Only the latter is a
    failure.
    """
    status = await _fetch_relation_status(task)
    if not isinstance(status, RelationStatus):
        return postpone_or_give_up(task, status)
    result = _find_result_without_write(task, status) or MirrorEnd.REFUSED
    refusal = denied.reason if result is MirrorEnd.REFUSED else None
    return WritePerformed(
        denied.status,
        as_of=task.as_of,
        already=True,
        request_id=denied.request_id,
        refusal=refusal,
        refused=refusal is not None,
        details=Details(MirrorEnded(result, refusal or "")),
    )


def _build_write_target(action: MirrorLink) -> str:
    """Return the write target of a mirror action, which is different for each link.

    If one relation prevents another, its removal leads to a new attempt at the other.
    """
    relation = action.link.relation.value
    target_item = action.link.target
    return make_item_target(f"{relation}/{target_item.repo}/{target_item.number}")(action)


WRITES = (
    WriteKind(
        action=MirrorLink,
        target=_build_write_target,
        priority=WritePriority.KEPT,
        late_write_harm=LateWriteHarm.NONE,
        perform=write_native_relation,
        describe=lambda action, log: f"mirror on GitHub, or remove there: {log.format_link(action.link)}",
        render=mirror_rules.prepare_mirror_task,
        render_preview=lambda action, audience: (
            f"(GitHub's own {'there' if mirror_rules.should_mirror(action.link, audience.state) else 'not there'})"
        ),
        skip_if_unneeded=mirror_rules.build_receipt_without_call,
        refusal_inputs=mirror_rules.collect_refusal_inputs,
        is_serial=True,  # GitHub refuses additions to one parent that overlap
    ),
)
