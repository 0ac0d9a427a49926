"""Recognises a comment that only thanks or agrees, in English or French."""

import re
import unicodedata

from bot.text.lazy_pattern import compile_lazily

_THANKS_PATTERN = compile_lazily(
    r"""
    \b(?:
        (?:many[ ]|big[ ])?(?:thanks|thank[ ]you|thx|ty|cheers)
            (?:[ ](?:a[ ]lot|(?:so|very)[ ]much|again|all|everyone|ecos))*
            (?:[ ]for[ ](?:this|that|(?:the|your)[ ](?:fix|work|help|change|update)))?
      | lgtm | sgtm | (?:(?:this|that|it)[ ])?(?:looks|sounds)[ ](?:good|great|fine)(?:[ ]to[ ]me)?
      | (?:good|great|nice)[ ](?:job|work) | well[ ]done | all[ ]good | ship[ ]it
      | (?:(?:that|this|it)(?:'s|[ ]is)[ ])?(?:(?:exactly|just)[ ])?
            what[ ](?:i|we)[ ](?:meant|wanted|needed|asked[ ]for|had[ ]in[ ]mind)
      | (?:that|this|it)[ ]works(?:[ ](?:now|well|for[ ]me))? | works[ ]for[ ]me | fine[ ](?:by|with)[ ]me
      | (?:that|this|it)(?:'s|[ ]is)[ ](?:great|perfect|fine|better) | much[ ]better | (?:much[ ])?appreciated
      | c'est[ ](?:(?:bien|exactement)[ ])?(?:ça|ce[ ]que[ ]je[ ](?:voulais(?:[ ]dire)?|demandais))
      | ça[ ](?:marche|fonctionne)
      | great | nice | perfect | awesome | excellent | cool | ok(?:ay)?(?:[ ]pour[ ]moi)?
      | (?:un[ ]grand[ ]|mille[ ])?mercis?
            (?:[ ](?:beaucoup|bien|encore|à[ ](?:toi|vous|tous)|ecos))*
            (?:[ ]pour[ ](?:tout|le[ ](?:correctif|travail)|la[ ]correction))?
      | (?:c'est[ ])?(?:parfait|super|génial|nickel|top|très[ ]bien) | (?:c'est[ ])?bon[ ]pour[ ]moi | ça[ ]me[ ]va
      | (?:bon|beau)[ ](?:travail|boulot) | bien[ ]joué | bravo
    )\b
    | (?<!\w)\+1\b | :(?:\+1|thumbsup|tada|heart|pray|clap|rocket|shipit): | [👍👌🙏👏🙌🎉🚀❤✅💯🙂😊]
    """,
    re.VERBOSE,
)
_MENTION_PATTERN = compile_lazily(r"(?<!\w)@[\w-]+")
_FILLER_PATTERN = compile_lazily(r"[:;]-?\)|[ .,;:!*_\-–—\ufe0f\U0001f3fb-\U0001f3ff]")
"""Matches what may surround thanks: a smiley, punctuation that asks nothing, and the skin tone of an emoji."""


def is_only_thanks(text: str) -> bool:
    """Return whether ``text`` thanks or agrees, and says nothing else. Any unknown word or sign makes it a remark."""
    words = " ".join(unicodedata.normalize("NFC", text).lower().replace("’", "'").split())
    rest, count = _THANKS_PATTERN.subn(" ", _MENTION_PATTERN.sub(" ", words))
    return count > 0 and not _FILLER_PATTERN.sub("", rest)
