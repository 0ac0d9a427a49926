"""Only the preflight knows whether ecos has a command to propose, so no other text may promise one."""

import re
from pathlib import Path

import bot

PACKAGE = Path(bot.__file__).parent
PROMISE = re.compile(r"`ecos run tests(?![^`]*--ask-agent)[^`]*` (en )?propose")


def test_only_the_preflight_promises_a_proposal_of_test_commands():
    files = (file for pattern in ("*.py", "*.md", "*.html") for file in PACKAGE.rglob(pattern))
    promising = {file.relative_to(PACKAGE).as_posix() for file in files if PROMISE.search(file.read_text())}

    assert promising == {"runner_api/preflight/texts.en.md", "runner_api/preflight/texts.fr.md"}
