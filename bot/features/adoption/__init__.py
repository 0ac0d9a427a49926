"""Adoption: a maintainer allows ecos to write on its own initiative in all repositories of an owner.

Until then it only observes there and answers commands. The core checks each feature's ``allowed`` tables before it
writes. When an adoption ends, the same check removes what ecos kept up to date; `ecos leave` also removes the rest.
"""

from bot.features.adoption.commands import MEANINGS, REVERSAL, ROWS
from bot.features.adoption.facts import ADOPTED, ADOPTED_IN, FOLDS
from bot.features.adoption.leaving import WRITE, left
from bot.features.adoption.texts import SENTENCES, WORDINGS
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.adoption import STOPPED

ADOPTION = Feature(
    rows=ROWS,
    meanings=MEANINGS,
    folds=FOLDS,
    tables=(ADOPTED, ADOPTED_IN, STOPPED),
    allowed=(ADOPTED,),
    wordings=WORDINGS,
    sentences=SENTENCES,
    reversals=(REVERSAL,),
    writes=(WRITE,),
    rules=(left,),
)
