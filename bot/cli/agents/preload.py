"""Loads the slowest part of the runner before its first use."""

import asyncio

from bot.runner.github.sender import RunnerGitHub


async def preload_github_client() -> None:
    """Import githubkit in a thread, since that takes long, and the dashboard must answer meanwhile."""
    await asyncio.to_thread(lambda: RunnerGitHub)
