"""Simulates four weeks of ecos on a laptop from a seed, and replays the same acts against a bot that is always on."""

from copy import replace
from dataclasses import dataclass
from random import Random

from bot.basics.vocabulary import DAY, FOREVER, HOUR, Instant
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.store import Store
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.runner_api.agent_tools import Next
from bot.state.feature_tables.standing_back import STANDING_BACK_MESSAGE, is_standing_back
from tests.features.upkeep.standing_back.harness import run_together, take_over
from tests.features.weeks.laptop import POLICY, Laptop, SharedConnection, make_world
from tests.features.weeks.people import People, find_issue, get_repository_name, perform_user_act
from tests.lab.sandbox.client import START
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

DAYS, SECOND = 28, 1_000
SETTLE_TIME_MS = 60 * SECOND
"""The time within which every active repository is polled and its new commands are answered."""


@dataclass
class Period:
    """A span of virtual time. A bound that has not been reached yet is ``FOREVER``."""

    start: Instant = FOREVER
    end: Instant = FOREVER

    def overlaps(self, start, end):
        return start <= self.end and end >= self.start


@dataclass
class Start:
    """A record that the agent was given an issue to work on."""

    item: str
    """The title of the issue."""
    at: Instant
    woke: Instant
    """The time since which ecos had been running."""
    store: Store
    """The state of GitHub at the moment when the agent got the issue."""


