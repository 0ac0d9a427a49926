- where: comment
  kind: joined
  text: |-
    Dépend du #12, pas du #8
  links: ['this depends-on #12', 'mentions #8']
- where: comment
  kind: joined
  text: |-
    This is blocked by #5, and #8 has the details.
  links: ['this depends-on #5', 'mentions #8']
- where: comment
  kind: joined
  text: |-
    Depends on #12 and #8 explains why
  links: ['this depends-on #12', 'mentions #8']
- where: comment
  kind: joined
  text: |-
    Blocked by #12, #8 is already done.
  links: ['this depends-on #12', 'mentions #8']
- where: comment
  kind: joined
  text: |-
    Once #4 lands, we can begin
  links: ['maybe this depends-on #4']
- where: issue
  kind: table
  text: |-
    ## Sub-issues

    | Issue | Blocked by |
    |---|---|
    | #1 | #2 |
    | #3 | - |
  links: ['#1 part-of this', '#3 part-of this', 'mentions #2']
- where: issue
  kind: table
  text: |-
    | Sub-issue | Depends on |
    |---|---|
    | #12 | #6 |
  links: ['#12 part-of this', 'mentions #6']
- where: comment
  kind: denied
  text: |-
    None of this depends on #3
  links: ['mentions #3']
- where: comment
  kind: denied
  text: |-
    We removed the dependency on #3
  links: ['mentions #3']
- where: comment
  kind: denied
  text: |-
    This stops depending on #3
  links: ['mentions #3']
- where: comment
  kind: denied
  text: |-
    This depends on #3 no longer
  links: ['mentions #3']
- where: comment
  kind: denied
  text: |-
    I doubt this is a duplicate of #3
  links: ['mentions #3']
- where: comment
  kind: denied
  text: |-
    Instead of using #3 we wrote our own.
  links: ['mentions #3']
- where: comment
  kind: denied
  text: |-
    We decided against using #3
  links: ['mentions #3']
- where: comment
  kind: imperative
  text: |-
    Please use #3 to discuss
  links: ['mentions #3']
- where: comment
  kind: over-noun
  text: |-
    This needs a comment in #3
  links: ['mentions #3']
