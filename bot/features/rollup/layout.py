"""The layout of the roll-up comment; its words are in ``texts``.

Pure, and limited in size for any issue: each list has a share of the comment and says how much it left out. It shows
only what its readers may read, and no time except those of its contents, so that it changes only when these do.
"""

from collections.abc import Collection, Iterable, Iterator
from functools import partial
from itertools import islice

from bot.features.rollup.picture import Picture, Wait, picture
from bot.features.rollup.texts import TEXTS
from bot.orchestrator import mermaid
from bot.orchestrator.audience import Audience
from bot.orchestrator.wording import TEXTS as CORE
from bot.orchestrator.wording import cut, day, phrase, taken_words
from bot.record.inbound import RunSnapshot
from bot.state.circles import RELATIONS, Onward, Path, circles
from bot.state.places import MOST
from bot.text.plain import shortened
from bot.text.templates import Macros, Markdown
from bot.vocabulary import Instant, IssueId, ItemState, RepoId

ROWS = 10
"""Rows of each list that are shown at once; the others are folded."""
SHARE = 5_500
"""Code points of the folded rows of each list, at most; all together stay below the 65,536 that GitHub allows."""
TITLE, SHORT_TITLE = 80, 50
"""Code points of a title or task, at most; the short ones are for the table, so that it is no wider than a comment."""
WORKFLOW = 30
"""Code points of a workflow's name, at most."""
BLOCKERS = 3
"""Blockers that are named for one item."""
MENTIONS = 10
"""Unconfirmed mentions that are listed."""
DRAWN = 16
"""Nodes of the graph, at most, so that it is no higher than a screen or two."""
IN_CIRCLE = 6
"""Items of a circle that are named."""
BAR = 12


def roll_up(item: IssueId, audience: Audience, changed: Instant | None = None) -> str | None:
    """The text at ``item``, which says that it ``changed`` then, or now; ``None`` if there is nothing to show."""
    shown = picture(item, audience)
    if shown.empty:
        return None
    say = TEXTS[audience.language]
    parts = (
        _head(shown, audience, say, changed or audience.now or audience.state.recorded_at),
        _in_progress(shown, audience, say),
        _waits(shown, audience, say),
        _failing(shown, audience, say),
        _circles(shown, audience, say),
        _ready(shown, audience, say),
        _fold(say.done(count=shown.finished), _done(shown, audience, say), shown.finished, say),
        _fold(
            say.related(count=len(shown.related)),
            _related(shown, audience, say),
            len(shown.related),
            say,
        ),
        _mentions(shown, audience, say),
        *(
            say.crowded(relation=relation.value, most=MOST[relation], count=count)
            for relation, count in shown.crowded.items()
        ),
        _graph(shown, audience, say),
        f"<sub>{say.foot()}</sub>",
    )
    return "\n\n".join(part for part in parts if part)


def _head(shown: Picture, audience: Audience, say: Macros, changed: Instant) -> str:
    filled = shown.finished * BAR // max(1, shown.total)
    return say.head(
        name=audience.name(shown.item),
        bar="█" * filled + "░" * (BAR - filled),
        done=shown.finished,
        total=shown.total,
        waiting=len(shown.waits),
        taken=len(shown.in_progress),
        ready=shown.startable,
        changed=day(changed).replace("-", "\u2011"),  # no line breaks there
    )


def _waits(shown: Picture, audience: Audience, say: Macros) -> str:
    head = f"{say.waits_head()}\n|---|---|---|"
    rows = (_wait(wait, _who(wait.item, shown, audience), audience, say) for wait in shown.waits)
    return _first_rows(rows, len(shown.waits), say, head)


def _wait(wait: Wait, who: str, audience: Audience, say: Macros) -> str:
    names = [*map(audience.name, wait.blockers[:BLOCKERS])]
    names += (say.passing(name=_run(one, wait.item.repo, audience)) for one in wait.runs[:1])
    more = len(wait.blockers) + len(wait.runs) - len(names)
    causes = say.some(names=Markdown(", ").join(names), more=more)
    return f"| {_item(wait.item, audience, SHORT_TITLE)}{who} | {causes} | {day(wait.since)} |"


def _failing(shown: Picture, audience: Audience, say: Macros) -> str:
    """What fails besides the work itself: default branches, and pull requests that are only related."""

    def rows() -> Iterator[str]:
        for item, runs in shown.failing.items():
            names = Markdown(", ").join(_run(one, item.repo, audience) for one in runs[:BLOCKERS])
            more = max(0, len(runs) - BLOCKERS)
            where = (
                _item(item, audience, SHORT_TITLE)
                if item.number
                else say.default_branch(repo=audience.repository(item.repo))
            )
            yield f"- {where} · {say.some(names=names, more=more)}"

    if not shown.failing:
        return ""
    kept = cut(islice(rows(), ROWS), SHARE)
    left_out = len(shown.failing) - len(kept)
    body = "\n".join((f"{say.failing()}\n", *kept))
    return f"{body}\n\n{say.more(count=left_out)}" if left_out else body


def _run(run: RunSnapshot, repo: RepoId, audience: Audience) -> Markdown:
    """The name of the workflow, with a link to the run."""
    words = audience.words(run.name) if run.name else None
    name = TEXTS[audience.language].workflow(name=shortened((words or "").strip(), WORKFLOW))
    if audience.where is None:
        return name
    home = audience.state.repositories[repo].snapshot.name
    return Markdown(f"[{name}]({audience.pages}/{home}/actions/runs/{run.id})")


