"""Valid inputs for each fuzz target, and fragments to insert into them."""

import re
from pathlib import Path
from random import Random

import yaml

from bot.commands.catalogue import list_command_specs
from bot.config.variables import VARIABLES
from bot.features.agents.sessions.yjs.binary import pack_values
from bot.text.section import set_section
from tests.features.agents.sessions.writers import Writer

TESTS = Path(__file__).parents[1]

FRAGMENTS = (
    *"#*_~`[]()<>!\\|&-+.,:;=?@\"'{}\n\r\t \x00\x01\x02\x0b\x0c\x1c\x85§«»“…²½٣ßİ🚀",
    *"\u00a0\u00ad\u0301\u200b\u2028\u202e\u3000\ufdfa\ufeff\ud800\udc00\U0010ffff",
    *("#2", " WAZAA#3", "o/r#4", "GH-5", "https://github.com/o/r/issues/6", "9" * 12),
    *("\n\n", "\r\n", "- [ ] ", "- [x] ", "1. ", "> ", "    ", "## ", "\n===\n", "\n|-|-|\n"),
    *("**", "~~", "```", "![", "](x)", "[x]: /y\n", "[^1]: ", "&#35;", "&#xD800;", "&nbsp;"),
    *("<!--", "-->", "<br>", "<details>", "<code>", "<blockquote>", "<ul>", '<a href="', "</a>"),
    *("Depends-On: ", "blocked by ", "Fixes ", " this ", "\n/ecos ", "@ecos ", " --as=", " for 2d"),
    *("\n# References\n- ", " et al. ", " (2020) ", "doi:10.5555/1", "arXiv:2001.00001"),
    *("!!set ", "!!binary ", "!!omap ", "!!str ", "&a ", "*a", "<<: ", "? ", "\\U", "%YAML "),
)
"""Characters and snippets of syntax that the fuzzers insert into valid inputs."""


def build_seed_inputs(target: str) -> list[bytes]:
    """Return valid inputs for the fuzz target with this name."""
    if target == "updates":
        return [*map(_generate_yjs_updates, range(30))]
    return [text.encode(errors="surrogatepass") for text in _collect_seed_texts(target)]


def _collect_seed_texts(target: str) -> list[str]:
    """Return valid texts for a fuzz target, taken from the command examples, the docs and the test data."""
    if target == "commands":
        return [example for row in list_command_specs() for example in row.examples]
    if target == "configuration":
        pages = "".join(page.read_text("utf-8") for page in sorted(TESTS.parent.glob("docs/**/*.md")))
        needed = "ECOS_APP_ID=1\nECOS_PRIVATE_KEY=k\nECOS_WEBHOOK_SECRET=s\n"
        settings = (f"{needed}{variable.name}='{variable.default}'" for variable in VARIABLES[4:])
        return [*re.findall(r"(?s)```ya?ml\n(.*?)```", pages), *settings]
    if target == "papers":
        labelled = yaml.safe_load((TESTS / "features/plans/drafts/research/references.yml").read_text("utf-8"))
        return [f"# References\n{reference['line']}" for reference in labelled["references"]]
    files = sorted(TESTS.glob("scenarios/comments/*.txt"))
    scenarios = "".join(file.read_text("utf-8") for file in files)
    return [
        *re.findall(r"(?ms)^=== [^\n]*\n(.*?)\n=>", scenarios),
        set_section("# Plan\n- [ ] a #1\n  - [x] b\n\nDepends-On: #2, `#3`", "plan", "one\ntwo"),
    ]


def _generate_yjs_updates(seed: int) -> bytes:
    """Return random Yjs updates of three clients, packed into one input for the target ``updates``."""
    dice, writers, sent = Random(seed), [Writer("anna", client) for client in (1, 2, 3)], []
    for _ in range(1 + seed // 3):
        writer, other = dice.sample(writers, 2)
        writer.doc.apply_update(other.doc.get_update())
        before = writer.doc.get_state()
        writer.edit(dice)
        sent.append(writer.doc.get_update(before))
    return pack_values(*sent)
