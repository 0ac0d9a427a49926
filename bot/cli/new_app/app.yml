# The GitHub App, as GitHub's manifest flow takes it:
# https://docs.github.com/apps/sharing-github-apps/registering-a-github-app-from-a-manifest
# Every permission and event is held to a reason in tests/test_tidy.py. The events of installations come
# without being asked for, and a manifest that lists them is refused.
name: ecos
url: https://github.com/OWNER/ecos # the address of your copy of ecos; `ecos setup` names your GitHub instead
description: Links issues across repositories, and keeps master issues up to date.
public: false
hook_attributes:
  url: https://ecos.example/webhooks # where GitHub reaches this bot; `ecos setup` fills it in
  active: true
default_permissions:
  metadata: read
  issues: write
  pull_requests: write
  checks: write
  contents: read
  actions: read
  merge_queues: read
  statuses: read
default_events:
  - issues
  - issue_comment
  - pull_request
  - repository
  - sub_issues
  - issue_dependencies
  - pull_request_review
  - pull_request_review_comment
  - check_run
  - merge_group
  - push
  - workflow_run
  - status