def _circles(shown: Picture, audience: Audience, say: Macros) -> str:
    """The circles among the items shown here: whatever changes them changes the roll-up, too."""
    inside = {
        shown.item,
        *shown.ready,
        *shown.taken,
        *(wait.item for wait in shown.waits),
        *shown.related,
    }
    inside.update(blocker for wait in shown.waits for blocker in wait.blockers)

    def names(path: Path) -> str:
        names = Markdown(" → ").join(map(audience.name, path[:IN_CIRCLE]))
        return say.some(names=names, more=max(0, len(path) - IN_CIRCLE))

    paths = [
        path
        for relation in RELATIONS
        for path in circles(inside, partial(_steps, audience.onward(relation), inside))
    ]
    rows = (f"- {names(path)}" for path in paths)
    return f"{say.circles()}\n\n{_first_rows(rows, len(paths), say)}" if paths else ""


def _steps(onward: Onward, inside: Collection[IssueId], item: IssueId) -> Iterator[IssueId]:
    return (one for one in onward(item) if one in inside)


def _in_progress(shown: Picture, audience: Audience, say: Macros) -> str:
    items = shown.in_progress
    rows = (f"- {_item(one, audience)}{_who(one, shown, audience)}" for one in items)
    return f"{say.in_progress()}\n\n{_first_rows(rows, len(items), say)}" if items else ""


def _who(item: IssueId, shown: Picture, audience: Audience) -> str:
    known = shown.taken.get(item)
    if known is None:
        return ""
    pull = f" · {audience.name(known.pull)}" if known.pull and audience.readable(known.pull) else ""
    return f" · {taken_words(known, audience.language)}{pull}"


def _ready(shown: Picture, audience: Audience, say: Macros) -> str:
    def rows() -> Iterator[str]:
        for one in shown.ready:
            awaited = say.awaited(count=shown.awaited[one])
            yield f"- {_item(one, audience)}{' · ' if awaited else ''}{awaited}"
        yield from _tasks(shown.unticked, say)

    return (
        f"{say.ready()}\n\n{_first_rows(rows(), shown.startable, say)}" if shown.startable else ""
    )


def _done(shown: Picture, audience: Audience, say: Macros) -> Iterator[str]:
    for one in shown.done:
        merged, at = audience.state_of(one) is ItemState.MERGED, audience.since(one)
        yield f"- {_item(one, audience)} · {say.ended(merged=merged, at=day(at) if at else '')}"
    yield from _tasks(shown.ticked, say)


def _tasks(tasks: Iterable[str], say: Macros) -> Iterator[str]:
    return (f"- {say.task(words=shortened(words, TITLE))}" for words in tasks)


def _related(shown: Picture, audience: Audience, say: Macros) -> Iterator[str]:
    for one, link in sorted(shown.related.items(), key=lambda pair: (pair[1].relation, pair[0])):
        known = audience.state_of(one)
        said = f" · {CORE[audience.language].state(value=known.value)}" if known else ""
        title = shortened((audience.title_words(one) or "").strip(), TITLE)
        yield f"- {say.item(name=phrase(shown.item, link, audience), title=title)}{said}"


def _mentions(shown: Picture, audience: Audience, say: Macros) -> str:
    """Names only: the words of people without the right are not repeated."""
    if not shown.mentions:
        return ""
    names = Markdown(", ").join(map(audience.name, shown.mentions[:MENTIONS]))
    return say.mentions(
        names=say.some(names=names, more=max(0, len(shown.mentions) - MENTIONS)),
        first=str(audience.short(shown.mentions[0])),
    )


def _graph(shown: Picture, audience: Audience, say: Macros) -> str:
    """The items that wait, with what they wait for; as many as fit."""
    nodes: dict[IssueId, None] = {}
    drawn = 0
    waits = [wait for wait in shown.waits if wait.blockers]
    for wait in waits:
        more = {**nodes, wait.item: None, **dict.fromkeys(wait.blockers[:BLOCKERS])}
        if len(more) > DRAWN:
            break
        nodes, drawn = more, drawn + 1
    if not nodes:
        return ""
    waiting = {wait.item for wait in shown.waits}
    links = [link for one in nodes for link in sorted(audience.blockers(one))]
    block = mermaid.drawing([*nodes], links, audience, blocked=waiting.__contains__)
    left_out = len(waits) - drawn
    more_waits = f"\n\n{say.more(count=left_out)}" if left_out else ""
    return f"<details><summary>{say.graph()}</summary>\n\n{block}{more_waits}\n\n</details>"


def _item(item: IssueId, audience: Audience, most: int = TITLE) -> str:
    """The name with the title, which is missing once it is erased."""
    title = shortened((audience.title_words(item) or "").strip(), most)
    return TEXTS[audience.language].item(name=audience.name(item), title=title)


def _first_rows(rows: Iterator[str], count: int, say: Macros, head: str = "") -> str:
    """The first of ``count`` rows, and the others folded below them."""
    first = [*islice(rows, ROWS)]
    if not first:
        return ""
    left = count - len(first)
    folded = _fold(say.more(count=left), rows, left, say, head)
    return "\n".join(filter(None, (head, *first))) + (f"\n\n{folded}" if folded else "")


def _fold(title: str, rows: Iterable[str], count: int, say: Macros, head: str = "") -> str:
    if not count:
        return ""
    kept = cut(rows, SHARE)
    body = "\n".join(filter(None, (head, *kept)))
    left_out = count - len(kept)
    more = f"\n\n{say.more(count=left_out)}" if left_out else ""
    return f"<details><summary>{title}</summary>\n\n{body}{more}\n\n</details>"
