"""Prints the precision and recall with which the model in ``ECOS_LLM`` links labelled design documents with their work.

Run it with ``make theory DOCUMENTS=FOLDER``. Each subfolder has a ``story.yml`` with the document and its issues,
and a ``truth.yml``::

    issue: api#1
    pairs:
      - {lines: [12, 14], work: "api#7", sure: true}

``lines`` are those of the issue's description, from 1. A pair that is not ``sure`` is right, but need not be
found. A heading stands for its section. Each draft is saved beside them as ``draft.md``, and its wrong and
missed pairs as ``errors.txt``.
"""

import os
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path
from socket import create_server
from tempfile import TemporaryDirectory

import yaml

from bot.cli.client.ledger import open_ledger_view, open_ledger_view_or_empty
from bot.crews.brief import Brief, PlanLineKind
from bot.crews.serialization import parse_brief
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.drafts.writers.comparison import load_comparison
from bot.text.markdown.reader import parse_markdown
from bot.text.passages import iter_blocks

ECOS = str(Path(sys.executable).with_name("ecos"))
COLUMNS = ("pairs", "precision", "sure alone", "sure pairs", "recall", "calls", "tokens")


def find_free_port() -> int:
    with create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


def run_ecos(environment: Mapping[str, str], *words: str) -> str:
    return subprocess.run([ECOS, *words], env=environment, capture_output=True, text=True, check=False).stdout


def is_imported(environment: Mapping[str, str], repository_count: int) -> bool:
    """Return whether the bot has read all repositories, and decided all that it has received."""
    with open_ledger_view_or_empty(environment) as ledger:
        state = ledger.state
    return len(state.repositories) >= repository_count and not state.imports and not state.waiting_causes


@contextmanager
def serve_story(story: Path) -> Iterator[dict[str, str]]:
    """Run a sandbox with ``story`` and a bot that has imported it, and yield the variables that reach the bot."""
    with TemporaryDirectory() as folder, ExitStack() as processes:
        port = find_free_port()
        environment = os.environ | {"ECOS_DATA_DIR": folder, "ECOS_PORT": str(port), "ECOS_KEEP_AWAKE": "no"}

        def start(*words: str) -> subprocess.Popen[str]:
            process = subprocess.Popen([ECOS, *words], env=environment, stdout=subprocess.PIPE, text=True)
            processes.enter_context(process)
            processes.callback(process.terminate)
            return process

        webhook = f"http://127.0.0.1:{port}/webhooks"
        sandbox = start("sandbox", "--port", "0", "--story", str(story), "--data", folder, "--webhook", webhook)
        next(line for line in sandbox.stdout if "Pages" in line)
        start("serve")
        count = len(yaml.safe_load(story.read_text("utf-8"))["ecosystem"]["repositories"])
        while not is_imported(environment, count):
            time.sleep(1)
        yield environment


def locate_passages(brief: Brief, description: str) -> dict[str, set[int]]:
    """Return the lines of each passage of ``brief``, from 1."""
    blocks = list(iter_blocks(parse_markdown(description)))
    lines: dict[str, set[int]] = {}
    position = 0
    for fact in brief.theory:
        text = fact.text or fact.words
        start = text.rstrip("…")[:30]
        position = next((index for index in range(position, len(blocks)) if start in blocks[index].text), position)
        end = position + 1
        while fact.text and end < len(blocks) and blocks[end].text in text:
            end += 1
        lines[fact.id] = set(range(blocks[position].lines.start + 1, blocks[end - 1].lines.stop + 1))
    kinds = {fact.id: fact.kind for fact in brief.theory}
    for fact in reversed(brief.theory):
        if fact.under and kinds[fact.under] is PlanLineKind.HEADING:
            lines[fact.under] |= lines[fact.id]
    return lines


def judge_document(folder: Path) -> tuple[object, ...]:
    """Have the document in ``folder`` drafted, and return the values of ``COLUMNS``."""
    truth = yaml.safe_load((folder / "truth.yml").read_text("utf-8"))
    with serve_story(folder / "story.yml") as environment:
        (folder / "draft.md").write_text(run_ecos(environment, "docs", "--link-theory", "--issue", truth["issue"]))
        with open_ledger_view(environment) as ledger:
            get_text = ledger.history.get_text
            (draft,) = OPEN_DRAFTS.of(ledger.state).values()
            brief = parse_brief(get_text(draft.steps[0][1]))
            pairs = load_comparison(draft.steps, get_text).pairs
            lines = locate_passages(brief, get_text(ledger.state.items[draft.item].body))
    refs = {work.id: work.ref for work in brief.work}
    named = [(fact.id, work) for fact in brief.theory for work in fact.refers]

    def is_labelled_as(label: dict, theory: str, work: str) -> bool:
        first, last = label["lines"]
        return label["work"] == refs[work] and not lines[theory].isdisjoint(range(first, last + 1))

    right = [pair for pair in pairs if any(is_labelled_as(label, *pair) for label in truth["pairs"])]
    sure = [label for label in truth["pairs"] if label["sure"]]
    found = [label for label in sure if any(is_labelled_as(label, *pair) for pair in (*pairs, *named))]
    wrong_rows = [f"wrong: line {min(lines[pair.theory])} {refs[pair.work]}" for pair in pairs if pair not in right]
    missed_rows = [f"missed: line {label['lines'][0]} {label['work']}" for label in sure if label not in found]
    (folder / "errors.txt").write_text("\n".join((*wrong_rows, *missed_rows, "")))
    surely_right = [pair for pair in pairs if any(is_labelled_as(label, *pair) for label in sure)]
    precisions = (f"{len(part) / len(pairs):.2f}" if pairs else "-" for part in (right, surely_right))
    return len(pairs), *precisions, len(sure), f"{len(found) / len(sure):.2f}", draft.spent.calls, draft.spent.tokens


def main(documents: Path) -> None:
    folders = sorted(truth.parent for truth in documents.resolve().glob("*/truth.yml"))
    print(f"{'document':16}", *(f"{column:>11}" for column in COLUMNS))
    with ThreadPoolExecutor() as pool:
        for folder, values in zip(folders, pool.map(judge_document, folders), strict=True):
            print(f"{folder.name:16}", *(f"{value:>11}" for value in values))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
