"""The user, who reads the brief and the list of ``ecos merge``, and does only what these say."""

import asyncio
import re
from contextlib import suppress
from dataclasses import dataclass, field

from bot.basics.errors import UserMistake
from bot.cli.client.service import fetch_bot_report, read_live_facts
from bot.features.agents.reverts.operations import FOLLOW_REVERT, LIST_REVERT, REQUEST_REVERT
from bot.features.agents.reverts.tools.arguments import FollowRevert, ListRevert, RequestRevert
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import list_needs
from bot.features.pulls.merging.operations import LIST_OPERATION, REQUEST_OPERATION
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull
from bot.orchestrator.say.audience import Audience
from tests.runner.machine import RunnerMachine
from tests.runner.mornings.mishaps import People
from tests.runner.mornings.oracle import Request
from tests.runner.mornings.project import LINT_FILE, PLANS

DELETED_CHECK_WORDS = "If GitHub has deleted it"
"""They begin advice that the user prefers to a merge without CI."""


async def read_brief(machine):
    lab = machine.lab
    report = await asyncio.to_thread(fetch_bot_report, lab.environment())
    audience = Audience(lab.stage.run.bot.state, lambda _: "", "", None, lab.stage.clock())
    needs = list_needs(audience, read_live_facts(report))
    return [describe_entry(entry, audience) for entry in needs]


