"""Measures the precision and recall of link parsing on hand-labelled texts. Usage: ``python -m
tests.text.judge FILE…``.
"""

import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from bot.basics.vocabulary import Relation
from bot.config.document import explain_yaml_error
from bot.config.plain_text import NotTextError, read_text
from bot.text.links import LinkStatement, apply_github_closing_keywords, read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import build_grammar_settings

LABELLED_FOLDER = Path(__file__).parent / "labelled"
_OWN_REPOSITORY = "home"
"""The placeholder name for the repository in which a text is written."""
GRAMMAR = build_grammar_settings(aliases=("LOCK", "WAZAA", "lockkeeper", "ferry", "signals", "tidepool"))


@dataclass(frozen=True)
class LabelledText:
    """A text, together with the links that human readers say that it states."""

    group: str
    """The name under which the text's score is reported, such as its language."""
    where: str
    """The kind of text: ``comment``, ``issue`` or ``pull``."""
    text: str
    links: frozenset[str]
    """The expected links in the notation of ``labelled/README.md``, with repository names in lower case and
    without owner.
    """

    def parse_links(self) -> frozenset[str]:
        """Return the links that ecos parses from the text, in the same notation as ``links``."""
        claims = read_links(parse_markdown(self.text), GRAMMAR, description=self.where != "comment").claims
        if self.where == "pull":
            claims = apply_github_closing_keywords(claims)
        return frozenset(map(_format_as_label, claims))


def keep_typed_links(links: frozenset[str]) -> frozenset[str]:
    """Return the links that state a relation, leaving out plain mentions and guesses."""
    return frozenset(link for link in links if not link.startswith(("mentions", "maybe")))


def load_labelled_texts(path: Path) -> Iterator[LabelledText]:
    """Yield the labelled texts of a YAML file, except those whose labels are marked as debatable.

    Raises ``OSError``, ``NotTextError``, or other errors if the file has the wrong structure.
    """
    text = read_text(path)
    try:
        table = yaml.load(text, yaml.CSafeLoader)
    except yaml.YAMLError as error:
        raise NotTextError("line {}: {}".format(*explain_yaml_error(error, text))) from None
    if isinstance(table, dict):
        yield from _read_story_texts(table)
        return
    for row in table:
        if "debatable" not in row:
            links = frozenset(_normalize_label(link) for link in row["links"])
            yield LabelledText(row.get("lang", path.stem), row["where"], row["text"], links)


def count_typed_links(texts: list[LabelledText]) -> tuple[int, int, int]:
    """Return three counts of typed links: those that were parsed correctly, all that were parsed, and all
    that are labelled.
    """
    pairs = [(keep_typed_links(text.parse_links()), keep_typed_links(text.links)) for text in texts]
    return (
        sum(len(parsed & expected) for parsed, expected in pairs),
        sum(len(parsed) for parsed, _ in pairs),
        sum(len(expected) for _, expected in pairs),
    )


def _format_as_label(claim: LinkStatement) -> str:
    mention = claim.mention
    name = _normalize_reference(f"{mention.repo or ''}#{mention.number}")
    word = claim.guess or claim
    if word.relation is Relation.RELATES:
        return f"mentions {name}"
    relation = word.relation.value
    link = f"{name} {relation} this" if word.inverse else f"this {relation} {name}"
    return f"maybe {link}" if claim.guess else link


def _normalize_label(link: str) -> str:
    return " ".join(_normalize_reference(word) if "#" in word else word for word in link.split())


def _normalize_reference(name: str) -> str:
    """Return a reference as ``repository#number``, in lower case, without its owner and with its alias resolved."""
    repo, _, number = name.rpartition("/")[2].lower().partition("#")
    return f"{ {'': _OWN_REPOSITORY, 'lockkeeper': 'lock'}.get(repo, repo) }#{number}"


def _read_story_texts(story: dict[str, Any]) -> Iterator[LabelledText]:
    """Yield a labelled text for each act of a story that writes a text.

    The labels are the links that the story's ``expect`` list has for the act's item. The text's language is
    the first word of the act's ``as``.
    """
    expected: dict[str, set[str]] = {}
    for row in story["expect"]:
        if row["kind"] == "link":
            source, target, relation = row["from"], row["to"], row["relation"]
            is_mention = relation == Relation.RELATES
            expected.setdefault(source, set()).add(f"mentions {target}" if is_mention else f"this {relation} {target}")
            expected.setdefault(target, set()).add(f"mentions {source}" if is_mention else f"{source} {relation} this")
    for act in story["acts"]:
        where = next((kind for key, kind in _TEXT_KIND_BY_ACT.items() if key in act), None)
        name = str(act.get("as", ""))
        if where is None or "body" not in act or "debatable" in name:
            continue
        item = act["comment"] if where == "comment" else f"{act.get('open') or act['open-pull']}#{act['number']}"
        repository = item.partition("#")[0]
        links = frozenset(_normalize_label(link.replace(f"{repository}#", "#")) for link in expected.get(item, ()))
        text = act["body"].replace("{web}", "https://github.com").replace(f"/{repository}/", f"/{_OWN_REPOSITORY}/")
        yield LabelledText(re.split(r"\W", name)[0] or "all", where, text, links)


_TEXT_KIND_BY_ACT = {"comment": "comment", "open-pull": "pull", "open": "issue"}


def _print_mismatch(labelled_text: LabelledText) -> None:
    """Print the text with its wrong and its missed links, if the parsed typed links differ from the labelled ones."""
    parsed, expected = (keep_typed_links(labelled_text.parse_links()), keep_typed_links(labelled_text.links))
    if parsed != expected:
        print(f"--- {labelled_text.where}\n{labelled_text.text.rstrip()}")
        print(f"    wrong: {', '.join(sorted(parsed - expected)) or 'none'}")
        print(f"    lost: {', '.join(sorted(expected - parsed)) or 'none'}")


def main(paths: list[str]) -> None:
    """Print the precision and recall of each group of texts. If files are named, also print each text that is
    misread.
    """
    files = [Path(path) for path in paths] or sorted(LABELLED_FOLDER.glob("*.yaml"))
    groups: dict[str, list[LabelledText]] = {}
    for path in files:
        try:
            for text in load_labelled_texts(path):
                groups.setdefault(text.group, []).append(text)
        except NotTextError as error:
            sys.exit(f"{path}: {error}")
        except (OSError, AttributeError, KeyError, TypeError) as error:
            sys.exit(f"{path} cannot be read ({error!r}): see {LABELLED_FOLDER / 'README.md'} for its form")
    for text in (text for texts in groups.values() for text in texts if paths):
        _print_mismatch(text)
    groups["all"] = [text for texts in groups.values() for text in texts]
    for group, texts in groups.items():
        correct_count, parsed_count, labelled_count = count_typed_links(texts)
        print(
            f"{group:12} {len(texts):5} texts   "
            f"precision {correct_count / max(1, parsed_count):.3f} ({parsed_count - correct_count} wrong)   "
            f"recall {correct_count / max(1, labelled_count):.3f} "
            f"({labelled_count - correct_count} of {labelled_count} lost)"
        )


if __name__ == "__main__":
    main(sys.argv[1:])
