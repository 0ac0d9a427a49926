# Typed links in sentences, under a heading, in a table, in HTML and in a pull request: with and without the right, edited,
# and deleted.
name: relations
ecosystem:
  app: ecos
  owners:
    octo: {kind: organization}
  users:
    anna: {}
    zoe: {}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 3, by: anna, title: Book}
        - {numbers: 4-19, by: anna, title: "Chapter {number}"}
policy:
  owners: [octo]
  adopted: [octo]
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, comment: "docs#3", body: "We cannot print this until #4 is done.", as: sentence}
  - {at: 2026-03-02T09:05:00Z, by: zoe, comment: "docs#3", body: "I think this is blocked by #5.", as: guest}
  - {at: 2026-03-02T09:10:00Z, by: anna, comment: "docs#3", body: "This is blocked by #6.", as: edited}
  - {at: 2026-03-02T09:15:00Z, by: anna, edit: edited, body: "Is this blocked by #6? No, by nothing."}
  - {at: 2026-03-02T09:20:00Z, by: anna, comment: "docs#3", body: "Duplicate of #7", as: deleted}
  - {at: 2026-03-02T09:25:00Z, by: anna, delete: deleted}
  - at: 2026-03-02T09:30:00Z
    by: anna
    edit: "docs#3"
    body: |
      ## Sub-issues

      | Issue | Blocked by |
      |---|---|
      | #8 | #9 |

      <details><summary>More</summary>
      <p>Uses <a href="{web}/octo/docs/issues/10">#10</a></p>
      </details>
  - {at: 2026-03-02T09:35:00Z, by: anna, open-pull: docs, number: 30, title: Print, body: "This fixes #11, #12 as well.", as: pull}
  - {at: 2026-03-02T09:40:00Z, by: anna, comment: "docs#13", body: "Blocked by [#14](https://tracker.example/14), see `#15`"}
expect:
  - {kind: link, from: "docs#3", to: "docs#4", relation: depends-on}
  - {kind: no-link, from: "docs#3", to: "docs#5", because: zoe has no right to link}
  - {kind: no-link, from: "docs#3", to: "docs#6", relation: depends-on, because: it is a question now}
  - {kind: no-link, from: "docs#3", to: "docs#7", because: the comment was deleted}
  - {kind: link, from: "docs#8", to: "docs#3", relation: part-of}
  - {kind: no-link, from: "docs#3", to: "docs#9", relation: depends-on, because: the table says so of its sub-issue}
  - {kind: link, from: "docs#3", to: "docs#10", relation: uses}
  - {kind: link, from: pull, to: "docs#11", relation: closes}
  - {kind: link, from: pull, to: "docs#12", relation: relates, because: a keyword closes one item}
  - {kind: no-link, from: "docs#13", to: "docs#14", because: the link leads elsewhere}
  - {kind: no-link, from: "docs#13", to: "docs#15", because: it is code}
