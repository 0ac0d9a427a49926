"""Plays four weeks of a laptop from a seed, and then the same deeds before a bot that is always on."""

from dataclasses import dataclass, replace
from random import Random

from bot.features.claims.tools.arguments import Next
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.store import Store
from bot.orchestrator.runtime.limits import Limits, PollingSettings
from bot.state.feature_tables.standing_back import STANDING_BACK_MESSAGE, is_standing_back
from bot.vocabulary import DAY, FOREVER, HOUR, Instant
from tests.features.standing_back.harness import run_together, take_over
from tests.features.weeks.laptop import POLICY, Laptop, Line, make_world
from tests.features.weeks.people import People, find_issue, name_repository, perform
from tests.lab.sandbox.client import START
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import Course

DAYS, SECOND = 28, 1_000
SETTLING = 60 * SECOND
"""In this time every active repository is polled, and what it shows is answered."""


@dataclass
class Period:
    start: Instant = FOREVER
    end: Instant = FOREVER

    def overlaps(self, start, end):
        return start <= self.end and end >= self.start


@dataclass
class Start:
    """The agent got the issue ``item``. ``woke``: since when ecos was running. ``store``: GitHub at that moment."""

    item: str
    at: Instant
    woke: Instant
    store: Store


class Weeks:
    """``narrow``: when the token lacked a repository. ``lost``: from the backup to its restore.

    ``copied``: when a second copy ran. ``unnoticed``: from its start until one of the two stood back, and again
    from a restore that made the laptop forget that. ``has_new_folder``: whether that copy began with one.
    """

    def __init__(self, seed):
        self.seed, self.dice = seed, Random(seed)
        self.world, self.line = make_world(), Line()
        self.people = People(self.world, self.dice)
        self.now = self._woke = START
        self.laptop, self._second, self._backup, self._request = self._start(), None, None, None
        self.installations = [self.laptop]
        self.narrow, self.lost, self.copied = Period(), Period(), Period()
        self.has_new_folder = False
        self.unnoticed, self.starts, self.diary, self.causes = [], [], [], []

    def play(self):
        dice = self.dice
        self._run(SETTLING)
        holiday = range(3, 20) if dice.random() < 0.1 else ()
        workdays = [day for day in range(DAYS) if day % 7 < 5 and day not in holiday]
        mishaps = self._plan_mishaps(workdays)
        for day in range(DAYS):
            self._stay_away(START + day * DAY + 2 * HOUR)
            if day in workdays:
                self._wake()
                for mishap in mishaps.get(day, ()):
                    self._note(mishap.__name__.strip("_"))
                    mishap()
                self._work()
        self._stay_away(START + DAYS * DAY)
        self._wake()
        self.settle()
        self.causes = [cause for each in self.installations for cause in each.list_causes()]
        return self

    def settle(self):
        self._run(SETTLING + PollingSettings().quiet)
        self.laptop.flow(HOUR)
        self.now = self.laptop.now

    def had_two_writers(self, at):
        return any(period.overlaps(at, at) for period in self.unnoticed)

    def _end_unnoticed(self):
        for period in self.unnoticed:
            if period.end == FOREVER:
                period.end = self.now
                self._note("one copy is left to write")

    def _plan_mishaps(self, workdays):
        """Each begins on one workday and ends a few later. They may overlap."""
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

    def _stay_away(self, morning):
        """People act while no installation runs."""
        moments = range(self.now + 2 * SECOND, morning, 2 * SECOND)
        for at in sorted(self.dice.sample(moments, self.dice.randint(1, 2))):
            self.now = Instant(at)
            self.people.do_something(self.now)
        self.now = Instant(morning + 2 * SECOND)

    def _wake(self):
        self._woke = self.now
        is_start = self.dice.random() < 0.25
        self._note("start" if is_start else "wake")
        for installation in self._list_running():
            installation.now = self.now
        if is_start:
            self._restart(self.laptop)

    def _work(self):
        """The agent asks first. The lid closes at any moment."""
        if self._request is None and self.dice.random() < 0.4:
            self._request = self.laptop.start("kilo", Next(wait=20))
            self._request.add_done_callback(self._note_start)
        self._run(self.dice.randint(3, 15) * SECOND)
        self.people.do_something(self.now)
        self._run(self.dice.randint(2, 20) * SECOND)

    def _note_start(self, request):
        self._request = None
        if request.cancelled() or str(request.exception()) == STANDING_BACK_MESSAGE:
            return
        if request.result().get("token"):
            title = self.world.store.issues[self.laptop.id(request.result()["item"])].title
            self.starts.append(Start(title, self.laptop.now, self._woke, self.world.store))

    def _run(self, duration):
        known = len(self.starts)
        for _ in range(duration // SECOND):
            run_together(*self._list_running(), duration=SECOND)
            self.now = self.laptop.now
            if self._second and any(is_standing_back(each.state) for each in self._list_running()):
                self._end_unnoticed()
        self._delete_duplicates()
        for start in self.starts[known:]:  # Nora merges the agent's work.
            if find_issue(self.world.store, start.item).open:
                self.people.do(self.now, "close", start.item)

    def _delete_duplicates(self):
        """Nora deletes the second of two issues that both copies filed before one stood back."""
        store, titles = self.world.store, set()
        for issue in sorted(store.issues.values(), key=lambda issue: issue.at):
            if not self.had_two_writers(issue.created_at):
                continue
            if issue.title in titles:
                self._note(f"the duplicate of {issue.title!r} is deleted")
                home = name_repository(store, issue.at.repo)
                self.world.act(acts.DeleteIssue("nora", home, issue.at.number), self.now)
            titles.add(issue.title)

    def _list_running(self):
        return [self.laptop, self._second] if self._second else [self.laptop]

    def _start(self, folder=None):
        return Laptop(self.world, self.line, self.seed, self.now, folder)

    def _restart(self, installation):
        installation.die()
        self.now = installation.now
        if installation is self.laptop:
            self._request = None

    def _note(self, event):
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
        self.laptop, self._request, self.lost.end = self._start(self._backup), None, self.now
        self.installations.append(self.laptop)
        if self._second:
            self.unnoticed.append(Period(self.now))

    def _start_second(self):
        """The laptop has answered all by then: a new installation answers nothing from before its time."""
        self._run(25 * SECOND)
        before = None
        while before != self._count_answers():
            before = self._count_answers()
            self._run(5 * SECOND)
        is_copy = self.dice.random() < 0.5
        self.has_new_folder = not is_copy
        self._note("with a copied folder" if is_copy else "with a new folder")
        self._second = self._start(self.laptop.copy_folder() if is_copy else None)
        self.installations.append(self._second)
        self.copied.start = self.now
        self.unnoticed.append(Period(self.now))

    def _count_answers(self):
        return len(self.world.store.comments) + len(self.world.store.reactions)

    def _remove_second(self):
        """Nora waits for its last answers, switches it off, and does what the log of her laptop says.

        She notices that log only after the next thing that somebody does.
        """
        self._run(SETTLING)
        self._second.shut_down()
        self._second, self.copied.end = None, self.now
        self._end_unnoticed()
        if is_standing_back(self.laptop.state):
            self.people.do_something(self.now)
            self._run(15 * SECOND)
            self._note("takeover")
            take_over(self.laptop)
            self._run(5 * SECOND)

    def tell(self):
        """Tell the story, for a failure."""
        deeds = [(deed.at, f"  {deed}") for deed in self.people.deeds]
        lines = sorted([*self.diary, *deeds], key=lambda line: line[0])
        return "\n".join(f"{format_time(at)} {words}" for at, words in lines)


def format_time(at):
    day, rest = divmod(at - START, DAY)
    return f"day {day:2} +{rest // SECOND:5} s"


def play_twin(deeds, end):
    """Play ``deeds`` before an App that gets each webhook at once. Nobody reacts, and no webhook is lost."""
    course = Course(limits=Limits(reconcile=DAY, thumbs=DAY))
    twin = ReplicaHarness(course, policy=POLICY, store=make_world().store)
    for deed in deeds:
        _pass_time(twin, deed.at)
        perform(twin.world, replace(deed, at=twin.now))
    _pass_time(twin, end)
    return twin.wait(SETTLING).flow()


def _pass_time(twin, until):
    """Once all is done, the idle hours are skipped."""
    twin.wait(max(0, min(until - twin.now, 10 * SECOND)))
    twin.now = max(twin.now, until)
