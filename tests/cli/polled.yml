# The maintainer, whose token ecos has, also writes as a person.
name: polled
ecosystem:
  app: ecos
  owners: {anna: {kind: user}}
  users: {rita: {}}
  repositories:
    anna/docs:
      visibility: public
      issues:
        - {number: 3, by: anna, title: Guide}
        - {number: 4, by: anna, title: Index}
policy:
  owners: [anna]
  adopted: [anna]
  master_issues: ["anna/docs#3"]
  blocked_label: waiting
  checks: gate
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, comment: "docs#4", body: "/ecos link #3 as part-of", as: linked}
  - {at: 2026-03-02T09:05:00Z, by: anna, open-pull: docs, title: Chapter, body: "Depends-On: #4", as: chapter}
  - {at: 2026-03-02T09:10:00Z, by: rita, comment: "docs#3", body: /ecos help, as: question}
expect:
  - {kind: link, from: "docs#4", to: "docs#3", relation: part-of}
  - {kind: reply, to: linked}
  - {kind: text, on: "docs#3", contains: 0 of 1 done}
  - {kind: check, on: chapter, is: failure, contains: "Waits for docs#4"}
  - {kind: reply, to: question, needs: app}
