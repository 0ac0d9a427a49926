"""Lists of English and French words for parsing sentences. They have no case or accents, like the words that
``tokenize`` returns.
"""


def make_word_set(text: str) -> frozenset[str]:
    """Return the set of the words in ``text``. A list of words is easier to read in this form than as a set
    of strings.
    """
    return frozenset(text.split())


SENTENCE_ENDS = make_word_set(". ! ? ; … • · |") | {"\n"}
"""The tokens that end a sentence."""
LABEL_SEPARATORS = make_word_set(": → > = — – -")
"""The signs that may stand between a label and its items."""
QUOTES = make_word_set('" « » “ ”')
CLAUSE_ENDS = (
    LABEL_SEPARATORS | QUOTES | make_word_set(", ( ) [ ] and but so because since however then mais et donc car alors")
)
"""The tokens that end a clause, after which another clause may be about something else."""
FILLERS = LABEL_SEPARATORS | make_word_set(
    '( [ " « “ / # the issue issues ticket tickets pr prs mr request requests pull task tasks epic both no number n ° '
    "req also on by only first at that here bug bugs toujours either soit "
    "upstream new current latest updated "
    "le la les l demande tache taches chantier epopee que ici"
)
"""Words that may stand between a relation phrase and the items that it is about."""
ARTICLES = make_word_set("the a an our their its another le la les un une des l du")
NOUN_PHRASE_BREAKERS = make_word_set(
    "as than like at to with about on after before since per via see and or but is are was were that which who not "
    "que comme a sur avec apres avant depuis"
)
"""Words that show that the phrase before them is not about the item, as ``as`` does in ``needs the same care
as #3``.
"""

OWN_ITEM_WORDS = make_word_set(
    "this it here we i us our present ce cet cette ceci cela ca sa c celui celle il elle on nous je j notre presente"
)
"""Words by which a text refers to the item that it belongs to."""
DEMONSTRATIVES = make_word_set("this ce cet cette celui celle")
"""The English and French words for "this"."""
PRONOUNS = make_word_set("this it we i on nous je il elle cela ceci ca")
ITEM_NOUNS = make_word_set(
    "issue issues ticket tickets pr mr task tasks request pull release feature change changes story demande tache "
    "taches"
)
INSIGNIFICANT_WORDS = make_word_set(
    "a an the these following two at moment must next last first second third fourth fifth one today now still "
    "currently also really actually only just already again effectively partly mostly simply so far as of that which "
    "who all obviously additionally therefore technically strictly directly unfortunately logically definitely "
    "further temporarily hard evidemment directement egalement "
    "is are am s re m ve be been being has have had ll will can should makes "
    "closing closed confirmed fyi please note update edit mark marking link "
    "un une le la les premier premiere deuxieme troisieme quatrieme dernier derniere toujours encore aussi "
    "actuellement donc vraiment seulement qui ne n plus que en fait perso est sont suis sommes a ete reste "
    "devenu devenue lien"
)
"""Words around "this" that do not change the meaning, as in ``this is still``."""

NEGATIONS = make_word_set(
    "not no never t cant dont doesnt wont nor neither nothing cannot impossible pas jamais aucun aucune rien ni plus"
)
COMMENT_NOUNS = make_word_set("comment comments reply vote commentaire")
"""Nouns for a contribution to an item's thread. ``needs a comment in #3`` does not state a dependency on the item."""
DENIAL_WORDS = make_word_set(
    "old none removed removes remove drops dropped stops stopped instead against doubt avoid avoids without "
    "aucun aucune retire supprime contre evite doute"
)
"""Words that negate what follows them, as in ``we removed the dependency on``."""
HYPOTHETICAL_WORDS = make_word_set(
    "let make making unless whether would could might may maybe perhaps suppose imagine wonder why "
    "serait seraient pourrait pourraient imaginons supposons faudra faudrait"
)
CONDITIONS = make_word_set("if unless whether otherwise si imaginons sinon")
PAST_TENSE_WORDS = make_word_set(
    "was were had didn wasn used formerly previously originally initially etait etaient avait avaient fut"
)
VERBS = make_word_set(
    "was were is are has have had will would can could should may might does did do found seems seem looks merged "
    "shipped landed went came got turned of by "
    "livre livree fusionne fusionnee faite terminee est sont etait a ont sera"
)
"""Words that show, when they follow the items of a label, that the label was the subject of a sentence."""
UNTIL_WORDS = make_word_set("before until till without avant que sans")
ORDERING_WORDS = UNTIL_WORDS | make_word_set("after once when first apres fois abord tant")
"""Words of time order. A sentence without a relation phrase needs one of them to say that something must wait."""

QUESTION_OPENERS = make_word_set("is are does do did can could should why how when which est faut peut on qui")
TAG_QUESTION_OPENERS = make_word_set("or right isn doesn ou non n")
"""The first words of a question that doubts what was said before, such as ``doesn't it?``."""
DESCRIPTION_OPENERS = {"which", "that", "who", "qui", "dont"} | ARTICLES
"""Words that begin a description of an item when they follow that item and a comma."""

ITEM_KINDS = make_word_set("issue issues ticket tickets pr prs mr request epic epopee bug")
"""The nouns that may stand right before an item's number, as in ``issue #3``."""
COMPLETION_NOUNS = make_word_set("merge merging landing completion fusion livraison fin sortie achevement")
"""Nouns for the completion of an item. To wait for ``the merge of #3`` is to wait for the item."""
PIECE_NOUNS = make_word_set("task step phase item part point stage sub row tache etape ligne")
"""Nouns for a numbered part of an item, as in ``#3 task 2``."""
DETAIL_NOUNS = make_word_set(
    "commit commits line lines file function method test tests comment child row entry option step check code "
    "nit part "
    "ligne fichier fonction commentaire etape"
)
"""Nouns that, after "this", mean something within the item and not the item itself."""
PREPOSITIONS = make_word_set("in on from of for with about by ( de du dans sur pour avec")
SENTENCE_OPENERS = make_word_set("yes yep ok okay thanks right sorry nb hi hey ah oh oui merci status draft wip for")
"""Filler words at the beginning of a sentence."""
RETRACTION_WORDS = make_word_set(
    "removed was previously formerly old dropped obsolete outdated before example "
    "retire supprime avant auparavant anciennement exemple"
)
"""Words that retract what follows when they stand before a colon, as in ``Removed:``."""
OPTION_NOUNS = make_word_set("options alternatives possibilities choices choix possibilites")
WAITING_WORDS = make_word_set(
    "hard upstream internal external wait waits first before until need needs needed require requires required "
    "must depends blocked blocking attendre attend abord avant besoin doit doivent necessite depend"
)
NON_DEPENDENCY_WORDS = make_word_set(
    "enables unlocks unblocks blocks supersedes replaces complements conflicts follow followup followups downstream "
    "dependents dependants optional soft nice related parallel independent later future after context see removed "
    "dropped previously formerly none debloque bloque remplace facultatif optionnel suite ensuite aucun aucune voir "
    "gates precedes followed successor successors informs affects impacts overlaps consumers "
    "conditionne precede permet impacte affecte aval parallele connexe contexte"
)
"""Words that say that an entry under a heading such as "Dependencies" is not a dependency."""

COMMON_WORDS = (
    FILLERS
    | ARTICLES
    | NOUN_PHRASE_BREAKERS
    | OWN_ITEM_WORDS
    | ITEM_NOUNS
    | INSIGNIFICANT_WORDS
    | NEGATIONS
    | make_word_set("also either ou et soit see")
)
"""Words that are never a name, however they are spelt."""
