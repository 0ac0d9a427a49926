"""Tells from its path whether a file is binary, and whether it is a document."""

import re
from collections.abc import Collection

from bot.toolchains.file_checks.text_file import get_suffix, is_markdown
from bot.toolchains.table import is_manifest

_PICTURE_OR_PAPER = re.compile(
    r"png|jpe?g|gif|webp|avif|heic|bmp|ico|tiff?|psd|pdf|epub|docx?|xlsx?|pptx?|od[tspg]|mp[34]|m4a|mov|webm|wav|ogg"
)
_OTHER_BINARY = re.compile(
    r"""zip|gz|tgz|bz2|xz|zst|7z|rar|tar|jar|whl|nupkg|exe|dll|so|dylib|[ao]|lib|bin|wasm|class|pyc|msi|iso|dmg|avi|mkv
    |flac|[ot]tf|woff2?|eot|db|sqlite3?|parquet|feather|np[yz]|pkl|pickle|h5|onnx|pth?|safetensors|gguf""",
    re.VERBOSE,
)
_NEVER_SETTINGS = re.compile(r"rst|csv|tsv|adoc|asciidoc|org|bib|rtf|svg|drawio|excalidraw|mmd|mermaid|puml")
_DATA = re.compile(r"txt|text|json[cl]?|ndjson|geojson|ya?ml|toml|xml|cff")
_PROSE_NAME = re.compile(
    r"""(?:(?:un)?licen[cs]e|copying|copyright)(?:-[\w.-]*\d|-\w+|\.lesser)? | notice | readme | authors | contributors
    | maintainers | change(?:s|log) | history | news | todo | codeowners
    | \.(?:git(?:ignore|attributes|keep) | keep | editorconfig | mailmap)""",
    re.VERBOSE,
)
_GITHUB_FORM = re.compile(r"\.github/(?:(?:issue|discussion|pull_request)_template/[^/]+|funding\.yml)")
_SETTINGS_FOLDER = re.compile(
    r"""(?:^|/)(?: \.[^/]+ | (?:git-?)?hooks | ci | conf(?:igs?)? | settings | requirements | deploy(?:ments?)? | k8s
    | kubernetes | helm | charts | ansible | playbooks | roles | src/main/resources | res | meta-inf | web-inf )/""",
    re.VERBOSE,
)
_SETTINGS_NAME = re.compile(
    r"""\..* | .*(?:config|settings).*\.(?!txt)\w+ | .*(?:requirements|constraints).*\.txt
    | (?:.*[._-])?(?: lock | shrinkwrap | compose | manifest | pipelines? | ci | conf | playbook | workspace | toolchain
        | taskfile | environment | values | application | deployment | versions )(?:[._-].*)?\.(?:json|ya?ml|toml|xml)
    | (?: cmakelists | cmakecache | conanfile | runtime | apt | packages | reqs | meson_options )\.txt
    | (?: package | composer | deno | bower | lerna | nx | turbo | project | angular | biome | vercel | firebase | app
        | global | vcpkg | renovate | nodemon | jest | tslint | cypress | typedoc | devcontainer | cmake\w*presets | elm
        | jsr | rush | dub | cdk | host | function | tasks | launch | nest-cli | babel | knip | wrangler )\.jsonc?
    | (?: action | mkdocs | pubspec | chart | kustomization | serverless | cloudbuild | buildspec | appveyor | codecov
        | lefthook | stack | package | meta | recipe | conda | snapcraft | skaffold | render | app | tasks | buf | ecos
        | analysis_options | dependabot | galaxy | requirements | dvc | dbt_project | shard | melos | hugo )\.ya?ml
    | (?: pyproject | cargo | ruff | uv | poetry | pdm | hatch | pixi | tox | pytest | mypy | ty | mise | rustfmt
        | clippy | deny | netlify | fly | wrangler | bunfig | book | hugo | makefile | project | foundry | gleam | cross
        | lefthook | taplo | pylock.* | pylintrc )\.toml
    | (?: pom | build | ivy | phpunit | phpcs | psalm | checkstyle | testng | web | androidmanifest | package )\.xml""",
    re.VERBOSE,
)


def has_binary_suffix(path: str) -> bool:
    suffix = get_suffix(path)
    return bool(_PICTURE_OR_PAPER.fullmatch(suffix) or _OTHER_BINARY.fullmatch(suffix))


def is_document(path: str) -> bool:
    """Return whether ``path`` is prose, a picture or plain data, and does not say how code is built or run."""
    lower_path = path.lower()
    name = lower_path.rpartition("/")[2]
    suffix = get_suffix(path)
    if is_markdown(path) or _NEVER_SETTINGS.fullmatch(suffix) or _PICTURE_OR_PAPER.fullmatch(suffix):
        return True
    if _PROSE_NAME.fullmatch(name) or _GITHUB_FORM.fullmatch(lower_path):
        return True
    if not _DATA.fullmatch(suffix) or is_manifest(path) or _SETTINGS_NAME.fullmatch(name):
        return False
    return not _SETTINGS_FOLDER.search(lower_path)


def has_only_documents(paths: Collection[str]) -> bool:
    """Return whether a repository with the files ``paths`` has nothing that a test is expected to cover."""
    # Hidden files and folders have the settings and hooks of tools.
    return bool(paths) and all(is_document(path) or "/." in f"/{path}" for path in paths)
