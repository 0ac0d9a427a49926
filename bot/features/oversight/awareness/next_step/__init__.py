"""Says what comes next at a plan, an issue or a pull request. Every view lays out this one answer.

``finder.py`` gathers what the merge's judge and the turns say, ``rule.py`` chooses the step, and ``wording.py``
words it.
"""
