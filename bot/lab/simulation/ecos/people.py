"""People of a small ecosystem, who write and do things drawn from one seed, whatever happens to the replicas."""

from collections.abc import Mapping
from functools import cache
from operator import itemgetter
from pathlib import Path

from bot.basics.vocabulary import CommentId, IssueId, IssueRef, RepoName
from bot.config.policy import parse_policy
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.stories.seed import Identity, seed
from bot.lab.sandbox.stories.story import load_story
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.ecos.github import APP_ID, SECRET, GitHub, public_key
from bot.lab.simulation.timeline import SECOND, Micros, Timeline
from bot.record.policy import Policy
from bot.text.section import copy_sections_to_other_body

_ECOSYSTEM = Path(__file__).with_name("ecosystem.yml")
_PEOPLE = ("anna", "tom", "rita", "stranger", "renobot")
_PLACES = (("WAZAA", 29), ("WAZAA", 30), ("WAZAA", 31), ("FLUENCE", 20), ("Vault", 7))
_TEXTS = (
    "Depends on FLUENCE#20",
    "Part-Of: WAZAA#29\n\n- **Uses** : `FLUENCE` #20",
    "see #31",
    "/ecos help",
    "/ecos link FLUENCE#20 as uses",
    "/ecos unlink FLUENCE#20",
    "/ecos status\n/ecos why",
    "/ecos hlep",
    "Depends-On: Vault#7",
    "thank you",
)
_PLAN = (RepoName("gerivdb", "WAZAA"), 29)
_DRAFT_COMMANDS = (
    "/ecos docs --link-theory",
    "/ecos link FLUENCE#20 as uses\n/ecos docs --link-theory --auto-update",
    "/ecos docs --link-theory --stop",
)
_OPINIONS = (*4 * ("/ecos approve",), "/ecos reject", "/ecos drafts")
_THUMBS = ("+1", "+1", "+1", "-1")
_TIMEOUT = 60
"""The most seconds that somebody waits for a draft."""
_BODIES = (
    "A plan.\n\n- [ ] Network protocols: FLUENCE#20\n- [ ] A chore",
    "A plan.\r\n\r\n- [x] Network protocols: FLUENCE#20",
    "Nothing is planned.",
)
_DRAFTS = 0.25
_EDITS = 0.15
"""The share of acts that edit the body of an item."""
_WRITING: Micros = 3 * SECOND
"""The most time that an edit takes."""


@cache
def seeded_store() -> Store:
    return seed(load_story(_ECOSYSTEM), Identity(APP_ID, public_key(), SECRET))


@cache
def policy() -> Policy:
    written = load_story(_ECOSYSTEM).policy
    assert written is not None
    return parse_policy(written)


class People:
    """``live``: somebody does something every ``pause`` on average, ``count`` times."""

    def __init__(self, github: GitHub, timeline: Timeline, seed: int) -> None:
        self._github = github
        self._timeline = timeline
        self._dice = Dice(seed, "people")
        self._comments: list[tuple[str, CommentId]] = []
        self._judged = CommentId(0)
        self._bodies = {item: issue.body or "" for item, issue in github.world.store.issues.items()}

    def live(self, count: int, pause: Micros = 2 * SECOND) -> None:
        if count:
            self._act()
            after = self._dice.between(0, 2 * pause)
            self._timeline.after(after, self.live, count - 1, pause)

    def bodies(self) -> Mapping[IssueId, str]:
        """What a person wrote last, for each item."""
        return self._bodies

    def _act(self) -> None:
        dice = self._dice
        if dice.chance(_EDITS):
            self._open_editor()
        else:
            self._do(self._about_drafts() if dice.chance(_DRAFTS) else self._drawn())

    def _do(self, act: acts.Act) -> bool:
        """Returns whether GitHub allowed it."""
        try:
            effect = self._github.world.act(act, self._github.now)
        except Refusal:
            return False
        if isinstance(act, acts.Comment):
            self._comments.append((act.by, CommentId(effect.id)))
        self._github.stir()
        return True

    def _drawn(self) -> acts.Act:
        dice = self._dice
        who, (repo, number) = dice.choice(_PEOPLE), dice.choice(_PLACES)
        where, text = IssueRef(RepoName("gerivdb", repo), number), dice.choice(_TEXTS)
        if self._comments and dice.chance(0.2):
            by, comment = dice.choice(self._comments)
            return acts.EditComment(by, comment, text)
        if self._comments and dice.chance(0.05):
            return acts.DeleteComment(*self._comments.pop())
        if dice.chance(0.1):
            return acts.CloseIssue(who, where.repo, where.number)
        return acts.Comment(who, where.repo, where.number, text)

    def _about_drafts(self) -> acts.Act:
        """Ask for a draft of the plan; later somebody reacts to the draft."""
        self._timeline.after(SECOND, self._judge, self._dice.between(5, _TIMEOUT))
        return acts.Comment(self._somebody(), *_PLAN, self._dice.choice(_DRAFT_COMMANDS))

    def _judge(self, timeout: int) -> None:
        """React to a new draft, or comment. If there is none for ``timeout`` seconds, comment anyway."""
        draft = self._draft()
        if timeout and draft is None:
            self._timeline.after(SECOND, self._judge, timeout - 1)
        elif draft is not None and self._dice.chance(0.4):
            self._judged = draft
            self._do(acts.React(self._somebody(), draft, self._dice.choice(_THUMBS)))
        else:
            self._judged = draft or self._judged
            self._do(acts.Comment(self._somebody(), *_PLAN, self._dice.choice(_OPINIONS)))

    def _draft(self) -> CommentId | None:
        store = self._github.world.store
        bot = (one for one in store.comments.values() if one.author == store.app.user)
        draft_comment_ids = [one.id for one in bot if "/ecos approve " in one.body]
        newest = max(draft_comment_ids, default=self._judged)
        return newest if newest > self._judged else None

    def _somebody(self) -> str:
        """Mostly somebody with the right."""
        return "anna" if self._dice.chance(0.7) else self._dice.choice(_PEOPLE)

    def _open_editor(self) -> None:
        """Edit a body. What is written overwrites changes made meanwhile, as in GitHub's web form."""
        dice, store = self._dice, self._github.world.store
        who = self._somebody()
        item, issue = dice.choice(sorted(store.issues.items(), key=itemgetter(0)))
        name = RepoName("gerivdb", store.repositories[item.repo].name)
        human = f"{dice.choice(_BODIES)}\n\n{dice.between(1, 10**6)}"
        body = human if dice.chance(0.2) else copy_sections_to_other_body(issue.body or "", human)
        edit = acts.EditIssue(who, name, item.number, body=body)
        self._timeline.after(dice.between(0, _WRITING), self._submit, item, edit, human)

    def _submit(self, item: IssueId, edit: acts.EditIssue, human: str) -> None:
        if self._do(edit):
            self._bodies[item] = human
