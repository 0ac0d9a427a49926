"""Loads an example, puts its code on the simulated GitHub, and builds the profile of its scripted agent."""

import json
import os
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import NotRequired, TypedDict

import yaml

from bot.basics.vocabulary import RepoName
from bot.config.variables import BUBBLEWRAP_VARIABLE, DEMO_CONFIG_VARIABLE
from bot.lab.runs.lab import PROFILE
from bot.lab.runs.submodules import SETUP_COMMAND, build_submodule_files
from bot.lab.sandbox.changes.change import By
from bot.lab.sandbox.changes.code import write_files
from bot.lab.sandbox.model.commits import Files
from bot.lab.sandbox.world import World

TEST_ARGUMENTS = ("-B", "-m", "unittest")
"""The arguments with which Python tests a repository of an example."""


class Mistake(TypedDict):
    """A change of code and tests that nobody asked for. It makes its issue worth a look, until feedback undoes it."""

    paths: list[str]
    right: str
    wrong: str
    """The text that the agent puts in place of ``right``."""
    excuse: str


class ExampleIssue(TypedDict):
    """An issue that the scripted agent proposes, with its work."""

    repository: str
    title: str
    criterion: str
    needs: NotRequired[list[str]]
    """The issues that it waits for. The first of the example is N1."""
    question: NotRequired[str]
    files: dict[str, str]
    """The texts that the agent writes, by path. The reviewer cites the last line of the first."""
    summary: str
    mistake: NotRequired[Mistake]
    objection: NotRequired[str]
    """What the review of the plan says against this work."""


class Example(TypedDict):
    """Repositories that depend on each other, and one plan for them."""

    sentence: str
    keyword: str
    """The word by which the agent recognises the sentence."""
    files: dict[str, dict[str, str]]
    """The first code, by repository and path. A library comes before the repository that pins it."""
    pins: dict[str, str]
    """The library that a repository has as a submodule."""
    issues: list[ExampleIssue]
    batch: NotRequired[ExampleIssue]
    """Work outside the plan, which the agent does for each issue whose title contains this one's."""
    is_strict: NotRequired[bool]
    """Whether a missing module of another issue lets the tests fail. Otherwise the agent writes it too."""
    translations: NotRequired[dict[str, dict[str, str]]]
    """Its texts in other languages, by language and English text."""


def load_example(name: str) -> Example:
    example: Example = yaml.safe_load(Path(__file__).with_name(f"{name}.yml").read_bytes())
    return example


def translate_example(example: Example, language: str) -> Example:
    """Return ``example`` with each text in ``language``, if it has a translation."""
    encoded = json.dumps(example | {"translations": {}})
    for english, translated in example.get("translations", {}).get(language, {}).items():
        encoded = encoded.replace(json.dumps(english), json.dumps(translated))
    result: Example = json.loads(encoded)
    return result


def commit_first_code(example: Example, world: World, owner: str) -> None:
    """Commit the code and the pins of ``example`` to the repositories of ``owner``. That sends no webhook."""
    repo_ids = {name: world.store.names[RepoName(owner, name).casefold()] for name in example["files"]}
    for name, texts in example["files"].items():
        store = world.store
        files: Files = {".gitignore": b"__pycache__/\n"} | {path: text.encode() for path, text in texts.items()}
        if library := example["pins"].get(name):
            files = {**files, **build_submodule_files(store, repo_ids[library])}
        repo = store.repositories[repo_ids[name]]
        world.store = write_files(store, By(repo.owner), repo, repo.created_at, files).store


def build_profile(example: Example, owner: str, folder: Path) -> dict[str, object]:
    """Save ``example`` in ``folder`` for the scripted agent, and return that agent's profile."""
    script = folder / "example.json"
    script.write_text(json.dumps(example), "utf-8")
    test = [Path(sys.executable).name, *TEST_ARGUMENTS]
    repositories = {f"{owner}/{name}": {"test": test} for name in example["files"]}
    for name in example["pins"]:
        repositories[f"{owner}/{name}"]["setup"] = list(SETUP_COMMAND)
    agent = Path(__file__).with_name("agent.py")
    command = [sys.executable, "-I", "-S", "-X", "utf8", str(agent), str(script)]
    return {"command": command, "repositories": repositories}


def install_profile(profile: Mapping[str, object], folder: Path) -> dict[str, str]:
    """Save ``profile`` in ``folder``. Return the variables with which ecos finds it, and this Python by its name."""
    config_folder = folder / "config"
    config_folder.mkdir(parents=True, exist_ok=True)
    (config_folder / "profiles.yml").write_text(json.dumps({PROFILE: profile}, ensure_ascii=False), "utf-8")
    path = os.pathsep.join((str(Path(sys.executable).parent), *os.get_exec_path()))
    # The scripted agent and its tests are ecos's own code, and must do the same on each machine.
    return {DEMO_CONFIG_VARIABLE: str(config_folder), "PATH": path, BUBBLEWRAP_VARIABLE: "no"}
