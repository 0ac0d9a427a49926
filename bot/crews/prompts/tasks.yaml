# The task of each agent. In the prompt, the data of the brief follows, then the agents' earlier answers.
# The ids of the examples are beyond FACT_LIMIT, so a model that repeats an example is refused.
matching:
  description: >-
    The data below is a plan (theory: T1, T2 …) and the work that is linked to it (work: W1, W2 …). Say which work
    carries out which item of the plan: doing the work does what the item asks for, or a part of it. They need not share
    a word. Work that only tests, documents or mends something near the item does not carry it out. Whether work is
    open, closed or merged does not matter. What an item itself refers to is known: leave it out, and every work and
    item without a match. If a reviewer's answer follows, look for better matches of what it calls wrong, and give only these.
  expected_output: >-
    JSON and nothing else, in this form but with ids of the data:
    {"pairs":[{"theory":"T901","work":["W901","W902"]},{"theory":"T902","work":["W903"]}]}

review:
  description: >-
    The data below is a plan (theory: T1, T2 …) and the work that is linked to it (work: W1, W2 …); the last answer of
    the matcher says which work carries out which item. Judge every pair of it, and no other: it is right if doing the
    work does what the item asks for, or a part of it, and wrong if the work is about something else, or only tests,
    documents or mends something near. Give each item that the answer has once, with its work sorted into right and
    wrong, and say in a short sentence why work is wrong.
  expected_output: >-
    JSON and nothing else, in this form but with ids of the data:
    {"pairs":[{"theory":"T901","right":["W901"],"wrong":["W902"],"why":"W902 only tests it."},
    {"theory":"T902","right":["W903"],"wrong":[],"why":""}]}
