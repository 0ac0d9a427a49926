"""Puts the earlier tests and the examples of doc comments back into a file of Rust."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator

from bot.basics.record import Record

_TEXT = re.compile(
    r"""//.*|/\*(?s:.*?)(?:\*/|\Z)|\bb?r(#*)"(?s:.*?)(?:"\1|\Z)|"(?:\\(?s:.)|[^"\\])*+"?|'(?:\\.[^'\n]{0,8}|[^'\\])'"""
)
"""Matches a comment or a literal, in which brackets do not count."""
_ATTRIBUTES = re.compile(r"(?:#\[(?:[^\[\]]|\[[^\[\]]*+\])*+\]\s*+)++")
_TEST_MARK = re.compile(r"#\[(?:\w+::)*(?:rs)?test\b")
_ONLY_IN_TESTS = re.compile(r"#\[cfg\((?:test\)|all\((?:[^()]*, *)?test\b)")
_CONDITION = re.compile(r"#!\[cfg\(.*|(?:#!?\[|\bcfg!)[^\]\n]{0,80}\btest\b(?!, derive\().*")
_BRACKET = re.compile(r"[(\[{}\]);]")
_NAME = re.compile(r"\b(?:fn|mod|struct|enum|trait|type|static|macro_rules!|const(?! +fn))\s+\w+")
_DOC_COMMENT = re.compile(r"(?:^[ \t]*//[/!].*\n)+", re.MULTILINE)
_EXAMPLE = re.compile(r"^ *(`{3,})(.*)\n((?s:.*?))(?:^ *\1|\Z)", re.MULTILINE)
_NO_TEST = re.compile(r"\b(?:ignore|text|txt|toml|json|sh|bash|console|none|plain)\b")


class _Item(Record):
    """A test, or a module or helper that exists only in tests, with its attributes."""

    name: str
    start: int
    end: int
    is_test: bool


def restore_rust_tests(earlier: str, new: str, other_files: Iterable[str]) -> str | None:
    """Return ``new`` with the tests of ``earlier``, or ``None`` if it has them already.

    ``other_files`` are the new texts of the commit's other files. Raises ValueError if a test has no place left.
    """
    missing = _collect_test_names(earlier) - _collect_test_names(new)
    if missing and any(missing & _collect_test_names(other) for other in other_files):
        raise ValueError("A test has moved, and the code that it needs may have gone along.")
    restored = _restore_examples(earlier, _restore_items(earlier, new))
    return None if restored == new else restored


def _restore_items(earlier: str, new: str) -> str:
    old_items, new_items = _map_items(earlier), _map_items(new)
    if _list_conditions(earlier, [*old_items.values()]) != _list_conditions(new, [*new_items.values()]):
        raise ValueError("The code behaves in another way when it is tested.")
    for key, item in reversed(new_items.items()):
        old_item = old_items.pop(key, None)
        old_text = earlier[old_item.start : old_item.end] if old_item else ""
        is_new_test = old_item is None and (item.is_test or item.name.startswith("mod "))
        if not (is_new_test or _only_adds_tests(old_text, new[item.start : item.end])):
            new = new[: item.start] + old_text + new[item.end :]
    for item in old_items.values():
        if not new or earlier[item.start - 1 : item.start].strip("\n"):
            raise ValueError("What held the test is gone.")
        new += f"\n{earlier[item.start : item.end]}\n"
    return new


def _only_adds_tests(earlier: str, new: str) -> bool:
    old_names = _collect_test_names(earlier)
    for item in reversed([*_list_items(new, _TEST_MARK)]):
        if item.name not in old_names:
            new = new[: item.start] + new[item.end :]
    return [*filter(None, earlier.splitlines())] == [line for line in new.splitlines() if line.strip()]


def _collect_test_names(source: str) -> set[str]:
    return {item.name for item in _list_items(source, _TEST_MARK)}


def _map_items(source: str) -> dict[tuple[str, int], _Item]:
    """Return the outermost items of tests, by their name and the number of earlier ones with that name."""
    counts = Counter[str]()
    items = {}
    for item in _list_items(source, _TEST_MARK, _ONLY_IN_TESTS):
        items[item.name, counts[item.name]] = item
        counts[item.name] += 1
    return items


def _list_items(source: str, *marks: re.Pattern[str]) -> Iterator[_Item]:
    code = _mask_texts(source)
    position = 0
    while attributes := _ATTRIBUTES.search(code, position):
        position = attributes.end()
        if any(mark.search(attributes[0]) for mark in marks):
            position = _find_item_end(code, position)
            heading = code[attributes.end() : position].partition("{")[0]
            name = _NAME.search(heading)
            is_test = bool(_TEST_MARK.search(attributes[0]))
            yield _Item(name[0] if name else heading, attributes.start(), position, is_test)


def _mask_texts(source: str) -> str:
    return _TEXT.sub(lambda text: " " * len(text[0]), source)


def _find_item_end(code: str, start: int) -> int:
    depth = 0
    for bracket in _BRACKET.finditer(code, start):
        depth += (bracket[0] in "([{") - (bracket[0] in ")]}")
        if depth < 0:  # The item is the last field of a struct.
            return bracket.start()
        if depth == 0 and bracket[0] in "};":
            return bracket.end() + code.startswith("};", bracket.start())
    raise ValueError("An item has no end.")


def _list_conditions(source: str, items: list[_Item]) -> list[str]:
    """List the lines outside of ``items`` that ask whether tests run, or that can turn the whole file off."""
    for item in reversed(items):
        source = source[: item.start] + source[item.end :]
    return [line for line in _CONDITION.findall(source) if not line.startswith("#![doc")]


def _restore_examples(earlier: str, new: str) -> str:
    kept = Counter(example for comment in _DOC_COMMENT.findall(new) for example in _list_examples(comment))
    for comment in _DOC_COMMENT.finditer(earlier):
        examples = Counter(_list_examples(comment[0]))
        if examples <= kept:
            kept -= examples
            continue
        owner = _name_owner(comment)
        places = [other for other in _DOC_COMMENT.finditer(new) if _name_owner(other) == owner]
        namesakes = [other for other in _DOC_COMMENT.finditer(earlier) if _name_owner(other) == owner]
        if len(places) != len(namesakes):
            raise ValueError("What the example describes is gone.")
        place = places[[other.start() for other in namesakes].index(comment.start())]
        new = new[: place.start()] + comment[0] + new[place.end() :]
    return new


def _list_examples(comment: str) -> list[tuple[str, str]]:
    text = re.sub(r"(?m)^[ \t]*//[/!]", "", comment)
    return [(flags, code) for _, flags, code in _EXAMPLE.findall(text) if not _NO_TEST.search(flags)]


def _name_owner(comment: re.Match[str]) -> str:
    """Return the name of what a doc comment describes. That of the file's own comment is empty."""
    if comment[0].lstrip().startswith("//!"):
        return ""
    following = _ATTRIBUTES.sub("", comment.string[comment.end() : comment.end() + 1000])
    heading = following.strip().partition("\n")[0]
    name = _NAME.search(heading)
    return name[0] if name else heading
