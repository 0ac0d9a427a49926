"""The command ``ecos leave``, which shows what ecos put on GitHub and, after confirmation, has the running
bot remove it.

Ending the adoption removes what ecos keeps up to date. One ``LeaveThreadRequested`` for each thread removes the rest.
Both are in the log, so the bot goes on if this command is interrupted.
"""

import time
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import click

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId
from bot.cli.admin.footprint import REASON_EDITED, CreatedObject, CreatedObjectTracker
from bot.cli.client.ledger import open_ledger_reader
from bot.cli.client.local_bot import read_bot_address
from bot.cli.client.loopback import fetch_readiness_checks, send_operator_request
from bot.cli.output.formatting import print_safe_text, show_result
from bot.cli.terminal import json_option, pass_environment, require_confirmation
from bot.orchestrator.runtime.recovery import recover_state
from bot.record import codec
from bot.record.leaving import DeleteReplies, LeaveThreadRequested
from bot.state.feature_tables.adoption import is_stopped_by_operator
from bot.state.feature_tables.standing_back import require_not_standing_back
from bot.state.model import State
from bot.state.reachability import is_action_out_of_reach, is_cause_out_of_reach

MAX_ITEMS_SHOWN = 5
"""The number of items that the output names for each kind of object. ``--json`` names all of them."""
MAX_OBJECTS_PER_REQUEST = 100
"""The number of objects that one request removes at most, since both a request and a log entry have a maximum size."""
POLL_INTERVAL_SECONDS = 0.5
"""The time between two reads of the ledger while the command waits for the bot."""
POLLS_PER_PROGRESS_LINE = 20
"""The number of reads of the ledger between two printed lines of progress."""
MAX_POLLS_WITHOUT_PROGRESS = 240
"""The number of reads of the ledger without progress after which the command stops waiting."""
KINDS_REMOVED_WITH_ADOPTION = ("roll-up", "run comment", "label", "sub-issue", "dependency")
"""The kinds of objects that the bot removes by itself when the adoption ends."""
NOT_REMOVABLE_NOTE = (
    "GitHub cannot remove checks, events in the timelines of issues, earlier versions of descriptions, and "
    "notifications. Closed issues stay closed, and labels stay in each repository's list of labels. "
    "An App cannot remove the reactions that ecos made with your token."
)
NEXT_STEPS_NOTE = (
    "ecos no longer writes by itself; `ecos adopt` starts again. It answers commands until you stop it, or "
    "uninstall the App. If a ruleset requires the check `ecos / dependencies`, remove it there, or no pull "
    "request can be merged."
)


@dataclass(slots=True)
class RemovalMonitor:
    """Watches the ledger during ``ecos leave``. It holds the state and ecos's objects on GitHub as of the
    last ``refresh``.
    """

    environment: Mapping[str, str]
    footprint: CreatedObjectTracker = field(default_factory=CreatedObjectTracker)
    state: State = field(default_factory=State)
    things: list[CreatedObject] = field(default_factory=list)
    """All objects that ecos has on GitHub, sorted by kind, item and name."""

    def refresh(self) -> None:
        """Read the state and the objects from the ledger again, if the log has changed."""
        with open_ledger_reader(self.environment) as history:
            if history.get_head().index != self.state.applied_index:
                self.state = recover_state(history)
                objects = self.footprint.list_objects(history, self.state)
                self.things = sorted(objects, key=lambda created: (created.kind, created.item, created.name))

    @property
    def removable_objects(self) -> list[CreatedObject]:
        return [created for created in self.things if not created.stays]

    @property
    def retained_objects(self) -> list[CreatedObject]:
        """The objects that stay on GitHub, for example because a person edited them."""
        return [created for created in self.things if created.stays]

    @property
    def is_stopped(self) -> bool:
        """Whether the operator has stopped ecos in every repository that it serves and can reach."""
        repositories = self.state.repositories.items()
        served = (
            repo for repo, repository in repositories if repository.installation and not repository.is_out_of_reach
        )
        return all(is_stopped_by_operator(repo, self.state) for repo in served)

    @property
    def pending_count(self) -> int:
        """The number of decisions and writes that the bot still has to make."""
        state = self.state
        writes = (
            pending_action.settle_at is None or isinstance(pending_action.action, DeleteReplies)
            for pending_action in state.outbox.values()
            if not is_action_out_of_reach(pending_action, state)
        )
        causes = (cause for cause in state.waiting_causes.values() if not is_cause_out_of_reach(cause, state))
        return sum(writes) + sum(cause.parked is None for cause in causes)

    def format_item(self, item: IssueId) -> str:
        """Return the item's name as ``owner/repo#12``, with the repository's id if its name is unknown."""
        repository = self.state.repositories.get(item.repo)
        return f"{repository.snapshot.name if repository else f'repository {item.repo}'}#{item.number}"


