"""Tests of which file paths in a repository are recognized as plan documents."""

from bot.text.plan.paths import is_plan_path

PLANS = """
PRD/PRD-004-panier.md
PRD/PRD-012-search-index.md
PRD/PRD-013-email-template.md
PRD-MOC/subcomponents/colis.md
PRD-MOC-WEB-PANIER-2026-03-20.md
MOC/livraison.md
EPICs/EPIC-03-RETOURS.md
INTENTS/étiquettes.md
ROADMAPS/2027.md
ROADMAP.md
BOUTIQUE-MASTER.md
docs/prd/checkout.md
services/mail/PRD-001-digest.md
specs/004-wish-list/tasks.md
.kiro/specs/templates/tasks.md
apps/web/.kiro/specs/opening-hours/tasks.md
openspec/changes/add-stock-alerts/tasks.md
backlog/tasks/shop-7.2 - Print-a-packing-slip.md
"""
OTHERS = """
README.md
PRD/README.md
PRD/PRD-000-index.md
PRD/PRD-TEMPLATE.md
PRD/_template.md
PRD/PRD-004-panier.pdf
PRD/archive/PRD-001-vieux.md
PRD-MOC/PRD-MOC-INDEX.md
PRD-MOC/PRD-MOC-INDEX-20260928.md
PRD-MOC/PRD-MOC-TEMPLATE-v2.md
EPICS/INDEX.md
ADR/ADR-003-MASTER.md
PRD/ADR-003-sqlite.md
templates/PRD-001-example.md
.github/ISSUE_TEMPLATE/prd.md
.specify/templates/tasks-template.md
specs/004-wish-list/spec.md
.kiro/specs/opening-hours/design.md
openspec/changes/archive/2026-02-03-round-prices/tasks.md
backlog/completed/shop-1 - Done.md
backlog/archive/tasks/shop-2 - Dropped.md
backlog/tasks/readme.md
tests/fixtures/specs/001-sample/tasks.md
node_modules/lib/ROADMAP.md
docs/epic-games-login.md
src/intents/greeting.md
PRD/clear\x1b[2J.md
"""


def test_prd_roadmap_and_task_file_paths_are_recognized_as_plans():
    assert [path for path in PLANS.strip().splitlines() if not is_plan_path(path)] == []


def test_template_archive_index_and_adr_paths_are_not_recognized_as_plans():
    assert [path for path in OTHERS.strip().splitlines() if is_plan_path(path)] == []