class FourWeekSimulation:
    """Simulates four weeks in which people act on GitHub and ecos runs on a laptop only now and then.

    ``narrow`` is the period in which the token could not access one repository. ``lost`` is the period from
    the backup to its restore. ``copied`` is the period in which a second installation ran, and
    ``has_new_folder`` says whether that one began with a new data folder.

    ``unnoticed`` lists the periods in which both installations could write: from the start of the second
    until one of the two stood back, and again from a restore that made the laptop forget that.
    """

    def __init__(self, seed):
        self.seed, self.dice = seed, Random(seed)
        self.world, self.line = make_world(), SharedConnection()
        self.people = People(self.world, self.dice)
        self.now = self._woke = START
        self.laptop, self._second, self._backup, self._request = (self._create_installation(), None, None, None)
        self.installations = [self.laptop]
        self.narrow, self.lost, self.copied = Period(), Period(), Period()
        self.has_new_folder = False
        self.unnoticed, self.starts, self.diary, self.causes = [], [], [], []

    def play(self):
        """Simulate all four weeks, let the laptop catch up, and collect the decisions of all installations."""
        dice = self.dice
        self._run(SETTLE_TIME_MS)
        holiday = range(3, 20) if dice.random() < 0.1 else ()
        workdays = [day for day in range(DAYS) if day % 7 < 5 and day not in holiday]
        mishaps = self._schedule_disruptions(workdays)
        for day in range(DAYS):
            self._simulate_offline_period(START + day * DAY + 2 * HOUR)
            if day in workdays:
                self._wake()
                for mishap in mishaps.get(day, ()):
                    self._record_event(mishap.__name__.strip("_"))
                    mishap()
                self._simulate_workday()
        self._simulate_offline_period(START + DAYS * DAY)
        self._wake()
        self.settle()
        self.causes = [cause for installation in self.installations for cause in installation.list_causes()]
        return self

    def settle(self):
        """Run until the laptop has polled every repository and has finished its work."""
        self._run(SETTLE_TIME_MS + PollingSettings().quiet)
        self.laptop.run_until_idle(HOUR)
        self.now = self.laptop.now

    def had_two_writers(self, at):
        """Return whether two installations could both write at the time ``at``."""
        return any(period.overlaps(at, at) for period in self.unnoticed)

    def _end_two_writer_periods(self):
        for period in self.unnoticed:
            if period.end == FOREVER:
                period.end = self.now
                self._record_event("one copy is left to write")

    def _schedule_disruptions(self, workdays):
        """Return by day the methods that begin and end the narrowed token, the data loss and the second installation.

        Each disruption begins on a workday and ends a few workdays later. They may overlap.
        """
        mishaps = {}
        for begin, end in (
            (self._narrow_token, self._widen_token),
            (self._back_up, self._restore),
            (self._start_second, self._remove_second),
        ):
            first = self.dice.randrange(len(workdays) - 1)
            last = min(first + self.dice.randint(1, 4), len(workdays) - 1)
            mishaps.setdefault(workdays[first], []).append(begin)
            mishaps.setdefault(workdays[last], []).append(end)
        return mishaps

    def _simulate_offline_period(self, morning):
        """Advance to ``morning`` while no installation runs, and let people act once or twice in that time."""
        moments = range(self.now + 2 * SECOND, morning, 2 * SECOND)
        for at in sorted(self.dice.sample(moments, self.dice.randint(1, 2))):
            self.now = Instant(at)
            self.people.do_something(self.now)
        self.now = Instant(morning + 2 * SECOND)

    def _wake(self):
        """Wake the running installations. One time in four, the laptop's ecos is restarted too."""
        self._woke = self.now
        is_start = self.dice.random() < 0.25
        self._record_event("start" if is_start else "wake")
        for installation in self._list_running():
            installation.now = self.now
        if is_start:
            self._restart(self.laptop)

    def _simulate_workday(self):
        """Run ecos for some seconds, in which a person acts. The agent may ask for work first.

        The laptop then goes to sleep at a random moment.
        """
        if self._request is None and self.dice.random() < 0.4:
            self._request = self.laptop.start_call("kilo", Next(wait=20))
            self._request.add_done_callback(self._record_agent_start)
        self._run(self.dice.randint(3, 15) * SECOND)
        self.people.do_something(self.now)
        self._run(self.dice.randint(2, 20) * SECOND)

    def _record_agent_start(self, request):
        """Record the issue that the agent got, if its request for work succeeded."""
        self._request = None
        if request.cancelled() or str(request.exception()) == STANDING_BACK_MESSAGE:
            return
        if request.result().get("token"):
            title = self.world.store.issues[self.laptop.get_item_id(request.result()["item"])].title
            self.starts.append(Start(title, self.laptop.now, self._woke, self.world.store))

    def _run(self, duration):
        """Run the installations for ``duration``. Then Nora deletes duplicates and closes the issues that the
        agent got.
        """
        earlier_starts = len(self.starts)
        for _ in range(duration // SECOND):
            run_together(*self._list_running(), duration=SECOND)
            self.now = self.laptop.now
            if self._second and any(is_standing_back(installation.state) for installation in self._list_running()):
                self._end_two_writer_periods()
        self._delete_duplicates()
        for start in self.starts[earlier_starts:]:  # Nora merges the agent's work.
            if find_issue(self.world.store, start.item).open:
                self.people.do(self.now, "close", start.item)

    def _delete_duplicates(self):
        """Let Nora delete the second of two issues that both installations filed before one stood back."""
        store, titles = self.world.store, set()
        for issue in sorted(store.issues.values(), key=lambda issue: issue.at):
            if not self.had_two_writers(issue.created_at):
                continue
            if issue.title in titles:
                self._record_event(f"the duplicate of {issue.title!r} is deleted")
                home = get_repository_name(store, issue.at.repo)
                self.world.act(acts.DeleteIssue("nora", home, issue.at.number), self.now)
            titles.add(issue.title)

    def _list_running(self):
        return [self.laptop, self._second] if self._second else [self.laptop]

    def _create_installation(self, folder=None):
        return Laptop(self.world, self.line, self.seed, self.now, folder)

    def _restart(self, installation):
        installation.crash_and_restart()
        self.now = installation.now
        if installation is self.laptop:
            self._request = None

    def _record_event(self, event):
        """Add an event to the timeline that a failure prints."""
        self.diary.append((self.now, event))

    def _narrow_token(self):
        self.line.is_narrow, self.narrow.start = True, self.now
        for installation in self._list_running():
            self._restart(installation)

    def _widen_token(self):
        self.line.is_narrow, self.narrow.end = False, self.now
        for installation in self._list_running():
            self._restart(installation)

    def _back_up(self):
        self._backup, self.lost.start = self.laptop.copy_folder(), self.now

    def _restore(self):
        self.laptop.shut_down()
        self.laptop, self._request, self.lost.end = (self._create_installation(self._backup), None, self.now)
        self.installations.append(self.laptop)
        if self._second:
            self.unnoticed.append(Period(self.now))

    def _start_second(self):
        """Start a second installation, with a copied or a new data folder.

        The laptop answers all commands first, since a new installation answers nothing from before its start.
        """
        self._run(25 * SECOND)
        before = None
        while before != self._count_answers():
            before = self._count_answers()
            self._run(5 * SECOND)
        is_copy = self.dice.random() < 0.5
        self.has_new_folder = not is_copy
        self._record_event("with a copied folder" if is_copy else "with a new folder")
        self._second = self._create_installation(self.laptop.copy_folder() if is_copy else None)
        self.installations.append(self._second)
        self.copied.start = self.now
        self.unnoticed.append(Period(self.now))

    def _count_answers(self):
        """Count all comments and reactions on GitHub."""
        return len(self.world.store.comments) + len(self.world.store.reactions)

    def _remove_second(self):
        """Shut down the second installation after its last replies, and let the laptop take over if it stood back.

        Nora notices the advice in her laptop's log only after the next thing that somebody does.
        """
        self._run(SETTLE_TIME_MS)
        self._second.shut_down()
        self._second, self.copied.end = None, self.now
        self._end_two_writer_periods()
        if is_standing_back(self.laptop.state):
            self.people.do_something(self.now)
            self._run(15 * SECOND)
            self._record_event("takeover")
            take_over(self.laptop)
            self._run(5 * SECOND)

    def format_timeline(self):
        """Return all events and acts in order of time, as text for a failure message."""
        deeds = [(deed.at, f"  {deed}") for deed in self.people.deeds]
        lines = sorted([*self.diary, *deeds], key=lambda line: line[0])
        return "\n".join(f"{format_time(at)} {words}" for at, words in lines)


def format_time(at):
    """Format an instant as the day of the simulation and the seconds into that day."""
    day, rest = divmod(at - START, DAY)
    return f"day {day:2} +{rest // SECOND:5} s"


def replay_on_reference_bot(deeds, end):
    """Replay ``deeds`` against an always-on App that gets each webhook at once, and return its harness.

    Nobody adds reactions, and no webhook is lost.
    """
    course = SimulationSettings(limits=ReplicaLimits(reconcile=DAY, thumbs=DAY))
    twin = ReplicaHarness(course, policy=POLICY, store=make_world().store)
    for deed in deeds:
        _advance_clock(twin, deed.at)
        perform_user_act(twin.world, replace(deed, at=twin.now))
    _advance_clock(twin, end)
    return twin.wait(SETTLE_TIME_MS).run_until_idle()


def _advance_clock(twin, until):
    """Advance the reference bot to ``until``. It runs for at most ten seconds, and the idle rest is skipped."""
    twin.wait(max(0, min(until - twin.now, 10 * SECOND)))
    twin.now = max(twin.now, until)
