"""``python -m tests.text.judge FILE…``: how many links of labelled texts are found, and how many found are right."""

import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from bot.config.document import explain_yaml_error
from bot.config.plain_text import NotTextError, read_text
from bot.text.links import LinkStatement, apply_closing_keywords, read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import build_grammar
from bot.vocabulary import Relation

FOLDER = Path(__file__).parent / "labelled"
_HOME = "home"
"""Stands for the repository that a text is written in."""
GRAMMAR = build_grammar(aliases=("LOCK", "WAZAA", "lockkeeper", "ferry", "signals", "tidepool"))


@dataclass(frozen=True)
class Labelled:
    """``links``: as in ``labelled/README.md``, each name without its owner and in lower case."""

    group: str
    where: str
    text: str
    links: frozenset[str]

    def found(self) -> frozenset[str]:
        claims = read_links(
            parse_markdown(self.text), GRAMMAR, description=self.where != "comment"
        ).claims
        if self.where == "pull":
            claims = apply_closing_keywords(claims)
        return frozenset(map(_spelt, claims))


def typed(links: frozenset[str]) -> frozenset[str]:
    return frozenset(link for link in links if not link.startswith(("mentions", "maybe")))


def labelled(path: Path) -> Iterator[Labelled]:
    """The texts of a file on which readers agree. Raises OSError, NotText, and others if its form is wrong."""
    text = read_text(path)
    try:
        table = yaml.load(text, yaml.CSafeLoader)
    except yaml.YAMLError as error:
        raise NotTextError("line {}: {}".format(*explain_yaml_error(error, text))) from None
    if isinstance(table, dict):
        yield from _of_story(table)
        return
    for row in table:
        if "debatable" not in row:
            links = frozenset(_folded(link) for link in row["links"])
            yield Labelled(row.get("lang", path.stem), row["where"], row["text"], links)


def score(texts: list[Labelled]) -> tuple[int, int, int]:
    """Of typed links: those that are found and right, those that are found, those that are labelled."""
    pairs = [(typed(one.found()), typed(one.links)) for one in texts]
    return (
        sum(len(ours & theirs) for ours, theirs in pairs),
        sum(len(ours) for ours, _ in pairs),
        sum(len(theirs) for _, theirs in pairs),
    )


def _spelt(claim: LinkStatement) -> str:
    mention = claim.mention
    name = _name(f"{mention.repo or ''}#{mention.number}")
    word = claim.guess or claim
    if word.relation is Relation.RELATES:
        return f"mentions {name}"
    relation = word.relation.value
    link = f"{name} {relation} this" if word.inverse else f"this {relation} {name}"
    return f"maybe {link}" if claim.guess else link


def _folded(link: str) -> str:
    return " ".join(_name(word) if "#" in word else word for word in link.split())


def _name(name: str) -> str:
    repo, _, number = name.rpartition("/")[2].lower().partition("#")
    return f"{ {'': _HOME, 'lockkeeper': 'lock'}.get(repo, repo) }#{number}"


def _of_story(story: dict[str, Any]) -> Iterator[Labelled]:
    """Each act that writes a text, with the links that ``expect`` names of its item; its language begins its ``as``."""
    expected: dict[str, set[str]] = {}
    for row in story["expect"]:
        if row["kind"] == "link":
            one, other, relation = row["from"], row["to"], row["relation"]
            plain = relation == Relation.RELATES
            expected.setdefault(one, set()).add(
                f"mentions {other}" if plain else f"this {relation} {other}"
            )
            expected.setdefault(other, set()).add(
                f"mentions {one}" if plain else f"{one} {relation} this"
            )
    for act in story["acts"]:
        where = next((kind for key, kind in _ACTS.items() if key in act), None)
        name = str(act.get("as", ""))
        if where is None or "body" not in act or "debatable" in name:
            continue
        item = (
            act["comment"]
            if where == "comment"
            else f"{act.get('open') or act['open-pull']}#{act['number']}"
        )
        home = item.partition("#")[0]
        links = frozenset(_folded(link.replace(f"{home}#", "#")) for link in expected.get(item, ()))
        text = act["body"].replace("{web}", "https://github.com").replace(f"/{home}/", f"/{_HOME}/")
        yield Labelled(re.split(r"\W", name)[0] or "all", where, text, links)


_ACTS = {"comment": "comment", "open-pull": "pull", "open": "issue"}


def _tell(one: Labelled) -> None:
    """Print the text if other typed links are found in it than are labelled."""
    found, wanted = typed(one.found()), typed(one.links)
    if found != wanted:
        print(f"--- {one.where}\n{one.text.rstrip()}")
        print(f"    wrong: {', '.join(sorted(found - wanted)) or 'none'}")
        print(f"    lost: {', '.join(sorted(wanted - found)) or 'none'}")


def main(paths: list[str]) -> None:
    files = [Path(path) for path in paths] or sorted(FOLDER.glob("*.yaml"))
    groups: dict[str, list[Labelled]] = {}
    for path in files:
        try:
            for one in labelled(path):
                groups.setdefault(one.group, []).append(one)
        except NotTextError as error:
            sys.exit(f"{path}: {error}")
        except (OSError, AttributeError, KeyError, TypeError) as error:
            sys.exit(f"{path} cannot be read ({error!r}): see {FOLDER / 'README.md'} for its form")
    for one in (one for texts in groups.values() for one in texts if paths):
        _tell(one)
    groups["all"] = [one for texts in groups.values() for one in texts]
    for group, texts in groups.items():
        right, found, wanted = score(texts)
        print(
            f"{group:12} {len(texts):5} texts   precision {right / max(1, found):.3f} ({found - right} wrong)   "
            f"recall {right / max(1, wanted):.3f} ({wanted - right} of {wanted} lost)"
        )


if __name__ == "__main__":
    main(sys.argv[1:])
