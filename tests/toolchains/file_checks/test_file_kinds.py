"""Which files are documents."""

from bot.toolchains.file_checks.file_kinds import is_document

DOCUMENTS = """README.md docs/a.rst notes.txt LICENSE LICENSE-MIT img/a.PNG a.svg charts/a.csv data/a.json
designs/a.yaml a.toml feed.xml .gitignore .editorconfig .github/CODEOWNERS .github/ISSUE_TEMPLATE/bug.yml
docs/configuration.md"""
OTHERS = """a.py a.ps1 a.html license.py Makefile Dockerfile package.json web/package-lock.json pnpm-lock.yaml
Cargo.toml pyproject.toml requirements-dev.txt requirements/base.txt CMakeLists.txt Taskfile.yml docker-compose.prod.yml
compose.yaml .github/workflows/ci.yml .githooks/pre-commit .pre-commit-config.yaml tsconfig.json ruff.toml mkdocs.yml
.gitlab-ci.yml azure-pipelines.yml action.yml .gitmodules config/runners.yaml a.dll pom.xml"""


def test_prose_pictures_and_plain_data_are_documents() -> None:
    assert [path for path in DOCUMENTS.split() if not is_document(path)] == []


def test_code_and_what_installs_builds_or_runs_it_are_no_documents() -> None:
    assert [path for path in OTHERS.split() if is_document(path)] == []
