"""Makes or removes GitHub's own relation for a link. Relations that somebody else made are left alone.

GitHub keeps a set, so writes are idempotent. After a write of unknown outcome, a read is trusted only once the write
would be visible. An older GitHub Enterprise Server answers 404: then only the mirror is given up.
"""

from bot.features.native import dependency, sub_issue, wanted
from bot.features.native.facts import Mirror, MirrorEnded
from bot.features.native.relation import Seen, link_of
from bot.github.writes.classify import Denied, Later, Success, ask, failure
from bot.github.writes.repetition import slow_retry, too_soon
from bot.github.writes.task import Performed, Postponed, Result, Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.record.detail import Details
from bot.record.link import MirrorEnd
from bot.vocabulary import Instant, Relation

_LOOK = {Relation.PART_OF: sub_issue.look, Relation.DEPENDS_ON: dependency.look}


async def mirror(task: Task) -> Result:
    """Make or remove the relation, and say whose it is."""
    seen = await _look(task)
    if not isinstance(seen, Seen):
        return failure(task, seen)
    wait = too_soon(task, seen.at) or _lagging(task, seen)
    if wait is not None:
        return wait
    end = _already(task, seen)
    if end is not None:
        return Performed(200, as_of=task.as_of, already=True, details=Details(MirrorEnded(end)))
    meaning = await ask(task, seen.add if task.present else seen.remove)
    match meaning:
        case Success():
            end = MirrorEnd.MADE if task.present else MirrorEnd.GONE
            already = False
        case Denied(status=422) if task.present:
            return await _refused(task, meaning)
        case Denied(status=404 | 410) if not task.present:
            end = MirrorEnd.GONE
            already = True
        case _:
            return slow_retry(task, meaning)
    return Performed(
        meaning.status,
        as_of=task.as_of,
        already=already,
        request_id=meaning.request_id,
        details=Details(MirrorEnded(end)),
    )


async def _look(task: Task) -> Seen | Denied | Later:
    return await _LOOK[link_of(task).relation](task)


def _lagging(task: Task, seen: Seen) -> Postponed | None:
    """A list that suggests there is nothing to do may be stale and lack the previous action: read it again later."""
    if not seen.listed or seen.stands is not task.present or task.tries.uncertain:
        return None
    believed = Instant((task.tries.since or seen.at) + task.timeouts.settle)
    if seen.at >= believed:
        return None
    return Postponed("GitHub's list may be out of date", believed, uncertain=False, usual=True)


def _already(task: Task, seen: Seen) -> MirrorEnd | None:
    """The result if no write is needed. After an uncertain attempt, an existing relation counts as made by ecos."""
    if not task.present:
        return None if seen.stands else MirrorEnd.GONE
    if seen.stands:
        return MirrorEnd.MADE if task.tries.uncertain else MirrorEnd.THEIRS
    if seen.taken:
        return MirrorEnd.OTHER_PARENT
    return MirrorEnd.FULL if seen.full else None


async def _refused(task: Task, denied: Denied) -> Result:
    """GitHub refuses both a relation that exists and one that it does not allow; only the latter is a failure."""
    seen = await _look(task)
    if not isinstance(seen, Seen):
        return failure(task, seen)
    end = _already(task, seen) or MirrorEnd.REFUSED
    refusal = denied.reason if end is MirrorEnd.REFUSED else None
    return Performed(
        denied.status,
        as_of=task.as_of,
        already=True,
        request_id=denied.request_id,
        refusal=refusal,
        refused=refusal is not None,
        details=Details(MirrorEnded(end, refusal or "")),
    )


def _target(action: Mirror) -> str:
    """Each link has its own target. If one relation prevents another, its removal leads to a new try of the other."""
    relation = action.link.relation.value
    end = action.link.target
    return make_item_target(f"{relation}/{end.repo}/{end.number}")(action)


WRITES = (
    WriteKind(
        action=Mirror,
        target=_target,
        urgency=Urgency.KEPT,
        late_duplicate=LateWriteHarm.NONE,
        perform=mirror,
        describe=lambda action, log: (
            f"mirror on GitHub, or remove there: {log.format_link(action.link)}"
        ),
        worded=wanted.worded,
        shown=lambda action, audience: (
            f"(GitHub's own {'there' if wanted.wanted(action.link, audience.state) else 'not there'})"
        ),
        idle=wanted.nothing_to_do,
        grounds=wanted.grounds,
        serial=True,  # GitHub refuses additions to one parent that overlap
    ),
)
