# Pull requests with files, checks and a merge queue. The checks are those of workflows.
name: merging
ecosystem:
  app: ecos
  owners:
    octo: {kind: organization}
  users:
    anna: {}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 3, by: anna, title: The plan}
        - {numbers: 4-6, by: anna, title: "Chapter {number}", pull: true}
policy:
  owners: [octo]
  adopted: [octo]
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, require: docs, check: build}
  - {at: 2026-03-02T09:01:00Z, by: anna, write: docs, path: index.md, body: Contents}
  - {at: 2026-03-02T09:02:00Z, by: anna, workflow: docs, name: build, conclusion: failure}
  - at: 2026-03-02T09:05:00Z
    by: anna
    open-pull: docs
    title: From afar
    body: "Part of #3"
    fork: true
    files:
      index.md: All contents
      old.md:
    as: fork
  - {at: 2026-03-02T09:10:00Z, by: anna, workflow: docs, name: build, conclusion: success, pull: "docs#4"}
  - {at: 2026-03-02T09:11:00Z, by: anna, workflow: docs, name: build, conclusion: success, pull: "docs#5"}
  - {at: 2026-03-02T09:12:00Z, by: anna, workflow: docs, name: build, conclusion: success, pull: "docs#6"}
  - {at: 2026-03-02T09:13:00Z, by: anna, workflow: docs, name: build, conclusion: failure, pull: fork}
  - {at: 2026-03-02T09:15:00Z, by: anna, push: "docs#6", files: {six.md: Six}}
  - {at: 2026-03-02T09:20:00Z, by: anna, queue: ["docs#4", "docs#5"]}
  - {at: 2026-03-02T09:25:00Z, by: anna, unqueue: "docs#4"}
  - {at: 2026-03-02T09:30:00Z, by: anna, merge: "docs#4"}
  - {at: 2026-03-02T09:35:00Z, by: anna, unrequire: docs, check: build}
expect:
  - {kind: link, from: fork, to: "docs#3"}
  - {kind: check, on: fork, name: build, is: failure}
  - {kind: check, on: "docs#4", is: success, lacks: failure}
  - {kind: no-check, on: "docs#6", because: its newest commit has none}
  - {kind: no-check, on: fork, is: success}
  - {kind: mergeable, on: "docs#6"}
  - {kind: no-mergeable, on: "docs#5", because: the queue merged it once nothing was required}
  - {kind: state, of: "docs#5", is: merged}
  - {kind: no-comment, on: "docs#4"}
