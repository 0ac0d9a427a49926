"""Crews of models match a plan with its work, or split it into issues (``split/``).

ecos writes the prompts, keeps the budget and checks each answer. CrewAI runs the agents, in the processes of
``worker/``. A matching crew gets a brief and returns pairs and sentences
(:mod:`bot.crews.brief`); :mod:`bot.crews.item_results` computes what follows from them. A crew must never write
to GitHub, nor hold a secret except the model's key. No answer is asked for twice.
"""
