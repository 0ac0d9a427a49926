"""Reads the environments of tox from its settings, in INI or TOML."""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import combinations, islice

from bot.basics.record import replace
from bot.toolchains.python.environments import UNKNOWN, Environment, add_possible_rewrite, split_words
from bot.toolchains.python.tox_factors import MACHINE_FACTORS, MAX_NAMES, Variant, decide_condition, list_variants
from bot.toolchains.suites.settings import parse_ini
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, parse_toml

TOX_FILES = ("tox.ini", "setup.cfg", "pyproject.toml", "tox.toml")
"""The files with settings, in the order in which tox tries them."""
_MAX_LENGTH = 10_000
_MAX_DEPTH = 6
"""The limits that end the reading of settings which refer to themselves."""
_COMMAND_KEYS = ("commands_pre", "commands", "commands_post")
_CONDITION = re.compile(r"([\w.!{},-]+(?:, [\w.!{},-]+)*):(?:\s+|$)")
_SUBSTITUTION = re.compile(r"\{([^{}]*)\}")
_KNOWN_VALUES = {
    **dict.fromkeys(("toxinidir", "tox_root"), "."),
    **dict.fromkeys(("envpython", "env_python"), "python"),
    **dict.fromkeys(("envbindir", "env_bin_dir"), f"{UNKNOWN}bin"),
    "/": "/",
}


def read_tox_environments(read_text: Callable[[str], str], paths: Sequence[str] = TOX_FILES) -> dict[str, Environment]:
    """Return the environments by their name. That called ``py`` stands for any name that the settings lack."""
    for path in paths:
        text = read_text(path)
        if path.endswith(".toml"):
            document = parse_toml(text)
            settings = as_table(document, "tool", "tox") if path.endswith("pyproject.toml") else document
            text = get_text(settings, "legacy_tox_ini")
            if settings and not text:
                return _read_toml(settings)
        if environments := _read_ini(text):
            return environments
    return {}


def _read_ini(text: str) -> dict[str, Environment]:
    try:
        sections = parse_ini(text.removeprefix("\ufeff"))
    except ValueError:
        return {}
    if not any(title.startswith("testenv") for title in sections):
        return {}
    core = as_table(sections, "tox") or as_table(sections, "tox:tox")
    titles = {
        name: title
        for title in sections
        if title.startswith("testenv:")
        for name in _expand_names(title.removeprefix("testenv:"))
    }
    names = [*_expand_names(get_text(core, "env_list") or get_text(core, "envlist")), *titles][:MAX_NAMES]
    named = [factor for factor in MACHINE_FACTORS if factor in text]
    machines = [*combinations(named, 1), *combinations(named, 2)]
    return {
        name: _read_ini_environment(sections, name, titles.get(name, ""), machines)
        for name in dict.fromkeys((*names, "py"))
    }


def _expand_names(text: str) -> list[str]:
    """Return the names in a list such as ``lint, py{310-312}-{a,b}``."""

    def expand(name: str) -> Iterator[str]:
        group = _SUBSTITUTION.search(name)
        if group is None:
            yield name
            return
        for choice in group[1].replace(" ", "").split(","):
            limits = re.fullmatch(r"(\d{1,3})-(\d{1,3})", choice)
            for value in range(int(limits[1]), int(limits[2]) + 1) if limits else [choice]:
                yield from expand(f"{name[: group.start()]}{value}{name[group.end() :]}")

    written = re.findall(r"(?:\{[^{}]*\}|[^\s,{}])+", re.sub("#.*", "", text))
    return [*islice((name for item in written for name in expand(item[:200])), MAX_NAMES)]


def _read_ini_environment(sections: Table, name: str, title: str, machines: Iterable[Sequence[str]]) -> Environment:
    """Return an environment as it is everywhere, followed by the commands that only one of ``machines`` runs."""
    factors = name.split("-")
    usual = _read_for_factors(sections, title, factors)
    variants = (_read_for_factors(sections, title, (*factors, *machine)) for machine in machines)
    further = dict.fromkeys(words for variant in variants for words in variant.commands if words not in usual.commands)
    return replace(usual, commands=(*usual.commands, *further))


def _read_for_factors(sections: Table, title: str, factors: Collection[str]) -> Environment:
    @cache
    def read_setting(section: str, key: str) -> str:
        inherited = as_table(sections, "testenv") if section.startswith("testenv") else {}
        text = get_text({**inherited, **as_table(sections, section)}, key)
        return "\n".join(_select_lines(text[:_MAX_LENGTH], factors))

    def list_lines(*keys: str) -> list[str]:
        own = [key for key in keys if key in as_table(sections, title)]
        text = "\n".join(read_setting(title or "testenv", key) for key in own or keys)
        return [line.strip() for line in _substitute(text, read_setting, {}).splitlines() if line.strip()]

    lines = [line.lstrip("-! ") for key in _COMMAND_KEYS for line in list_lines(key)]
    if list_lines("base") not in ([], ["testenv"]):  # What it inherits from there is not read.
        lines.append(UNKNOWN)
    commands = (tuple(word for word in split_words(line) if word != "[]") for line in lines)
    assignments = (line.partition("=") for line in list_lines("set_env", "setenv"))
    return Environment(
        commands=tuple(filter(None, commands)),
        requirements=_split_requirements(list_lines("deps")),
        extras=tuple(" ".join(list_lines("extras")).replace(",", " ").split()),
        groups=tuple(" ".join(list_lines("dependency_groups")).replace(",", " ").split()),
        variables={key.strip(): value.strip() for key, sign, value in assignments if sign},
        folder="".join(list_lines("change_dir", "changedir")),
    )