@click.command("leave")
@click.option("--yes", is_flag=True, help="Remove without a question, as a script has to.")
@json_option("Print one JSON object that lists everything.")
@pass_environment
def leave_command(environment: Mapping[str, str], yes: bool) -> int:
    """Show what ecos put on GitHub, and remove it after confirmation.

    It removes roll-ups, comments, reactions, labels, sections, sub-issues, dependencies and assignments in all
    repositories, and ends claims, drafts and `ecos adopt`. What people made or edited stays. The bot must run. If the
    command is interrupted, the bot goes on; run it again to see what is left.
    """
    monitor = RemovalMonitor(environment)
    monitor.refresh()
    initially_removable = monitor.removable_objects
    done = False
    try:
        print_safe_text("\n".join(_render_preview(monitor)))
        if initially_removable or not monitor.is_stopped:
            read_bot_address(environment)  # fail before the question if no bot runs
            require_not_standing_back(monitor.state)
            if not yes:
                require_confirmation("Remove this, and stop ecos from writing by itself?", "removed")
            _remove_objects(monitor)
        done = monitor.is_stopped and not monitor.removable_objects
    finally:
        lists = {
            "found": initially_removable,
            "remaining": monitor.removable_objects,
            "stays": monitor.retained_objects,
        }
        json_lists = {
            key: [_describe_as_json(created, monitor) for created in objects] for key, objects in lists.items()
        }
        show_result({"done": done, **json_lists, "note": NOT_REMOVABLE_NOTE})
    if initially_removable:
        print_safe_text("\n".join(_render_result(monitor)))
    print_safe_text(NEXT_STEPS_NOTE if monitor.is_stopped else "Somebody has run `ecos adopt` again.")
    return 0 if done else 1


def _remove_objects(monitor: RemovalMonitor) -> None:
    """End the adoption, ask the bot to remove all objects of ecos, and wait for it.

    There are up to two rounds. The second one is for what the bot was still writing during the first.
    Sections that stay because a person edited them are included in the requests, so that the bot no longer
    keeps them up to date.
    """
    stop_answer = send_operator_request(monitor.environment, {"words": ["adopt", "--stop"]})
    if not stop_answer.get("done"):
        raise UserMistake(
            f"Nothing was removed: restart the bot with this version of ecos. It said: {stop_answer.get('text')}"
        )
    requested: set[CreatedObject] = set()
    sections = [
        created for created in monitor.retained_objects if created.kind == "section" and created.stays == REASON_EDITED
    ]
    for _ in range(2):
        unrequested = [created for created in (*monitor.removable_objects, *sections) if created not in requested]
        requested.update(unrequested)
        for thread in _build_removal_requests(unrequested):
            send_operator_request(monitor.environment, {"leave": codec.encode_document(thread).decode()})
        if not _wait_for_removal(monitor) or requested.issuperset(monitor.removable_objects):
            return


