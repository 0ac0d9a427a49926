"""``ecos leave``: shows what ecos put on GitHub, asks, and has the running bot remove it.

Ending the adoption removes what ecos keeps up to date. One ``ThreadLeft`` for each thread removes the rest. Both are in
the log, so the bot goes on if this command is interrupted.
"""

import time
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import click

from bot.cli.admin.footprint import EDITED, Footprint, Thing
from bot.cli.client.ledger import opened_ledger
from bot.cli.client.local_bot import address
from bot.cli.client.loopback import ready, speak
from bot.cli.output.formatting import show, show_result
from bot.cli.terminal import confirm, json_option, pass_environment
from bot.errors import UserMistake
from bot.orchestrator.runtime.recovery import recover_state
from bot.record import codec
from bot.record.leaving import DeleteReplies, ThreadLeft
from bot.state.feature_tables.adoption import is_stopped_by_operator
from bot.state.feature_tables.standing_back import require_not_standing_back
from bot.state.model import State
from bot.state.reach import is_action_out_of_reach, is_cause_out_of_reach
from bot.vocabulary import IssueId

SHOWN = 5
"""Items that are named for each kind; ``--json`` names all."""
AT_ONCE = 100
"""Things per request: both a request and an entry of the log have a maximum size."""
PAUSE = 0.5
"""Seconds between two looks at the ledger."""
PROGRESS = 20
"""Looks between two lines of progress."""
STALLED = 240
"""Looks without progress after which the command stops waiting."""
BY_ADOPTION = ("roll-up", "run comment", "label", "sub-issue", "dependency")
NOT_REMOVABLE = (
    "GitHub cannot remove checks, events in the timelines of issues, earlier versions of descriptions, and "
    "notifications. Closed issues stay closed, and labels stay in each repository's list of labels. "
    "An App cannot remove the reactions that ecos made with your token."
)
NEXT = (
    "ecos no longer writes by itself; `ecos adopt` starts again. It answers commands until you stop it, or "
    "uninstall the App. If a ruleset requires the check `ecos / dependencies`, remove it there, or no pull "
    "request can be merged."
)


@dataclass(slots=True)
class Ledger:
    """What the ledger said at the last look."""

    environment: Mapping[str, str]
    footprint: Footprint = field(default_factory=Footprint)
    state: State = field(default_factory=State)
    things: list[Thing] = field(default_factory=list)

    def look(self) -> None:
        with opened_ledger(self.environment) as history:
            if history.head().index != self.state.applied:
                self.state = recover_state(history)
                found = self.footprint.things(history, self.state)
                self.things = sorted(found, key=lambda one: (one.kind, one.item, one.name))

    @property
    def removable(self) -> list[Thing]:
        return [one for one in self.things if not one.stays]

    @property
    def staying(self) -> list[Thing]:
        return [one for one in self.things if one.stays]

    @property
    def stopped(self) -> bool:
        homes = self.state.repositories.items()
        served = (repo for repo, home in homes if home.installation and not home.is_out_of_reach)
        return all(is_stopped_by_operator(repo, self.state) for repo in served)

    @property
    def pending(self) -> int:
        """Decisions and writes that the bot still has to make."""
        state = self.state
        writes = (
            one.settle_at is None or isinstance(one.action, DeleteReplies)
            for one in state.outbox.values()
            if not is_action_out_of_reach(one, state)
        )
        causes = (
            cause for cause in state.waiting.values() if not is_cause_out_of_reach(cause, state)
        )
        return sum(writes) + sum(cause.parked is None for cause in causes)

    def name(self, item: IssueId) -> str:
        home = self.state.repositories.get(item.repo)
        return f"{home.snapshot.name if home else f'repository {item.repo}'}#{item.number}"


