"""After random acts of people, a few between two polls, GitHub shows the same with polling as with webhooks.

A failure names its seed: ``pytest tests/features/upkeep/polling/test_random_stories.py -k 'seed-17'``.
"""

import re
from random import Random

import pytest

from bot.basics.vocabulary import CommentId, IssueRef, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.merging import PASSED
from bot.lab.sandbox.model.refusal import Refusal
from tests.features.upkeep.polling.harness import POLL_ROUND_MS, PollingHarness
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name
from tests.replica.random_harness import PEOPLE, PLACES, TEXTS

PROSE = (*(text for text in TEXTS if "/ecos" not in text), "Part of WAZAA#29")
COMMANDS = (*(text for text in TEXTS if "/ecos" in text), "/ecos claim", "/ecos waive")
REPOSITORIES = tuple(RepoName("gerivdb", name) for name in ("WAZAA", "FLUENCE"))
STEPS = 8
_VARIES = re.compile(r"\d{4}-\d\d-\d\d(?: \d\d:\d\d UTC)?|\n*<sub>Written by.*|<!--.*?-->")


class Twins:
    """The same acts on two GitHubs. ``comments``: the author of each without commands, and its id on both."""

    def __init__(self, seed: int, user: str | None) -> None:
        self.dice, gate = Random(seed), build_test_policy(checks="gate")
        self.both = (ReplicaHarness(policy=gate).run_until_idle(), PollingHarness(user, policy=gate))
        self.items = [*map(parse_issue_name, PLACES)]
        self.comments: list[tuple[str, list[CommentId]]] = []
        self.told: list[acts.Act] = []

    def step(self) -> None:
        """A command stands alone: its answer depends on what else has happened by then."""
        dice = self.dice
        if dice.random() < 0.25:
            item = dice.choice(self.items)
            self._perform([acts.Comment("anna", item.repo, item.number, dice.choice(COMMANDS))] * 2)
        else:
            for _ in range(dice.randint(1, 3)):
                self._perform(self._acts())
        end = max(harness.now for harness in self.both) + POLL_ROUND_MS
        for harness in self.both:
            harness.wait(end - harness.now).run_until_idle()

    def _acts(self) -> list[acts.Act]:
        dice = self.dice
        who, text = dice.choice(("anna", "anna", *PEOPLE)), dice.choice(PROSE)
        item, other = dice.sample(self.items, 2)
        at, repo = (who, item.repo, item.number), dice.choice(REPOSITORIES)
        if self.comments and dice.random() < 0.25:
            author, ids = dice.choice(self.comments)
            by, deletes = dice.choice((author, "anna")), dice.random() < 0.4
            return [acts.DeleteComment(by, id_) if deletes else acts.EditComment(by, id_, text) for id_ in ids]
        choices: tuple[acts.Act, ...] = (
            *(acts.Comment(*at, text),) * 4,
            *(acts.EditIssue(*at, body=text),) * 2,
            acts.EditIssue(*at, title=f"Title {dice.randrange(9)}"),
            acts.OpenIssue(who, repo, "An issue", text),
            acts.OpenPull(who, repo, "A change", text),
            acts.Review(*at, text, at_line=dice.random() < 0.5),
            *(acts.CloseIssue(*at), acts.ReopenIssue(*at), acts.MergePull(*at), acts.Push(*at)),
            *(acts.AddLabel(*at, "wontfix"), acts.RemoveLabel(*at, "wontfix")),
            *(acts.Assign(*at, "anna"), acts.Unassign(*at, "anna")),
            *(acts.Block(*at, other), acts.AddSubIssue(*at, other)),
        )
        return [dice.choice(choices)] * 2

    def _perform(self, pair: list[acts.Act]) -> None:
        """On neither if one refuses: ecos may have set a relation there that it has yet to set on the other."""
        act, before = pair[0], [harness.world.store for harness in self.both]
        try:
            for store, twin, harness in zip(before, pair, self.both, strict=True):
                type(harness.world)(store).act(twin, harness.now)
        except Refusal:
            return
        self.told.append(act)
        effects = [harness.act(twin) for twin, harness in zip(pair, self.both, strict=True)]
        if isinstance(act, acts.Comment) and "/ecos" not in act.body:
            self.comments.append((act.by, [CommentId(effect.id) for effect in effects]))
        elif isinstance(act, acts.OpenIssue | acts.OpenPull):
            self.items.append(IssueRef(act.repo, effects[0].number or 0))
        # GitHub's lists do not show that a text was edited in the second in which it was written
        writes = isinstance(act, acts.Comment | acts.OpenIssue | acts.OpenPull)
        pause = self.dice.choice((0, 300, 1_500)) + 1_000 * writes
        for harness in self.both:
            harness.wait(pause)


def shown(harness: ReplicaHarness, items: list[IssueRef]) -> dict[object, object]:
    store = harness.world.store
    outcome: dict[object, object] = {"links": harness.list_links(), "mentions": harness.list_links(confirmed=False)}
    for where in map(str, items):
        issue = store.issues[harness.get_item_id(where)]
        texts = (_VARIES.sub("", comment.body) for comment in harness.list_own_comments(where))
        outcome[where, "comments"] = sorted(sorted(filter(None, t.split("\n"))) for t in texts)
        outcome[where, "labels"] = sorted(harness.list_labels(where))
        if issue.branch is not None and issue.open:
            outcome[where, "verdicts"] = {
                *((run.name, run.conclusion in PASSED) for run in store.checks_of(issue.branch.head)),
                *((s.context, s.state == "success") for s in store.statuses_of(issue.branch.head)),
            }
    return outcome


@pytest.mark.long
@pytest.mark.parametrize("seed", range(60), ids=lambda seed: f"seed-{seed}")
def test_polling_and_webhooks_give_the_same_github_state_after_each_random_step(seed: int) -> None:
    twins = Twins(seed, None if seed % 4 == 3 else "anna")
    hooked, polled = twins.both
    for _ in range(STEPS):
        twins.step()
        assert shown(polled, twins.items) == shown(hooked, twins.items), twins.told
    assert polled.warnings == []
