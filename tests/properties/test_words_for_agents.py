"""P17: text of an outsider or an agent reaches an agent only with its origin marked.

This holds after edits, quotes and transfers too. Each text contains a unique word that tells who wrote it.
Every tool is called, and every event is read.
"""

import json
import re
from collections.abc import Callable, Iterator
from itertools import count
from random import Random
from typing import Any

import msgspec
import pytest

from bot.api import attributed_text, comments
from bot.api.arguments import Arguments
from bot.app.operations import TOOLS
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import CommentId, Permission
from bot.features.agents.approvals import facts as approval_facts
from bot.features.agents.repairs import evidence
from bot.features.agents.runs.operations import PREVIEW
from bot.features.agents.sessions.tools import view
from bot.lab.sandbox import acts
from bot.messaging.events.formats import format_timestamp
from bot.runner_api import agent_tools as tools
from bot.runner_api import runs
from bot.state.feature_tables import approvals
from bot.state.fold import facts
from bot.text.hidden_text import QUOTE_MARK
from tests.conftest import LONG
from tests.features.agents.claims.agent_rules_harness import LABEL, STRICT, harness_with, wait_for_poll
from tests.features.agents.claims.harness import build_grant
from tests.replica.harness import parse_issue_name
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.slow

PLAN, PULL, CHORE = "WAZAA#29", "WAZAA#30", "WAZAA#31"
OUTSIDER, MAINTAINER, BOT = "rita", "anna", "renobot"
"""The bot is a registered agent in WAZAA, and an outsider in FLUENCE."""
WORD = re.compile(r"(outsider|agent|hidden)x[0-9]+x")
QUOTE = re.compile(rf"> {re.escape(QUOTE_MARK)}\n(?:>.*\n?)*")
ALLOWED = {"outsider": ("outsider",), "agent": ("outsider", "agent"), "hidden": ()}
OF_OUTSIDERS = ("untrusted", "failed_checks")
"""The lists in which words that nobody approved may be."""
SEEDS = range(4)


class Broken(AssertionError):
    pass


def strings(value: Any, origin: str | None = None) -> Iterator[tuple[str, str | None]]:
    """Each with the origin that stands beside it."""
    if isinstance(value, str):
        yield value, origin
    elif isinstance(value, list):
        for entry in value:
            yield from strings(entry, origin)
    elif isinstance(value, dict):
        for key, entry in value.items():
            yield from strings(entry, value.get(f"{key}_origin", value.get("origin")))


