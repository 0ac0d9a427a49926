name: drafted
ecosystem:
  app: ecos
  owners:
    octo: {kind: organization}
  users:
    anna: {}
    tom: {}
    rita: {}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin, tom: triage}
      issues:
        - {number: 3, by: anna, title: Guide}
    octo/attic:
      visibility: private
      roles: {anna: admin}
policy:
  owners: [octo]
  adopted: [octo]
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, open: docs, number: 7, title: A chapter on boats, as: boats}
  - {at: 2026-03-02T09:05:00Z, by: anna, open: docs, number: 8, title: The book, as: book, body: "What is to be in it.\n\n- [ ] Boats, in docs#7\n- [ ] Rivers\n"}
  - {at: 2026-03-02T09:10:00Z, by: anna, open: attic, number: 1, title: A chapter on rivers, body: "Part-Of: octo/docs#8"}
  - {at: 2026-03-02T09:15:00Z, by: tom, comment: "docs#3", as: asked, body: "/ecos docs --link-theory --issue docs#8"}
  - {at: 2026-03-02T09:20:00Z, by: tom, react: "docs#8 last", content: "+1"}
  - {at: 2026-03-02T09:21:00Z, by: anna, react: "docs#8 last", content: "-1"}
  - {at: 2026-03-02T09:25:00Z, by: anna, comment: book, as: kept, body: "/ecos docs --link-theory --auto-update"}
  - {at: 2026-03-02T09:30:00Z, by: anna, react: "docs#8 last", content: "+1"}
  - {at: 2026-03-02T09:35:00Z, by: anna, close: boats}
  - {at: 2026-03-02T09:40:00Z, by: rita, comment: book, as: drafts, body: /ecos drafts}
expect:
  - {kind: reply, to: asked, contains: it will be posted in}
  - {kind: no-reaction, to: asked, content: confused}
  - {kind: comment, on: book, contains: Drafted by ecos, count: 2, because: one was rejected and one was approved}
  - {kind: reaction, to: kept, content: eyes}
  - {kind: section, on: book, contains: is closed, lacks: 1 still open, because: boats were finished since}
  - {kind: section, on: "docs#8", contains: Rivers}
  - {kind: no-section, on: book, contains: attic}
  - {kind: no-section, on: "docs#3"}
  - {kind: no-text, contains: A chapter on rivers}
  - {kind: reply, to: drafts, contains: is kept up to date for anna, needs: app}
