"""Keeps an author from instructing or configuring its reviewer through the files that coding agents load."""

import re

from bot.runner.git.fresh_checkout import FreshCheckout
from bot.runner.git.program import split_nul_separated

_AGENT_FILE = re.compile(
    r"""(?:^|/)(?: (?:agents?|claude|context|gemini|qwen)(?:\.local|\.override)?\.md
      | (?:kilo|kilocode|opencode)\.jsonc? | \.mcp\.json | \.(?:rg)?ignore
      | \.(?:agents|aider|claude|cline|codex|copilot|cursor|gemini|goose|kilo|opencode|qwen|windsurf)[^/]*
      | \.roo(?:rules|modes|ignore)?
      | \.github/(?:copilot[^/]*|instructions|agents|hooks|skills) )(?:/|$)""",
    re.IGNORECASE | re.VERBOSE,
)


def is_agent_file(path: str) -> bool:
    """Return whether a well-known coding agent takes instructions or settings from the file or folder ``path``."""
    return _AGENT_FILE.search(path) is not None


async def reset_agent_files(checkout: FreshCheckout) -> list[str]:
    """Give the checkout the base's files for agents, and return those in which it now differs from its commit.

    Call this after the set-up, which runs the author's code and may write such files too.
    """
    checkout.sanitize_git_folder()
    git = checkout.tree.git
    base = checkout.target.base.commit
    untracked = await git("ls-files", "-z", "--others", "--directory")
    for path in filter(is_agent_file, split_nul_separated(untracked)):
        await git("--literal-pathspecs", "clean", "-ffdxq", "--", path)
    changed = await git("diff", "--name-only", "-z", "--no-renames", "--ignore-submodules", base, "--")
    paths = [*filter(is_agent_file, split_nul_separated(changed))]
    if paths:
        options = (f"--source={base}", "--pathspec-from-file=-", "--pathspec-file-nul")
        await git("--literal-pathspecs", "restore", *options, stdin="\0".join(paths))
    return paths
