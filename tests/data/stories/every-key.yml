# Every key, act and expectation that the page about stories has had since 8268549, with each field that it may have.
name: every-key
ecosystem:
  app: ecos
  owners:
    octo: {kind: organization, enterprise: acme}
    zoe: {kind: user, installed: false}
  users:
    anna: {enterprise: acme}
    rita: {}
    renobot: {bot: true}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin, rita: read}
      installed: true
      issues:
        - {number: 3, by: anna, title: Guide, body: How to begin., pull: false}
        - {number: 4, by: anna, title: Index}
        - {number: 5, by: renobot, title: Newer paper, pull: true}
        - {numbers: 100-102, by: anna, title: "Chore {number}"}
    octo/attic:
      visibility: private
      roles: {anna: admin}
      issues:
        - {number: 1, by: anna, title: Old plans}
    octo/shed:
      visibility: internal
      roles: {anna: maintain}
      installed: false
    octo/barn:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 1, by: anna, title: Hay}
    zoe/notes:
      visibility: public
      issues:
        - {number: 1, by: zoe, title: A note}
policy:
  owners: [octo]
  adopted: [octo]
  master_issues: ["octo/docs#3"]
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, open: docs, number: 7, title: Chapter, body: "Part-Of: #3", as: chapter}
  - {at: 2026-03-02T09:01:00Z, by: anna, open-pull: docs, number: 8, title: Draft, body: "Closes #7", as: draft}
  - {at: 2026-03-02T09:02:00Z, by: anna, repeat: 200-202, within: 60, open: docs, number: "{number}", title: "Page {number}"}
  - {at: 2026-03-02T09:04:00Z, by: anna, comment: "docs#3", body: "Depends-On: {web}/octo/docs/issues/4", as: said}
  - {at: 2026-03-02T09:05:00Z, by: rita, comment: "docs#3", body: /ecos help, as: question}
  - {at: 2026-03-02T09:06:00Z, by: rita, comment: "docs#4", body: "Depends-On: #7", as: rumour}
  - {at: 2026-03-02T09:07:00Z, by: anna, edit: chapter, title: A chapter on boats, body: "Part-Of: #3\n\n- [ ] Boats, in #4\n"}
  - {at: 2026-03-02T09:08:00Z, by: anna, comment: "docs#4", body: A slip, as: slip}
  - {at: 2026-03-02T09:09:00Z, by: anna, pin: slip}
  - {at: 2026-03-02T09:10:00Z, by: anna, unpin: slip}
  - {at: 2026-03-02T09:11:00Z, by: anna, react: slip, content: heart}
  - {at: 2026-03-02T09:12:00Z, by: anna, unreact: slip, content: heart}
  - {at: 2026-03-02T09:13:00Z, by: anna, delete: slip}
  - {at: 2026-03-02T09:14:00Z, by: anna, close: "docs#100", completed: false}
  - {at: 2026-03-02T09:15:00Z, by: anna, reopen: "docs#100"}
  - {at: 2026-03-02T09:16:00Z, by: anna, merge: draft}
  - {at: 2026-03-02T09:17:00Z, by: anna, transfer: "docs#101", to: barn, as: moved}
  - {at: 2026-03-02T09:18:00Z, by: anna, label: "docs#102", name: later}
  - {at: 2026-03-02T09:19:00Z, by: anna, unlabel: "docs#102", name: later}
  - {at: 2026-03-02T09:20:00Z, by: anna, sub-issue: "docs#200", of: "docs#4"}
  - {at: 2026-03-02T09:21:00Z, by: anna, sub-issue: "docs#200", of: "docs#102", replace: true}
  - {at: 2026-03-02T09:22:00Z, by: anna, sub-issue: "docs#201", of: "docs#102"}
  - {at: 2026-03-02T09:23:00Z, by: anna, un-sub-issue: "docs#201", of: "docs#102"}
  - {at: 2026-03-02T09:24:00Z, by: anna, block: "docs#201", on: "docs#202"}
  - {at: 2026-03-02T09:25:00Z, by: anna, unblock: "docs#201", on: "docs#202"}
  - {at: 2026-03-02T09:30:00Z, by: anna, comment: chapter, body: "/ecos docs --link-theory", as: asked}
  - {at: 2026-03-02T09:31:00Z, by: anna, react: "docs#7 last", content: "+1"}
  - {at: 2026-03-02T10:00:00Z, by: anna, role: barn, user: rita, is: triage}
  - {at: 2026-03-02T10:01:00Z, by: anna, visibility: barn, to: internal}
  - {at: 2026-03-02T10:02:00Z, by: anna, archive: barn}
  - {at: 2026-03-02T10:03:00Z, by: anna, unarchive: barn}
  - {at: 2026-03-02T10:04:00Z, by: anna, rename: barn, name: stable}
  - {at: 2026-03-02T10:05:00Z, by: anna, transfer-repository: stable, to: zoe}
  - {at: 2026-03-02T10:06:00Z, by: zoe, install: zoe, repositories: [zoe/notes]}
  - {at: 2026-03-02T10:06:20Z, by: zoe, suspend: zoe}
  - {at: 2026-03-02T10:06:40Z, by: zoe, unsuspend: zoe}
  - {at: 2026-03-02T10:07:00Z, by: zoe, uninstall: zoe}
  - {at: 2026-03-02T10:08:00Z, by: anna, choose: octo, repositories: [octo/docs, octo/attic]}
  - {at: 2026-03-02T10:11:00Z, by: zoe, delete-repository: zoe/stable}
expect:
  - {kind: link, from: chapter, to: "docs#3", relation: part-of, because: its text says so}
  - {kind: link, from: "docs#3", to: "octo/docs#4"}
  - {kind: no-link, from: "docs#4", to: chapter, relation: depends-on, because: rita may not say so}
  - {kind: native, from: "docs#200", to: "docs#102", relation: sub-issue}
  - {kind: no-native, from: "docs#201", to: "docs#202", relation: blocked-by}
  - {kind: sub-issues, of: "docs#102", count: 1}
  - {kind: comment, on: "docs#3", count: 2}
  - {kind: comment, on: "docs#3", contains: A chapter on boats}
  - {kind: no-comment, on: "attic#1"}
  - {kind: pinned, on: "docs#3"}
  - {kind: no-pinned, on: "docs#4"}
  - {kind: reply, to: question, contains: unlink}
  - {kind: no-reply, to: rumour}
  - {kind: reaction, to: question, content: rocket}
  - {kind: no-reaction, to: question, content: confused}
  - {kind: no-reaction, to: said}
  - {kind: state, of: draft, is: merged}
  - {kind: edits, on: "docs#3", at-most: 30}
  - {kind: section, on: chapter, contains: Boats, lacks: Old plans}
  - {kind: no-section, on: "docs#3", contains: Boats}
  - {kind: no-section, on: "docs#4"}
  - {kind: text, on: "docs#3", contains: boats}
  - {kind: no-text, contains: Old plans}
  - {kind: no-text, contains: Hay, on: "docs#3"}
  - {kind: no-text, contains: Old, in: public}
