"""A person who does what the words of a step say, and nothing else."""

import re
import shlex

import pytest

from bot.features.oversight.awareness.next_step.step import StepKind
from bot.lab.sandbox import acts


def find_command(words, verb):
    """Return the arguments of the command ``ecos VERB …`` in ``words``."""
    found = re.search(rf"`ecos ({verb}\b[^`]*)`", words)
    assert found, f"no command to {verb} in: {words}"
    return shlex.split(found[1].replace("TEXT", "'Do it well.'"))


class Person:
    """Where the words leave a choice, ``dice`` makes it. ``merge`` runs ``ecos merge`` with the given arguments."""

    def __init__(self, world, terminal, dice, merge):
        self._world = world
        self._terminal = terminal
        self._dice = dice
        self._merge = merge

    def take(self, step):
        item = step.item.removeprefix("gerivdb/")
        match step.kind:
            case StepKind.APPROVE:
                self._world.bot.comment("anna", item, self._dice.choice(("/ecos approve", "/ecos approve --together")))
            case StepKind.REPAIR:
                self._repair(step, item)
            case StepKind.MERGE | StepKind.CLOSE:
                self._merge(*find_command(step.words, "merge")[1:])
            case StepKind.FIX:
                self._fix(step, item)
            case StepKind.UNBLOCK:
                self._unblock(step.words, item)
            case _:
                pytest.fail(f"The person does not know how to {step.kind}.")

    def _run(self, words, verb):
        output = self._terminal.run(*find_command(words, verb))
        assert output.exit_code == 0, f"The advised command fails: {output}"

    def _repair(self, step, item):
        if item in self._world.list_pulls() and self._dice.random() < 0.3:
            self._world.push(item)
            return
        output = self._terminal.run(*find_command(step.words, "repair"))
        if "has no write access" in output.text:
            # The log does not have the roles of people, so only the command can find that one is lost.
            assert "Change it by hand." in output.text
        else:
            assert output.exit_code == 0, f"The advised command fails: {output}"

    def _fix(self, step, item):
        world = self._world
        options = ()
        if "never started" in step.reason and self._dice.random() < 0.5:
            options = ("--without-ci",)
            assert options[0] in step.reason
        elif "never started" in step.reason:
            world.let_ci_start()
        elif "Cancel the repair" in step.reason:
            self._run(step.reason, "stop")
        elif "contents: write" in step.reason:
            world.set_contents_right("write")
        elif re.search("has a conflict|fails its tests|has a failed check", step.reason):
            world.push(item)
        elif "reopen the issue" in (words := f"{step.reason} {step.words}"):
            self._reopen_issues(words)
        else:
            pytest.fail(f"The words name no remedy: {step.reason} {step.words}")
        if "`ecos merge" in step.words:
            world.rest()
            self._merge(*find_command(step.words, "merge")[1:], *options)

    def _reopen_issues(self, words):
        for issue in self._world.dropped_issues:
            self._world.do(acts.ReopenIssue, issue)
        self._world.dropped_issues.clear()

    def _unblock(self, words, item):
        world = self._world
        pulls = [pull for pull in world.list_open_pulls() if pull in words]
        if re.search("`ecos (up|run)[ `]", words) and not world.has_runner:
            world.has_runner = True
        elif "has a question" in words:
            self._run(words, "answer")
        elif "`ecos release" in words:
            self._run(words, "release")
        elif "`/ecos approve-text`" in words:
            world.bot.comment("anna", item, "/ecos approve-text")
        elif "reopen the issue" in words:
            self._reopen_issues(words)
        elif re.search("Fix it|Finish that pull request", words):
            world.push(pulls[0])
        elif "or close it" in words or "Remove the dependency" in words:
            world.drop_issue(item)
        elif "Close it" in words:
            world.do(acts.CloseIssue, item)
        else:
            pytest.fail(f"The words name no remedy: {words}")
