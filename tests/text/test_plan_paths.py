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
.kilo/plans/1770000000000-calm-heron.md
apps/web/.kilocode/plans/gift-cards.md
.claude/plans/gift-cards.md
.cursor/plans/order_summary_0b12c3d4.plan.md
docs/plans/2026-03-02-search-index.md
docs/plans/2026-01-01-add-code-review.md
docs/plans/2026-01-01-release-notes.md
.kilo/plans/sales-report.md
.kilo/plans/user-feedback/plan.md
docs/plans/returns/plan.md
docs/superpowers/plans/2026-03-02-email-template.md
docs/stories/1.2.story.md
docs/stories/epic-2/story-2.1-refunds.md
_bmad-output/implementation-artifacts/3-1-order-summary.md
_bmad-output/implementation-artifacts/tech-spec-refunds.md
.planning/ROADMAP.md
.planning/phases/02-cart/02-01-PLAN.md
TODO.md
PLAN.md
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
specs/004-wish-list/plan.md
.kilo/plans/README.md
.cursor/plans/archive/cart_0b12c3d4.plan.md
docs/plans/000-plan-template.md
docs/plans/feature-template.md
docs/plans/2026-03-02-cart-design.md
docs/plans/2026-03-02-cart-summary.md
docs/plans/reviews/cart.md
docs/plans/cart/notes.md
docs/plans/research/carriers.md
docs/plans/completed/2026-01-05-cart.md
docs/superpowers/specs/2026-03-02-cart-design.md
docs/stories/1.2.validation-report.md
docs/stories/how-we-began.md
_bmad-output/implementation-artifacts/epic-1-retro-2026-03-02.md
.planning/STATE.md
.planning/research/STACK.md
.planning/phases/02-cart/02-01-SUMMARY.md
.planning/phases/02-cart/02-RESEARCH.md
.claude/commands/todo.md
site/pricing/plans/premium.md
PRD/clear\x1b[2J.md
"""


def test_prd_roadmap_and_task_file_paths_are_recognized_as_plans():
    assert [path for path in PLANS.strip().splitlines() if not is_plan_path(path)] == []


def test_template_archive_index_and_adr_paths_are_not_recognized_as_plans():
    assert [path for path in OTHERS.strip().splitlines() if is_plan_path(path)] == []
