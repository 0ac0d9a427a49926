name: small
ecosystem:
  app: ecos
  owners:
    octo: {kind: organization}
  users:
    anna: {}
    rita: {}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 3, by: anna, title: Guide}
        - {number: 4, by: anna, title: Index}
    octo/attic:
      visibility: private
      roles: {anna: admin}
      issues:
        - {number: 1, by: anna, title: Old plans}
policy:
  owners: [octo]
  adopted: [octo]
  master_issues: ["octo/docs#3"]
  blocked_label: waiting
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, open: docs, number: 7, title: Chapter, body: "Part-Of: #3", as: chapter}
  - {at: 2026-03-02T09:05:00Z, by: anna, comment: "docs#3", body: "Depends-On: #4", as: said}
  - {at: 2026-03-02T09:10:00Z, by: rita, comment: "docs#3", body: /ecos help, as: question}
  - {at: 2026-03-02T09:15:00Z, by: rita, comment: "docs#3", body: "Depends-On: #7", as: rumour}
  - {at: 2026-03-02T09:20:00Z, by: anna, comment: "docs#4", body: /ecos link attic#1, as: indiscreet}
  - {at: 2026-03-02T09:25:00Z, by: anna, open: docs, title: Slip, body: /ecos hlep, as: slip}
  - {at: 2026-03-02T09:30:00Z, by: anna, sub-issue: "docs#4", of: "docs#3"}
  - {at: 2026-03-02T09:30:00Z, by: anna, sub-issue: "docs#4", of: chapter, replace: true}
  - {at: 2026-03-02T09:30:00Z, by: anna, block: "docs#4", on: chapter}
  - {at: 2026-03-02T09:30:00Z, by: anna, block: chapter, on: "attic#1"}
  - {at: 2026-03-02T09:30:00Z, by: anna, unblock: chapter, on: "attic#1"}
expect:
  - {kind: link, from: "docs#7", to: "docs#3", relation: part-of}
  - {kind: link, from: "docs#3", to: "docs#4"}
  - {kind: no-link, from: "docs#3", to: "docs#7", because: rita may not say so}
  - {kind: native, from: "docs#4", to: chapter, relation: sub-issue}
  - {kind: native, from: "docs#4", to: "docs#7", relation: blocked-by}
  - {kind: native, from: "docs#3", to: "docs#4", relation: blocked-by, because: ecos mirrors it}
  - {kind: native, from: chapter, to: "docs#3", relation: sub-issue, because: ecos mirrors it}
  - {kind: no-native, from: "docs#4", to: "docs#3", relation: sub-issue, because: it has another parent now}
  - {kind: no-native, from: chapter, to: "attic#1", relation: blocked-by, because: it was taken back}
  - {kind: no-native, from: chapter, to: "docs#4", relation: sub-issue, because: that is the wrong way round}
  - {kind: comment, on: "docs#3", count: 2, needs: app}
  - {kind: comment, on: "docs#3", contains: "docs#7"}
  - {kind: pinned, on: "docs#3"}
  - {kind: no-pinned, on: "docs#4", because: a reply is not pinned}
  - {kind: no-comment, on: "attic#1"}
  - {kind: reply, to: question, contains: unlink, needs: app}
  - {kind: reply, to: slip, contains: help}
  - {kind: no-reply, to: rumour}
  - {kind: reaction, to: question, content: rocket, needs: app}
  - {kind: reaction, to: slip, content: confused}
  - {kind: no-reaction, to: said}
  - {kind: no-reaction, to: question, content: confused}
  - {kind: edits, on: "docs#3", at-most: 9}
  - {kind: state, of: "docs#7", is: open}
  - {kind: text, on: "docs#3", contains: Chapter}
  - {kind: no-text, contains: Old plans}
  - {kind: no-text, contains: Old, in: public}