def _build_removal_requests(objects: Sequence[CreatedObject]) -> Iterator[LeaveThreadRequested]:
    """Group ``objects`` by item, and yield a ``LeaveThreadRequested`` request for each batch of them.

    Objects that go away with the adoption need no request and are left out.
    """
    objects_by_item = defaultdict[IssueId, list[CreatedObject]](list)
    for created in objects:
        if created.kind not in KINDS_REMOVED_WITH_ADOPTION:
            objects_by_item[created.item].append(created)
    for item, item_objects in objects_by_item.items():
        for start in range(0, len(item_objects), MAX_OBJECTS_PER_REQUEST):
            batch = item_objects[start : start + MAX_OBJECTS_PER_REQUEST]
            replies = tuple(created.reply for created in batch if created.reply)
            yield LeaveThreadRequested(item, replies, tuple(created.reaction for created in batch if created.reaction))


def _wait_for_removal(monitor: RemovalMonitor) -> bool:
    """Poll the ledger until the bot has finished (True) or has made no progress for too long (False).

    Raises Outage if the bot stops.
    """
    last_counts = None
    unchanged_polls = 0
    polls = 0
    while unchanged_polls < MAX_POLLS_WITHOUT_PROGRESS:
        monitor.refresh()
        counts = monitor.pending_count, len(monitor.removable_objects)
        unchanged_polls = unchanged_polls + 1 if counts == last_counts else 0
        # Between two steps of the bot nothing is pending for a moment.
        if not monitor.pending_count and (not monitor.removable_objects or unchanged_polls >= 4):
            return True
        if polls % POLLS_PER_PROGRESS_LINE == 0 and monitor.removable_objects:
            print_safe_text(f"{len(monitor.removable_objects)} to go", err=True)
        last_counts = counts
        polls = polls + 1
        fetch_readiness_checks(monitor.environment)
        time.sleep(POLL_INTERVAL_SECONDS)
    return False


def _render_preview(monitor: RemovalMonitor) -> Iterator[str]:
    """Yield the lines that show, before the confirmation, what would be removed and what would stay."""
    yield "To remove:" if monitor.removable_objects else "There is nothing to remove."
    yield from _render_counts_by_kind(monitor.removable_objects, monitor)
    yield from _render_retained_objects(monitor)
    yield NOT_REMOVABLE_NOTE


def _render_result(monitor: RemovalMonitor) -> Iterator[str]:
    """Yield the lines that say whether everything was removed, and what is left."""
    if not monitor.removable_objects:
        yield "Removed."
    elif monitor.pending_count:
        yield "The bot waits for GitHub or its rate limit, and goes on by itself. Run `ecos leave` again later. Left:"
    else:
        yield "Not removed; `ecos why 'REPO#12'` says why:"
    yield from _render_counts_by_kind(monitor.removable_objects, monitor)
    yield from _render_retained_objects(monitor)


def _render_retained_objects(monitor: RemovalMonitor) -> Iterator[str]:
    """Yield the lines that list the objects that stay on GitHub, grouped by the reason."""
    for reason in sorted({created.stays for created in monitor.retained_objects}):
        yield f"Stays, because {reason}:"
        yield from _render_counts_by_kind(
            [created for created in monitor.retained_objects if created.stays == reason], monitor
        )


def _render_counts_by_kind(objects: Sequence[CreatedObject], monitor: RemovalMonitor) -> Iterator[str]:
    """Yield one line for each kind of object, with the number of objects and the first items that have one."""
    for kind in dict.fromkeys(created.kind for created in objects):
        items = [created.item for created in objects if created.kind == kind]
        names = [monitor.format_item(item) for item in dict.fromkeys(items)]
        more = f" and {len(names) - MAX_ITEMS_SHOWN} more" if names[MAX_ITEMS_SHOWN:] else ""
        yield f"  {kind}: {len(items)}, in {', '.join(names[:MAX_ITEMS_SHOWN])}{more}"


def _describe_as_json(created: CreatedObject, monitor: RemovalMonitor) -> dict[str, Any]:
    name = monitor.format_item(created.other) if created.other else str(created.name)
    reason_field = {"why": created.stays} if created.stays else {}
    return {"kind": created.kind, "item": monitor.format_item(created.item), "name": name, **reason_field}
