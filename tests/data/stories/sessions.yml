# An agent dies in a strong session, and another goes on. The demo's story has an eventually consistent one.
name: sessions
ecosystem:
  app: ecos
  owners:
    octo: {}
  users:
    anna: {}
  repositories:
    octo/docs: {visibility: public, roles: {anna: admin}}
policy:
  owners: [octo]
  adopted: [octo]
  agents:
    ada: {repositories: [octo/docs]}
    ben: {repositories: [octo/docs]}
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, open: docs, title: Guide, as: guide}
  - at: 2026-03-02T09:05:00Z
    by: ada
    session: guide
    strategy: strong
    dies: true
    notes: [todo: Outline, doing: Index, done: Outline, note: A guess, note: Sort by name]
  - {at: 2026-03-02T09:10:00Z, by: ben, take-over: guide}
  - {at: 2026-03-02T09:15:00Z, by: anna, comment: guide, body: /ecos session --close}
  - {at: 2026-03-02T09:20:00Z, by: anna, comment: guide, body: /ecos approve}
expect:
  - {kind: section, on: guide, contains: "Finished: Index. Followed the note of ada: Sort by name"}
  - {kind: no-text, contains: A guess}