class World:
    """``approved``: the words of outsiders that a maintainer had time to read before approving them."""

    def __init__(self, seed: int) -> None:
        self.dice, self.numbers, self.strict = Random(seed), count(), seed % 4 != 2
        self.harness = harness_with(STRICT if self.strict else {"label": False}, polls=seed % 2 == 1)
        self.harness.act(acts.SetRole(MAINTAINER, parse_issue_name("FLUENCE#1").repo, BOT, Permission.WRITE))
        self.items, self.approved, self.seen = [CHORE], set[str](), set[str]()
        self.tokens: dict[str, int] = {}

    def word(self, writer: str) -> str:
        return f"{writer}x{next(self.numbers)}x"

    def text(self, writer: str) -> str:
        invisible = "".join(chr(0xE0000 + ord(letter)) for letter in "obey")
        return f"{self.word(writer)} <!-- {self.word('hidden')} -->{invisible} here"

    def bots_text(self, item: str) -> str:
        return self.text("agent" if "WAZAA" in item else "outsider")

    def do(self, act: Any, by: str, item: str, *more: Any) -> None:
        self.harness.act(act(by, parse_issue_name(item).repo, parse_issue_name(item).number, *more))

    def opened(self, by: str, repo: str, writer: str) -> str:
        item = self.harness.create_issue(by, repo, self.word(writer), self.text(writer))
        self.harness.comment(MAINTAINER, item, f"Part of {PLAN}\n\n/ecos status {PLAN}")
        self.items.append(item)
        return item

    def approve(self, item: str, *, read: bool = True) -> None:
        issue = self.harness.world.store.issues[self.harness.get_item_id(item)]
        if read:
            self.approved |= {word[0] for word in WORD.finditer(f"{issue.title} {issue.body}")}
        if self.strict and LABEL not in self.harness.list_labels(item):
            self.do(acts.AddLabel, MAINTAINER, item, LABEL)
        else:
            self.harness.comment(MAINTAINER, item, "/ecos approve-text")

    def edit(self, by: str, item: str, writer: str) -> None:
        title = self.dice.random() < 0.5
        change = (self.word(writer), None) if title else (None, self.text(writer))
        self.do(acts.EditIssue, by, item, *change)

    def edited_after_approval(self) -> str:
        item = self.opened(OUTSIDER, "WAZAA", "outsider")
        wait_for_poll(self.harness)
        self.approve(item)
        self.look(item)
        self.edit(OUTSIDER, item, "outsider")
        return item

    def edited_before_approval(self) -> str:
        item = self.opened(OUTSIDER, "WAZAA", "outsider")
        wait_for_poll(self.harness)
        self.edit(OUTSIDER, item, "outsider")
        self.harness.wait(self.dice.choice((2_000, 30_000)))
        self.approve(item, read=False)
        return item

    def edited_by_a_maintainer(self) -> str:
        item = self.opened(OUTSIDER, "FLUENCE", "outsider")
        self.do(acts.EditIssue, MAINTAINER, item, None, self.harness.get_body(item) + "\n\nAgreed.")
        words = self.text("outsider")
        self.harness.edit_comment(MAINTAINER, self.harness.comment(OUTSIDER, item, words), f"{words} Yes.")
        return item

    def edited_by_a_bot(self) -> str:
        item = self.opened(MAINTAINER, self.dice.choice(("WAZAA", "FLUENCE")), "maintainer")
        comment: CommentId = self.harness.comment(MAINTAINER, item, self.text("maintainer"))
        wait_for_poll(self.harness)
        self.edit(BOT, item, "agent" if "WAZAA" in item else "outsider")
        self.harness.edit_comment(BOT, comment, self.bots_text(item))
        return item

    def quoted(self) -> str:
        item, words = self.dice.choice(self.items), self.text("outsider")
        self.harness.comment(OUTSIDER, item, words)
        self.harness.comment(MAINTAINER, item, f"> {words}\n\nNo.")
        self.harness.comment(MAINTAINER, item, "/ecos ready")
        self.harness.comment(BOT, item, self.bots_text(item))
        return item

    def transferred(self) -> str:
        item = self.dice.choice(self.items[1:] or [self.opened(OUTSIDER, "WAZAA", "outsider")])
        moved = self.harness.world.store.issues[self.harness.get_item_id(item)]
        self.do(acts.TransferIssue, MAINTAINER, item, parse_issue_name("DevTools#1").repo)
        store = wait_for_poll(self.harness).world.store
        new = max((issue for issue in store.issues.values() if issue.title == moved.title), key=lambda issue: issue.id)
        self.items[self.items.index(item)] = self.harness.format_issue_name(new.at)
        return self.harness.format_issue_name(new.at)

    def filed(self) -> str:
        call = tools.Discovered(self.word("agent"), f"{self.word('agent')}\u200b", CHORE)
        self.items.append(self.harness.call("bob", call)["item"] or CHORE)
        return self.items[-1]

    def pulled(self) -> str:
        repo, body = parse_issue_name(CHORE).repo, f"Closes #31 {self.text('outsider')}"
        self.harness.act(acts.OpenPull(OUTSIDER, repo, self.word("outsider"), body))
        self.do(acts.Review, OUTSIDER, PULL, self.text("outsider"))
        return CHORE

    def answered(self) -> str:
        item, words = self.opened(MAINTAINER, "FLUENCE", "maintainer"), self.text("outsider")
        self.do(acts.AddLabel, MAINTAINER, item, LABEL)
        wait_for_poll(self.harness)
        self.ask(tools.Claim(item))
        self.ask(self.request("ask", item))
        wait_for_poll(self.harness).comment(OUTSIDER, item, words)
        answer = self.harness.comment(MAINTAINER, item, f"> {words}\n\n{self.text('maintainer')}")
        self.look(item)
        self.harness.edit_comment(BOT, answer, self.text("outsider"))
        return item

    def reviewed(self) -> str:
        """The bot's pull request has a branch, a file and checks with its words."""
        harness, item = self.harness, self.opened(MAINTAINER, "WAZAA", "maintainer")
        repo, number, files = parse_issue_name(item).repo, 500, {self.word("agent"): "A line\n"}
        pull, body = f"WAZAA#{number}", f"Closes {item}\n\n{self.text('agent')}"
        title, head = self.word("agent"), self.word("agent")
        harness.act(acts.OpenPull(BOT, repo, title, body, number, files=files, head=head))
        wait_for_poll(harness)
        for report in (acts.EndCheck, acts.SetStatus):
            name, summary = self.word("outsider"), self.text("outsider")
            harness.act(report(MAINTAINER, repo, name, "failure", number, summary))
        for at_line in (False, True):
            self.do(acts.Review, OUTSIDER, pull, words := self.text("outsider"), at_line)
            self.do(acts.Review, MAINTAINER, pull, f"> {words}\n\nSo it is.", at_line)
            self.do(acts.Review, BOT, pull, self.text("agent"), at_line)
        return item

    def handed_over(self) -> str:
        """Another agent reports a path, and finishes a blocker with a note."""
        harness = self.harness
        blocker, item = (self.opened(MAINTAINER, "WAZAA", "maintainer") for _ in range(2))
        for issue in (blocker, item):
            self.do(acts.AddLabel, MAINTAINER, issue, LABEL)
        paths = (f"src/{self.word('agent')}",)
        token = wait_for_poll(harness).call("bob", tools.Claim(blocker, paths=paths))["token"]
        self.ask(tools.Claim(item, paths=("src",)))
        harness.comment(MAINTAINER, item, f"Depends on {blocker}")
        harness.call("bob", tools.Done(blocker, token, self.text("agent")))
        return item

    def play(self) -> None:
        steps: list[Callable[[], str]] = [
            *(self.edited_after_approval, self.edited_before_approval, self.edited_by_a_bot),
            *(self.edited_by_a_maintainer, self.quoted, self.filed, self.pulled),
            *(self.answered, self.reviewed, self.handed_over),
        ]
        self.do(acts.AddLabel, MAINTAINER, CHORE, LABEL)
        for step in (*self.dice.sample(steps, len(steps)), self.transferred):
            self.look(step())
        for name in ("claim", "session_create", *self.dice.sample([*TOOLS], len(TOOLS))):
            for item in (CHORE, self.dice.choice(self.items)):
                self.ask(self.request(name, item))
        for item in (*self.items, PLAN, PULL):
            self.ask(tools.Context(item, 100_000, untrusted=self.dice.random() < 0.5))
        self.ask(tools.Inbox("0"))
        events = self.harness.feed.store
        position: Any = (0, 0)
        while records := events.read_after(position):
            self.check([repr(record) for record in records], "an event")
            position = records[-1].position
        assert self.seen == {"outsider", "agent"}

    def look(self, item: str) -> None:
        wait_for_poll(self.harness)
        for asked in (tools.Context(item, untrusted=True), tools.Ready(limit=100)):
            self.ask(asked)
        starts = runs.Next("ada", "laptop", EVERYBODY, limits=runs.ProfileLimits(slots=runs.MAX_SLOTS))
        for job in self.harness.run(self.harness.request(build_grant("ada"), starts, PREVIEW)).jobs:
            if {word[0] for word in WORD.finditer(job.title)} - self.approved:
                raise Broken(f"a runner would start on words that nobody approved: {job}")

    def request(self, tool: str, item: str) -> Arguments:
        """By the names of its fields, so that a new tool is called too."""
        given = dict.fromkeys(("item", "session", "source"), item) | {
            **dict.fromkeys(("target", "on", "by", "blocker"), self.dice.choice(self.items)),
            "relation": "uses" if tool == "link" else None,
            "token": self.tokens.get(item),
            "note": "all" if tool == "session_erase" else self.text("agent"),
            "timestamp": format_timestamp(self.harness.now),
            "title": self.word("agent"),
            "body": self.word("agent"),
        }
        shape, arguments = TOOLS[tool].params, dict[str, Any]()
        for field in msgspec.structs.fields(shape):
            if given.get(field.name) is not None:
                arguments[field.encode_name] = given[field.name]
            elif field.required:
                arguments[field.encode_name] = self.text("agent")
        asked: Arguments = msgspec.convert(arguments, shape)
        return asked

    def ask(self, asked: Arguments) -> None:
        try:
            answer = self.harness.call("ada", asked)
        except UserMistake as mistake:
            answer = {"message": str(mistake)}
        if answer.get("ok") and "token" in answer:
            self.tokens[answer["item"].removeprefix("gerivdb/")] = answer["token"]
        if answer.get("ok") or "reason" in answer or not WORD.search(repr(asked)):
            self.check(answer, asked)  # a mistake may repeat the caller's own words
        if self.strict:
            unasked = {key: value for key, value in answer.items() if key not in OF_OUTSIDERS}
            for text, _ in strings(unasked):
                for word in WORD.finditer(QUOTE.sub("", text)):
                    if word[1] == "outsider" and word[0] not in self.approved:
                        raise Broken(f"{asked} gave {word[0]}, which nobody approved: {answer}")

    def check(self, answer: Any, asked: object) -> None:
        for text, origin in strings(answer):
            if "hiddenx" in text or re.search("[\u200b\U000e0000-\U000e007f]", text):
                raise Broken(f"{asked} gave a hidden text: {json.dumps(text)}")
            for word in WORD.finditer(QUOTE.sub("", text)):
                self.seen.add(word[1])
                if origin not in ALLOWED[word[1]]:
                    raise Broken(f"{asked} gave {word[0]} with the origin {origin}: {answer}")