@click.command("leave")
@click.option("--yes", is_flag=True, help="Remove without a question, as a script has to.")
@json_option("Print one JSON object that lists everything.")
@pass_environment
def leave_command(environment: Mapping[str, str], yes: bool) -> int:
    """Show what ecos put on GitHub, and remove it after confirmation.

    It removes roll-ups, comments, reactions, labels, sections, sub-issues, dependencies and assignments in all
    repositories, and ends claims, drafts and the adoption. What people made or edited stays. The bot must run. If the
    command is interrupted, the bot goes on; run it again to see what is left.
    """
    ledger = Ledger(environment)
    ledger.look()
    found = ledger.removable
    done = False
    try:
        show("\n".join(_preview(ledger)))
        if found or not ledger.stopped:
            address(environment)  # fail before the question if no bot runs
            require_not_standing_back(ledger.state)
            if not yes:
                confirm("Remove this, and stop ecos from writing by itself?", "removed")
            _remove(ledger)
        done = ledger.stopped and not ledger.removable
    finally:
        lists = {"found": found, "remaining": ledger.removable, "stays": ledger.staying}
        named = {key: [_json(thing, ledger) for thing in things] for key, things in lists.items()}
        show_result({"done": done, **named, "note": NOT_REMOVABLE})
    if found:
        show("\n".join(_result(ledger)))
    show(NEXT if ledger.stopped else "Somebody has adopted ecos again.")
    return 0 if done else 1


def _remove(ledger: Ledger) -> None:
    """The second round is for what the bot was still writing during the first.

    Sections that stay must not be kept up to date any more.
    """
    stop = speak(ledger.environment, {"words": ["adopt", "--stop"]})
    if not stop.get("done"):
        raise UserMistake(
            f"Nothing was removed: restart the bot with this version of ecos. It said: {stop.get('text')}"
        )
    asked: set[Thing] = set()
    sections = [one for one in ledger.staying if one.kind == "section" and one.stays == EDITED]
    for _ in range(2):
        new = [one for one in (*ledger.removable, *sections) if one not in asked]
        asked.update(new)
        for thread in _threads(new):
            speak(ledger.environment, {"leave": codec.dump(thread).decode()})
        if not _wait(ledger) or asked.issuperset(ledger.removable):
            return


def _threads(things: Sequence[Thing]) -> Iterator[ThreadLeft]:
    at = defaultdict[IssueId, list[Thing]](list)
    for one in things:
        if one.kind not in BY_ADOPTION:
            at[one.item].append(one)
    for item, here in at.items():
        for start in range(0, len(here), AT_ONCE):
            some = here[start : start + AT_ONCE]
            replies = tuple(one.reply for one in some if one.reply)
            yield ThreadLeft(item, replies, tuple(one.reaction for one in some if one.reaction))


def _wait(ledger: Ledger) -> bool:
    """Whether the bot has finished. Raises Outage if it stops."""
    last = None
    unchanged = 0
    looks = 0
    while unchanged < STALLED:
        ledger.look()
        now = ledger.pending, len(ledger.removable)
        unchanged = unchanged + 1 if now == last else 0
        # Between two steps of the bot nothing is pending for a moment.
        if not ledger.pending and (not ledger.removable or unchanged >= 4):
            return True
        if looks % PROGRESS == 0 and ledger.removable:
            show(f"{len(ledger.removable)} to go", err=True)
        last = now
        looks = looks + 1
        ready(ledger.environment)
        time.sleep(PAUSE)
    return False


def _preview(ledger: Ledger) -> Iterator[str]:
    yield "To remove:" if ledger.removable else "There is nothing to remove."
    yield from _rows(ledger.removable, ledger)
    yield from _staying(ledger)
    yield NOT_REMOVABLE


def _result(ledger: Ledger) -> Iterator[str]:
    if not ledger.removable:
        yield "Removed."
    elif ledger.pending:
        yield "The bot waits for GitHub or its rate limit, and goes on by itself. Run `ecos leave` again later. Left:"
    else:
        yield "Not removed; `ecos why 'REPO#12'` says why:"
    yield from _rows(ledger.removable, ledger)
    yield from _staying(ledger)


def _staying(ledger: Ledger) -> Iterator[str]:
    for why in sorted({one.stays for one in ledger.staying}):
        yield f"Stays, because {why}:"
        yield from _rows([one for one in ledger.staying if one.stays == why], ledger)


def _rows(things: Sequence[Thing], ledger: Ledger) -> Iterator[str]:
    for kind in dict.fromkeys(one.kind for one in things):
        items = [one.item for one in things if one.kind == kind]
        names = [ledger.name(item) for item in dict.fromkeys(items)]
        more = f" and {len(names) - SHOWN} more" if names[SHOWN:] else ""
        yield f"  {kind}: {len(items)}, in {', '.join(names[:SHOWN])}{more}"


def _json(thing: Thing, ledger: Ledger) -> dict[str, Any]:
    name = ledger.name(thing.other) if thing.other else str(thing.name)
    why = {"why": thing.stays} if thing.stays else {}
    return {"kind": thing.kind, "item": ledger.name(thing.item), "name": name, **why}