@dataclass
class User:
    """Takes each option that ecos advises, and merges nothing by hand. Raises Outage while the bot is down."""

    machine: RunnerMachine
    people: People
    options: dict[str, bool] = field(default_factory=dict)
    """The options of a merge that ecos has advised."""
    restarted: set[str] = field(default_factory=set)
    """The pull requests that have got an empty commit, since GitHub had deleted their checks."""
    plans: tuple[str, ...] = PLANS
    """The plans that the user wants to merge."""

    async def ask_for_revert(self, plan):
        """Confirm the list of the revert, unless ecos refuses, as it does if the revert is under way."""
        bot = self.machine.parts.bot
        with suppress(UserMistake):
            listed = await bot.call(LIST_REVERT, ListRevert(plan))
            print(f"the user asks to revert {plan}:", *listed.steps, *listed.sentences)
            await bot.call(REQUEST_REVERT, RequestRevert(plan, listed.version))

    async def follow_revert(self, plan):
        """Turn to the plan that takes ``plan`` back, and return whether it is there."""
        progress = await self.machine.parts.bot.call(FOLLOW_REVERT, FollowRevert(plan))
        self.plans = (progress.plan,)
        return progress.stage == "filed"

    async def take_turn(self):
        lines = await read_brief(self.machine)
        if not ([*filter(self._follow_advice, lines)] or [*filter(self._remove_dependency, lines)]):
            lab = self.machine.lab
            own_pulls = self.people.oracle.own_pulls if self.plans == PLANS else ()
            items = [*self.plans, *(pull for pull in own_pulls if not lab.is_closed(pull))]
            for item in self.people.dice.sample(items, k=len(items)):
                await self._ask_for_merge(item)

    def _note_options(self, text):
        advised = [] if DELETED_CHECK_WORDS in text else re.findall("--(without-ci|despite-checks)", text)
        self.options |= {option.replace("-", "_"): True for option in advised}

    def _follow_advice(self, line):
        """Return whether ``line`` asked for something, which is now done."""
        print(f"  ecos says: {line}")
        if self._restart_checks(line) or self._repair_revert(line):
            return True
        self._note_options(line)
        people = self.people
        for task in people.oracle.tasks:
            commands = re.findall(rf"""ecos (drop|release) ["']?(?:shop/)?{task.repository}#{task.number}\b""", line)
            if not commands:
                continue
            command = people.dice.choice(commands)
            print(f"the user answers: {command} {task.issue}")
            if command == "drop":
                people.drop(task, None)
            else:
                self.machine.lab.comment(task.issue, "/ecos release")
            return True
        return False

    def _restart_checks(self, line):
        """Push an empty commit to each pull request that has no run, if ``line`` advises that."""
        if DELETED_CHECK_WORDS not in line:
            return False
        hosting = self.people.hosting
        checked = {run.head_sha for run in hosting.store.workflows.values()}
        pulls = [pull for pull in hosting.list_open_pulls() if pull.branch.head not in checked]
        for pull in pulls:
            if (name := hosting.get_name(pull)) not in self.restarted:
                print(f"the user pushes an empty commit to {name}")
                self.restarted.add(name)
                self.people.push_empty_commit(pull)
        return bool(pulls)

    def _repair_revert(self, line):
        """Accept the offer of a repair, if it is for the revert. Other work gets its repairs unasked."""
        oracle = self.people.oracle
        offer = re.search(r"""ecos repair ["'](?:shop/)?((\w+)#\d+)""", line)
        question = re.match(r"((\w+)#\d+) has a question", line)
        if question and any("/ecos repair" in text for text in self.machine.lab.comments(f"shop/{question[1]}")):
            offer = question
        if not (offer and oracle.reverts.unwanted) or f"shop/{offer[1]}" in oracle.own_pulls:
            return False
        print(f"the user answers: repair {offer[1]}")
        oracle.reverts.repaired.add(offer[2])
        self.machine.lab.comment(f"shop/{offer[1]}", "/ecos repair")
        return True

    def _remove_dependency(self, line):
        if found := re.match(r"(\S+) is blocked by (\S+), which was dropped.*\nRemove the dependency", line):
            print(f"the user unlinks {found[1]}")
            self.machine.lab.comment(f"shop/{found[1]}", f"/ecos unlink shop/{found[2]}")
        return bool(found)

    async def _ask_for_merge(self, plan):
        bot = self.machine.parts.bot
        listed = await bot.call(LIST_OPERATION, ListMerge(plan, **self.options))
        options = dict(self.options)
        self._note_options(" ".join(row.note for row in (*listed.pulls, *listed.request)))
        rows = (*listed.left_out, *listed.warnings, *(listed.request if listed.is_running else ()))
        if any(self._follow_advice(row.note) for row in rows):
            return
        for part in ("request", "pulls", "left_out", "warnings"):
            for row in getattr(listed, part):
                print(f"  {plan}, {part}: {row.item} {row.stage} {row.note} {row.test}")
        pulls = map(self.people.hosting.get_name, self.people.hosting.list_open_pulls())
        for pull in {*pulls} - {plan, *(row.item for row in (*listed.pulls, *listed.left_out))}:
            # All its issues are dropped, but it still has a person's commit.
            words = f"depends on {pull.removeprefix('shop/')}, which this merge does not finish"
            if any(words in row.note for row in listed.left_out):
                await self._ask_for_merge(pull)
        for row in listed.request:
            if "can't be rebased" in row.note:  # A merge commit has resolved a conflict.
                self.people.hosting.allow_squash(row.item)
        warnings = " ".join(row.note for row in listed.warnings)
        is_change_missing = re.search("for changes|being repaired", warnings) or (
            "nobody has answered" in warnings and self.people.oracle.wishes
        )
        if listed.pulls and not (listed.is_running or is_change_missing):
            shown = tuple(ShownPull(row.item, row.head, row.base, gap=row.gap) for row in listed.pulls)
            self.people.oracle.warned_of_lint |= {row.item: LINT_FILE in row.test for row in listed.pulls}
            for row in listed.pulls:
                self.people.oracle.requests.setdefault(row.item, []).append(Request(row.head, bool(options)))
            with suppress(UserMistake):  # A pull request has just changed.
                await bot.call(REQUEST_OPERATION, RequestMerge(plan, shown, listed_at=listed.listed_at, **options))
                print(f"the user asks to merge {plan} {options}")