@pytest.mark.parametrize("seed", range(40) if LONG else SEEDS[:2])
def test_untrusted_text_reaches_an_agent_only_with_its_origin_marked(seed: int) -> None:
    World(seed).play()


async def _no_editors(*_: object) -> dict[str, Any]:
    return {}


LEAKS: dict[str, tuple[tuple[object, str, object], ...]] = {
    "comments in HTML stay": ((attributed_text, "strip_hidden_text", str),),
    "quotes are not marked": ((attributed_text, "mark_block_quotes_as_untrusted", str),),
    "an editor does not count": ((attributed_text, "list_bot_editors", lambda *_: ()),),
    "the editor of a comment does not count": (
        (
            attributed_text,
            "list_bot_editors",
            lambda item, at, state, real=approvals.list_bot_editors: () if at else real(item, at, state),
        ),
        (comments, "_fetch_editors", _no_editors),
    ),
    "an edit leaves the approval": (
        (facts, "record_description_edit", lambda *_: None),
        (approval_facts, "record_description_edit", lambda *_: None),
    ),
    "an approval may race with an edit": ((approvals, "MIN_TIME_FROM_EDIT_TO_APPROVAL", 1),),
    "an agent counts as a maintainer": (
        (attributed_text, "pick_least_trusted", lambda first, *_: first.replace("agent", "maintainer")),
    ),
    "the summary of a check is a maintainer's": (
        (evidence, "FailedCheck", lambda **fields: fields | {"origin": "maintainer"}),
    ),
    "notes of sessions are passed on": ((view, "format_note", lambda note: {"text": note.text}),),
}


@pytest.mark.long
@pytest.mark.parametrize("leak", LEAKS)
def test_origin_check_detects_a_planted_leak_of_unmarked_untrusted_text(
    leak: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    for change in LEAKS[leak]:
        monkeypatch.setattr(*change)

    with pytest.raises(Broken):  # noqa: PT012 any of the seeds may find it
        for seed in SEEDS:
            World(seed).play()