def _select_lines(text: str, factors: Collection[str]) -> Iterator[str]:
    """Yield the lines of a setting that hold for an environment with ``factors``, without their conditions."""
    for line in re.sub(r"\s#.*", "", text).replace("\\\n", " ").splitlines():
        condition = _CONDITION.match(line)
        if condition is None:
            yield line
        elif any(
            all((factor.lstrip("!") in factors) != factor.startswith("!") for factor in choice.split("-"))
            for choice in _expand_names(condition[1])
        ):
            yield line[condition.end() :]


def _substitute(text: str, read_setting: Callable[[str, str], str], factors_by_label: Mapping[str, str]) -> str:
    """Put in what tox would, if it is started without arguments and variables."""

    def get_value(match: re.Match[str]) -> str:
        if reference := re.fullmatch(r"\[(.+)\](.+)", match[1]):
            return read_setting(reference[1], reference[2])
        kind, _, rest = match[1].partition(":")
        if kind == "posargs":
            return rest
        if kind == "factor":
            label, has_default, default = rest.partition(":")
            return factors_by_label.get(label, default if has_default else UNKNOWN)
        if kind in ("env", "tty"):
            return rest.partition(":")[2] if ":" in rest or kind == "tty" else UNKNOWN
        return _KNOWN_VALUES.get(match[1], UNKNOWN)

    for _ in range(_MAX_DEPTH):
        text = _SUBSTITUTION.sub(get_value, text)[:_MAX_LENGTH]
    return text


def _split_requirements(lines: Sequence[str]) -> tuple[str, ...]:
    return tuple(word for line in lines for word in (line.split() if line.startswith("-") else [line]))


def _read_toml(settings: Table) -> dict[str, Environment]:
    variants = list_variants(settings)
    variants.setdefault("py", Variant("py"))
    return {name: _read_toml_environment(settings, variants, name) for name in variants}


def _read_toml_environment(settings: Table, variants: Mapping[str, Variant], name: str) -> Environment:
    own = _merge_with_bases(settings, variants[name])

    def list_items(value: object) -> list[object]:
        """Return the items of a list, with the value of each table such as ``{replace = "posargs"}`` in its place."""
        items = as_list(value) or [value]
        for _ in range(_MAX_DEPTH):
            replaced = (inner for item in items for inner in _replace_item(settings, variants, name, item))
            items = [*islice(replaced, MAX_NAMES)]
        return items

    def list_texts(value: object) -> tuple[str, ...]:
        texts = (item for item in list_items(value) if isinstance(item, str))
        return tuple(_substitute(text, lambda *_: UNKNOWN, variants[name].factors_by_label) for text in texts)

    commands = (list_texts(command) for key in _COMMAND_KEYS for command in list_items(own.get(key)))
    variables = {key: list_texts([value]) for key, value in as_table(own, "set_env").items()}
    known = [*filter(None, (tuple(filter(None, words)) for words in commands))]
    # Conditions on the platform or on variables are not evaluated.
    conditional = re.findall(r"--[\w-]+", str([own.get(key) for key in _COMMAND_KEYS]))
    return Environment(
        commands=add_possible_rewrite(known, conditional),
        requirements=_split_requirements(list_texts(own.get("deps"))),
        extras=list_texts(own.get("extras")),
        groups=list_texts(own.get("dependency_groups")),
        variables={key: texts[0] for key, texts in variables.items() if texts},
        folder="".join(list_texts([own.get("change_dir")])),
    )


def _merge_with_bases(settings: Table, variant: Variant) -> Table:
    """Return the settings of an environment. Of its bases, the first one that has a key decides."""
    merged = as_table(settings, "env", variant.name)
    for base in as_list(merged.get("base", [f"env_base.{variant.template}", "env_run_base"])):
        path = str(base).removeprefix("tool.tox.").split(".", 1)
        merged = {**as_table(settings, "env", str(base)), **as_table(settings, *path), **merged}
    return merged


def _replace_item(settings: Table, variants: Mapping[str, Variant], name: str, item: object) -> list[object]:
    if not isinstance(item, dict):
        return [item]
    if path := [key for key in map(str, as_list(item.get("of"))) if key not in ("tool", "tox")]:
        value = as_table(settings, *path[:-1]).get(path[-1])
    elif item.get("replace") == "ref":
        other = get_text(item, "env")
        value = _merge_with_bases(settings, variants.get(other, Variant(other))).get(get_text(item, "key"))
    elif (holds := decide_condition(get_text(item, "condition"), name)) is not None:
        value = item.get("then" if holds else "else", [])
    else:
        value = item.get("default", [] if item.get("replace") == "posargs" else UNKNOWN)
    return value if isinstance(value, list) else [value]
