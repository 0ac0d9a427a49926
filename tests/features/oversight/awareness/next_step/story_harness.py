"""Follows the steps of one plan or pull request to its end, and asserts at each what ecos promises."""

from random import Random

import pytest

from bot.features.oversight.awareness.next_step.step import StepKind
from tests.features.oversight.awareness.next_step.person_harness import Person
from tests.features.oversight.awareness.next_step.terminal_harness import Terminal
from tests.features.oversight.awareness.next_step.views_harness import Views, sum_up
from tests.features.oversight.awareness.next_step.world_harness import Flaw

MAX_STEPS = 40
MAX_TICKS_OF_WAIT = 320
"""Over an hour. The longest wait that a story can meet is the pause after a crash."""
MAX_TICKS_OF_MERGE = 30


class Story:
    """``mishaps`` are functions of the world. Each happens before some step, and returns whether it could."""

    def __init__(self, world, item, monkeypatch, folder, dice=None):
        self.world = world
        self.item = item
        self.dice = dice or Random(0)
        self.mishaps = []
        self.terminal = Terminal(world.bot, self._watch_merge, monkeypatch, folder)
        self.views = Views(world, self.terminal, item)
        self.person = Person(world, self.terminal, self.dice, self.merge)
        self._patience = MAX_TICKS_OF_MERGE

    def look(self):
        """Let ecos catch up, and return the step on which all views agree."""
        self.world.rest()
        step = self.views.read_step()
        print(step.kind, "|", step.reason, "|", step.words)
        if not self.world.has_unannounced_change:
            self.views.check_all(step)
            return step
        # Only the views that ask GitHub can know of it. The person may read either, and both must lead on.
        logged_step = self.views.read_step("status")
        self.views.check_views_that_ask_github(step)
        self.views.check_views_of_the_log(logged_step)
        return self.dice.choice((step, logged_step))

    def play(self):
        taken = set()
        for _ in range(MAX_STEPS):
            if self.mishaps and self.dice.random() < 0.7 and self.mishaps[0](self.world):
                print("Mishap:", self.mishaps.pop(0).__name__)
                taken.clear()
            step = self.look()
            if step.kind is StepKind.NONE:
                self._check_end()
                return
            if step.kind is StepKind.WAIT:
                self._wait(step)
                continue
            # A new commit needs a merge and checks of its own.
            heads = self.world.list_heads() if step.kind in (StepKind.MERGE, StepKind.FIX) else ()
            occasion = (sum_up(step), step.reason, heads, self.world.count_events())
            assert occasion not in taken, "The step comes again, although nothing else has happened."
            taken.add(occasion)
            if step.kind is not StepKind.MERGE and self.world.list_open_pulls() and self.dice.random() < 0.2:
                taken.clear()
                self.merge(self.item)
            else:
                self.person.take(step)
        pytest.fail("The steps lead to no end.")

    def _wait(self, step):
        for _ in range(MAX_TICKS_OF_WAIT):
            self.world.work()
            if sum_up(self.views.read_step()) != sum_up(step):
                return
        pytest.fail(f"The wait does not end: {step.words}")

    def _check_end(self):
        assert not self.world.bot.is_open(self.item), "Nothing is left to do, but the work has not ended."
        assert not self.world.list_open_pulls(), "A pull request is left behind."

    def _watch_merge(self):
        self._patience -= 1
        if self._patience < 0:
            raise KeyboardInterrupt
        self.world.work()

    def merge(self, item, *options):
        """Run ``ecos merge``, and assert that it does what the step has said of it."""
        world = self.world
        views = Views(world, self.terminal, item.removeprefix("gerivdb/"))
        before = views.read_step()
        open_pulls = world.list_open_pulls()
        will_pass = world.has_runner and not any(world.get_flaw(pull) is Flaw.FAILING_TEST for pull in open_pulls)
        is_watched = self.dice.random() < 0.8
        self._patience = MAX_TICKS_OF_MERGE if is_watched else 0
        heads = world.list_heads()
        output = self.terminal.run("merge", item, *options)
        self._patience = MAX_TICKS_OF_MERGE
        print("ecos merge", item, *options, "|", output)
        assert output.exit_code in (0, 1, 130), output.errors
        if item.endswith(self.item):
            world.has_unannounced_change = False
        merged = [pull for pull in world.list_merged_pulls() if pull in open_pulls]
        assert not any(world.get_flaw(pull) is Flaw.FAILING_TEST for pull in merged), "A new failure was merged."
        is_unchanged = heads == world.list_heads()
        if before.can_merge and will_pass and is_watched and is_unchanged:
            assert merged, "It could merge, and did not."
        if not (before.can_merge or options):
            assert not merged, "It could not merge, and did."
        if output.exit_code == 1 and "\nMerged " in output.text and "waits for a runner" not in output.text:
            step = views.read_step()
            # The row of a pull request offers its repair, which is not said a second time.
            offers_repair = step.kind is StepKind.REPAIR and f"ecos repair '{step.item}'" in output.text
            assert offers_repair or step.words in output.text, "The merge ends with another step."
