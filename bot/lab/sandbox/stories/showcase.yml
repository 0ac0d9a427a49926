# What `ecos demo` shows: ECOSYSTEM-1, five months of work in 22 repositories, and the first four days with ecos.
# All issues are invented. bot/lab/examples/showcase.py names the pages to visit.
# The theory in WAZAA#29 leaves something for a model to find: parts of the linked master issues realise requirements 1 to 4,
# the work contradicts 5, and nothing does 6.
name: showcase

ecosystem:
  app: ecos
  owners:
    gerivdb: {kind: user}
  users: {marie: {}, paul: {}, sam: {}}  # two collaborators and a visitor
  repositories:
    gerivdb/WAZAA:
      visibility: public
      roles: &team {gerivdb: admin, marie: write, paul: write}
      issues:
        - number: 29
          title: Multi-agent orchestration
          body: |
            Four agents work on the 22 repositories of ECOSYSTEM-1. They need to agree on who does what, remember what they learned, and go on when one of them fails.

            ## Theory

            No agent sees the whole system, and any of them can vanish in the middle of a sentence. So order cannot come from a boss. It has to come from a few rules that each agent follows alone.

            A decision exists once most agents have written it down. Two majorities always overlap, so whoever speaks for the group next has heard of everything that was settled before. That is Raft. We would need PBFT only for agents that lie, and ours only crash.

            News is cheaper than a decision, because nobody has to agree on it. Each agent tells a few neighbours, who tell a few more, and soon everybody knows. Silence is news too: a peer that has been quiet for too long counts as gone.

            What the group remembers is its history, not its latest state. Whoever has the history can go back to any moment. Two agents that wrote while they were apart end up with the same notes, in whichever order they hear of each other.

            A good team is not the best agents, but those who make up for each other's weaknesses. When a member drops out, the others close ranks and go on.

            ## Requirements

            1. Two agents never change the same repository at the same time.
            2. A change that spans repositories lands everywhere or nowhere.
            3. An agent proves who it is before another one listens to it.
            4. No agent can spend without limit.
            5. Agents get their work by bidding for it, and never from a central planner.
            6. When two agents reach opposite conclusions, a third one hears both and settles it.

            ## Aims

            | What | Aim |
            |---|---|
            | A decision among five agents | under 1 s |
            | A message, at the 99th percentile | under 100 ms |
            | A note reaches the other repositories | under 500 ms |
            | Time that an agent spends working | over 80 % |

            ## Plan

            ### Consensus
            - [x] #30 Compare Raft, PBFT and gossip
            - [x] Consensus#1 Leader election
            - [x] Consensus#2 Log replication
            - [x] Consensus#4 Snapshots
            - [x] Consensus#7 Membership changes

            ### Sessions
            - [x] #31 Decide what may be stale
            - [x] Sessions#1 Event log
            - [x] Sessions#2 Concurrent notes
            - [x] Sessions#4 Restore as of a given time
            - [x] Sessions#6 Three copies
            - [ ] Sessions#9 Sync across repositories

            ### Crews
            - [x] Crews#1 Skills and capacity
            - [x] Crews#2 Team score
            - [x] Crews#3 Task assignment
            - [x] Crews#6 Performance report
            - [ ] Crews#8 Replace a silent member

            ### Commands and documentation
            - [x] #33 Validate the architecture
            - [x] #34 Check cited papers
            - [ ] Docs#3 How a crew decides

            ### Benchmarks and integration
            - [x] Benchmarks#1 Load generator
            - [ ] Benchmarks#2 Consensus under 1 s with five agents
            - [ ] Benchmarks#3 Message latency under 100 ms at p99
            - [ ] Benchmarks#4 Session sync under 500 ms
            - [ ] Benchmarks#6 Agents work over 80 % of their time
            - [ ] #38 One task through all master issues
            - [ ] Resolve conflicts in under 2 s on average

            ## Related master issues

            - Coordinates: ECOYSTEM#236
            - Uses: FLUENCE#20
            - Integrates: DevTools#162
            - Feeds: Extension#1

            ## References

            1. "Consensus and Cooperation in Networked Multi-Agent Systems", Olfati-Saber et al., 2007
            2. "The Byzantine Generals Problem", Lamport et al., 1982
            3. "Multi-Agent Reinforcement Learning", Tampuu et al., 2017
            4. "Session guarantees for weakly consistent replicated data", Terry et al., 1994
            5. "Distributed Consensus and Fault Tolerance", Lamport, 2019
          by: gerivdb
          opened: 2025-06-16T07:30:00Z
        - number: 30
          title: Compare Raft, PBFT and gossip for four agents
          body: "One page for each: which failures it survives, and how many messages a decision costs. End with a recommendation."
          by: gerivdb
          opened: 2025-06-16T08:01:00Z
          closed: 2025-06-27T14:47:00Z
          labels: [docs]
        - number: 31
          title: Decide which session data may be stale
          body: "During a partition we either refuse writes or accept conflicts. Notes can merge later. Who holds a task cannot."
          by: gerivdb
          opened: 2025-06-16T12:22:00Z
          closed: 2025-07-08T18:12:00Z
          labels: [docs]
        - number: 33
          title: Add a command that validates the architecture
          body: "Read the configuration, and report an even number of voters, queues without a consumer, and timeouts shorter than an election."
          by: gerivdb
          opened: 2025-06-17T09:43:00Z
          closed: 2025-09-05T16:32:00Z
          labels: [python]
        - number: 34
          title: Check cited papers against arXiv and Crossref
          body: "Two of our references have titles that I cannot find anywhere. Look each one up, and print the nearest match."
          by: gerivdb
          opened: 2025-06-17T08:12:00Z
          closed: 2025-10-14T15:06:00Z
          labels: [python]
        - number: 38
          title: Run one task through all five master issues
          body: "Start in the extension, let a crew change two repositories, and see the pipeline release both. Run it every night.\n\nDepends on ECOYSTEM#249 and DevTools#178."
          by: gerivdb
          opened: 2025-06-18T08:57:00Z
          labels: [testing]
        - number: 41
          title: Let agents bid for tasks in an auction
          body: "An auction needs no central planner. We tried it on paper: with four agents it gives the same assignment in three more round trips.\n\nPart of #29."
          by: paul
          opened: 2025-09-22T08:35:00Z
          closed: 2025-09-30T14:27:00Z
          completed: false

    gerivdb/ECOYSTEM:
      visibility: public
      roles: *team
      issues:
        - number: 236
          title: Run the agents day to day
          body: |
            One command starts all agents. They change several repositories without getting in each other's way, and stay within a budget.

            ## Tasks

            - [x] #237 Manifest of repositories
            - [x] #238 Start and stop
            - [x] #240 Restart after a crash
            - [x] #242 Repository locks
            - [x] #245 Linked pull requests
            - [ ] #249 Rollback
            - [x] KIVA#41 A worktree for each task
            - [x] KIVA#43 Time limits
            - [x] KIVA#46 Checkpoints
            - [x] KIVA#50 Failed checks go back to the agent
            - [ ] KIVA#53 Ask before destructive commands
            - [x] Gateway#1 One API for all models
            - [x] Gateway#3 Fallback provider
            - [x] Gateway#5 Token budgets
            - [ ] Gateway#8 Prompt cache
            - [x] Memory#1 Search index
            - [x] Memory#2 Forget deleted files
          by: gerivdb
          opened: 2025-06-23T07:30:00Z
        - number: 237
          title: List all repositories in one manifest
          body: "Name, language, test command and the agent in charge. Three scripts each have their own list today."
          by: gerivdb
          opened: 2025-06-23T12:30:00Z
          closed: 2025-07-02T15:19:00Z
          labels: [python]
        - number: 238
          title: Start and stop all agents with one command
          body: "Start them in the order of their dependencies, wait until each is healthy, and stop them in reverse."
          by: gerivdb
          opened: 2025-06-23T10:21:00Z
          closed: 2025-07-17T17:51:00Z
          labels: [python]
        - number: 240
          title: Restart a crashed agent with backoff
          body: "Wait 1 s, then double it up to a minute. Give up after ten crashes in a row, and say so."
          by: marie
          opened: 2025-06-23T08:14:00Z
          closed: 2025-08-01T14:31:00Z
          labels: [python]
        - number: 242
          title: Lock a repository while an agent changes it
          body: "Two agents rebased the same branch on Friday. Use a lease that ends by itself when its holder dies."
          by: gerivdb
          opened: 2025-06-24T10:44:00Z
          closed: 2025-08-22T16:41:00Z
          labels: [python]
        - number: 243
          title: Take a lease before the first push
          body: "Closes #242.\n\nThe lease lasts 5 minutes, and each heartbeat renews it."
          by: gerivdb
          opened: 2025-08-18T11:42:00Z
          pull: true
          merged: 2025-08-22T16:41:00Z
        - number: 245
          title: Open linked pull requests for a change in several repositories
          body: "Use the same branch name everywhere, and put the merge order into each description."
          by: gerivdb
          opened: 2025-06-24T10:07:00Z
          closed: 2025-09-18T16:33:00Z
          labels: [python]
        - number: 249
          title: Roll back a change that merged only in part
          body: "If the second of three merges fails, revert the first. The manifest has the order."
          by: gerivdb
          opened: 2025-06-24T10:32:00Z
          labels: [python]
        - number: 251
          title: The status command hangs when one agent is down
          body: "It asks the agents one after another, without a timeout. Ask all at once, and wait 2 s at most.\n\nPart of #236."
          by: paul
          opened: 2025-10-13T10:03:00Z
          closed: 2025-10-17T15:24:00Z
          labels: [bug]
        - number: 254
          title: "Can I run this with only two repositories?"
          body: "I have an API and a web client, and no Redis. Which parts do I need?"
          by: sam
          opened: 2025-10-30T10:39:00Z
          labels: [question]
          comments:
            - {at: 2025-10-31T12:19:00Z, by: gerivdb, body: "The manifest and one agent should be enough. Do your two repositories release together?"}

    gerivdb/FLUENCE:
      visibility: public
      roles: *team
      issues:
        - number: 20
          title: Network protocols between agents
          body: |
            Agents talk in two ways: requests that wait for an answer, and events that do not. Both must survive a restart of either side.

            We are done when p99 latency stays under 100 ms at 2,000 messages a second, and an agent can be upgraded while the others run.

            ## Tasks

            - [ ] KIVA#55 Send large task results compressed
            - [x] #21 Time out requests after 5 s, and retry three times
            - [x] #23 Keep connections between agents open
            - [x] #26 Authenticate agents with mutual TLS
            - [x] #29 Detect dead peers with heartbeats
            - [x] #33 Spread notifications by gossip
            - [x] #37 Carry a trace id through every hop
            - [ ] #42 Compress frames above 4 kB
            - [ ] #44 Slow down senders when a receiver falls behind
            - [ ] #45 Rotate certificates without dropping connections
            - [x] Protocols#1 Specify the message envelope
            - [x] Protocols#3 Generate Python and Go types from the schemas
            - [x] Protocols#5 Fail CI on a breaking change to a schema
            - [x] Protocols#8 Specify how a frame says that it is compressed
            - [x] Bus#1 Publish ecosystem events on Redis Streams
            - [x] Bus#2 Keep queued messages across a Redis restart
            - [x] Bus#4 Move messages that keep failing to a dead-letter queue
            - [ ] Bus#6 Add a command that replays dead letters
          by: marie
          opened: 2025-06-30T07:30:00Z
        - number: 21
          title: Time out requests after 5 s, and retry three times
          body: "Add jitter to the pauses. Retry only what is marked as safe to repeat."
          by: marie
          opened: 2025-06-30T12:04:00Z
          closed: 2025-07-09T17:59:00Z
          labels: [networking]
        - number: 23
          title: Keep connections between agents open
          body: "The handshake is two thirds of the time of a small request. Keep one connection for each peer."
          by: marie
          opened: 2025-06-30T11:04:00Z
          closed: 2025-07-23T15:05:00Z
          labels: [networking]
        - number: 26
          title: Authenticate agents with mutual TLS
          body: "Each agent gets a certificate from our own CA. Its name in the certificate is its identity."
          by: marie
          opened: 2025-06-30T11:59:00Z
          closed: 2025-08-07T17:21:00Z
          labels: [networking]
        - number: 27
          title: Require client certificates
          body: "Closes #26.\n\nPlain TCP still works on the loopback interface, for tests."
          by: marie
          opened: 2025-08-01T12:32:00Z
          pull: true
          merged: 2025-08-07T17:21:00Z
        - number: 29
          title: Detect dead peers with heartbeats
          body: "One a second. A peer is suspect after three missed ones, and dead after ten."
          by: marie
          opened: 2025-07-01T11:31:00Z
          closed: 2025-08-26T18:34:00Z
          labels: [networking]
        - number: 33
          title: Spread notifications by gossip
          body: "Tell three random peers in each round. Notifications may arrive twice, so give each an id."
          by: marie
          opened: 2025-07-01T09:31:00Z
          closed: 2025-09-16T15:09:00Z
          labels: [networking]
        - number: 37
          title: Carry a trace id through every hop
          body: "Use the W3C `traceparent` header, also in messages on the bus."
          by: marie
          opened: 2025-07-01T09:13:00Z
          closed: 2025-10-08T18:27:00Z
          labels: [networking]
        - number: 38
          title: Propagate traceparent in requests and events
          body: "Closes #37.\n\nA message without the header starts a new trace."
          by: marie
          opened: 2025-10-03T09:13:00Z
          pull: true
          merged: 2025-10-08T18:27:00Z
        - number: 42
          title: Compress frames above 4 kB
          body: "Use gzip, and only if both sides announced it in the handshake."
          by: marie
          opened: 2025-07-02T12:57:00Z
          labels: [networking]
        - number: 44
          title: Slow down senders when a receiver falls behind
          body: "A slow receiver makes the sender buffer without limit: 1.9 GB in yesterday's run. Let the receiver grant credits."
          by: marie
          opened: 2025-07-02T10:59:00Z
          labels: [networking, P1]
          comments:
            - {at: 2025-10-29T10:37:00Z, by: paul, body: "The latency benchmark runs out of memory after 90 s because of this."}
            - {at: 2025-10-30T12:02:00Z, by: marie, body: "Credits for each stream then, not for each connection. Otherwise one slow consumer stops the heartbeats too."}
        - number: 45
          title: Rotate certificates without dropping connections
          body: "The first certificates expire in February. Accept the old and the new one for a day."
          by: marie
          opened: 2025-07-02T11:18:00Z
          labels: [networking]
        - number: 46
          title: All agents reconnect at once after a restart
          body: "They wait exactly 1 s, and the listener's backlog overflows. The pause before a reconnect has no jitter.\n\nPart of #20."
          by: paul
          opened: 2025-10-21T10:23:00Z
          labels: [bug, networking]
        - number: 47
          title: Negotiate gzip in the handshake
          body: "Closes #42.\n\nA peer that does not announce `gzip` gets plain frames, so agents can be upgraded one at a time. A 6 MB test log shrinks to 410 kB."
          by: marie
          opened: 2025-10-30T10:11:00Z
          pull: true
          comments:
            - {at: 2025-11-01T09:54:00Z, by: paul, body: "Tried it with one old and one new agent, in both directions. Looks good to me."}

    gerivdb/DevTools:
      visibility: public
      roles: *team
      issues:
        - number: 162
          title: One CI/CD pipeline for all repositories
          body: |
            Every repository has its own copy of the workflows, and a release takes an afternoon of manual steps.

            We are done when a new repository gets tests, secret scanning and signed releases from a template, and one command releases everything in the right order.

            ## Tasks

            - [x] #163 Share one test workflow between all repositories
            - [x] #165 Cache dependencies by the hash of the lock file
            - [x] #167 Pin third-party actions to a commit
            - [x] #169 Scan each push for secrets
            - [x] #171 Write release notes from merged pull requests
            - [x] #174 Run the tests of dependents before a release
            - [ ] #176 Quarantine flaky tests
            - [ ] #178 Release several repositories in dependency order
            - [ ] #179 Sign release artifacts
            - [x] Runners#1 Start a fresh container for each job
            - [x] Runners#2 Add a Windows runner
            - [x] Runners#4 Prune old images before the disk is full
            - [ ] Runners#6 Shut down idle runners at night
            - [x] Templates#1 Make a template for Python services
            - [x] Templates#2 Make a template for Go services
            - [x] Templates#4 Open a pull request when a template changes
          by: paul
          opened: 2025-07-07T07:30:00Z
        - number: 163
          title: Share one test workflow between all repositories
          body: "We have 22 copies in 9 variants. Make it a reusable workflow with the language as its input."
          by: paul
          opened: 2025-07-07T10:28:00Z
          closed: 2025-07-14T16:29:00Z
          labels: [ci]
        - number: 165
          title: Cache dependencies by the hash of the lock file
          body: "Installing takes 3 of the 5 minutes of a typical run."
          by: paul
          opened: 2025-07-07T08:36:00Z
          closed: 2025-07-28T18:34:00Z
          labels: [ci]
        - number: 166
          title: Cache uv and Go modules
          body: "Closes #165.\n\nThe median run falls from 5 min 10 s to 2 min 20 s."
          by: paul
          opened: 2025-07-24T12:47:00Z
          pull: true
          merged: 2025-07-28T18:34:00Z
        - number: 167
          title: Pin third-party actions to a commit
          body: "A tag can be moved. Keep the version in a comment, so that updates still find it."
          by: paul
          opened: 2025-07-07T09:13:00Z
          closed: 2025-08-11T15:49:00Z
          labels: [ci]
        - number: 169
          title: Scan each push for secrets
          body: "Agents paste logs into commits. Fail the run, and name the file but not the secret."
          by: paul
          opened: 2025-07-08T10:36:00Z
          closed: 2025-08-27T17:46:00Z
          labels: [ci]
        - number: 171
          title: Write release notes from merged pull requests
          body: "Group them by label, and put breaking changes first."
          by: paul
          opened: 2025-07-08T12:43:00Z
          closed: 2025-09-17T15:15:00Z
          labels: [ci]
        - number: 174
          title: Run the tests of dependents before a release
          body: "A change in the schemas broke two agents, and we only saw it after the release."
          by: paul
          opened: 2025-07-08T08:59:00Z
          closed: 2025-10-10T15:33:00Z
          labels: [ci]
        - number: 175
          title: Test dependents against the release candidate
          body: "Closes #174.\n\nThe list of dependents comes from the manifest."
          by: paul
          opened: 2025-10-06T09:25:00Z
          pull: true
          merged: 2025-10-10T15:33:00Z
        - number: 176
          title: Quarantine flaky tests
          body: "A test that fails and then passes on the same commit gets an issue, and stops blocking merges for a week."
          by: paul
          opened: 2025-07-09T08:10:00Z
          labels: [ci, testing]
        - number: 178
          title: Release several repositories in dependency order
          body: "Tag, wait for the package, update the next lock file, and go on. Stop at the first failure."
          by: paul
          opened: 2025-07-09T12:30:00Z
          labels: [ci]
        - number: 179
          title: Sign release artifacts
          body: "Use keyless signing from the workflow, and verify the signature in the installer.\n\nDepends on #178."
          by: paul
          opened: 2025-07-09T08:56:00Z
          labels: [ci]
        - number: 180
          title: The cache key ignores the Python version
          body: "Jobs for 3.11 and 3.13 restore each other's wheels, and fail on import.\n\nPart of #162."
          by: paul
          opened: 2025-10-22T12:38:00Z
          labels: [ci, bug]
        - number: 181
          title: Sort repositories topologically before a release
          body: "Closes #178.\n\nA cycle stops the release before the first tag. Still to do: wait until the package can be installed."
          by: paul
          opened: 2025-10-31T10:15:00Z
          pull: true

    gerivdb/Extension:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: A dashboard in the editor
          body: |
            A VS Code extension that shows what the agents do, what it costs, and where they need me.

            ## Roadmap

            - Show agents and their state in the sidebar
            - Update the views live
            - Draw the dependency graph
            - Notify when an agent needs an answer
            - Chart token spending
            - Predict when a plan will be finished
            - Work offline from the last known state
            - Publish to the Marketplace
          by: gerivdb
          opened: 2025-07-14T07:30:00Z
        - number: 2
          title: Show all agents and their state in the sidebar
          body: "Idle, working, waiting or down, with the current task below the name.\n\nPart of #1."
          by: gerivdb
          opened: 2025-07-14T12:02:00Z
          closed: 2025-07-25T14:17:00Z
          labels: [typescript]
        - number: 4
          title: Sign in with the editor's GitHub account
          body: "Use the authentication API of VS Code, so that nobody pastes a token into the settings.\n\nPart of #1."
          by: gerivdb
          opened: 2025-07-14T10:03:00Z
          closed: 2025-08-05T18:41:00Z
          labels: [typescript]
        - number: 6
          title: Update the views live from the event stream
          body: "Polling every 10 s makes the tree collapse and flicker. Change only the rows that an event names.\n\nPart of #1."
          by: gerivdb
          opened: 2025-07-14T12:46:00Z
          closed: 2025-08-21T17:45:00Z
          labels: [typescript]
        - number: 7
          title: Subscribe to server-sent events
          body: "Closes #6.\n\nReconnects with `Last-Event-ID`, so nothing is missed after sleep."
          by: gerivdb
          opened: 2025-08-15T12:38:00Z
          pull: true
          merged: 2025-08-21T17:45:00Z
        - number: 9
          title: Open the log of a task from its row
          body: "Follow the log while the task runs, and make file names clickable.\n\nPart of #1."
          by: gerivdb
          opened: 2025-07-15T10:38:00Z
          closed: 2025-09-09T16:23:00Z
          labels: [typescript]
        - number: 11
          title: Draw the dependency graph of a plan
          body: "Color nodes by status, and mark the longest chain. It must stay readable with 60 nodes.\n\nPart of #1."
          by: gerivdb
          opened: 2025-07-15T09:55:00Z
          closed: 2025-09-25T18:47:00Z
          labels: [typescript]
        - number: 14
          title: Notify when an agent needs an answer
          body: "One notification for each question, with buttons for the answer. Obey Do Not Disturb.\n\nPart of #1."
          by: gerivdb
          opened: 2025-07-15T08:40:00Z
          closed: 2025-10-15T15:27:00Z
          labels: [typescript]
        - number: 16
          title: Chart token spending by agent and day
          body: "Stacked bars for 30 days, with the budget as a line.\n\nPart of #1. Depends on Metrics#3."
          by: gerivdb
          opened: 2025-07-16T09:40:00Z
          assignees: [marie]
          labels: [typescript]
        - number: 17
          title: Predict when a plan will be finished
          body: "Show a range and not one date, and say when there is too little history.\n\nPart of #1. Depends on Metrics#5."
          by: gerivdb
          opened: 2025-07-16T12:03:00Z
          labels: [typescript]
        - number: 18
          title: Publish to the Marketplace
          body: "It needs an icon, screenshots and a privacy note.\n\nPart of #1. Blocked by DevTools#179."
          by: gerivdb
          opened: 2025-07-16T10:48:00Z
          labels: [typescript]
        - number: 19
          title: The graph is unreadable in high-contrast themes
          body: "Edges are grey on black. Take the colors from the theme.\n\nPart of #1."
          by: marie
          opened: 2025-10-17T10:29:00Z
          closed: 2025-10-23T15:43:00Z
          labels: [bug, typescript]
        - number: 20
          title: Use theme colors in the graph
          body: "Closes #19.\n\nChecked with both high-contrast themes."
          by: marie
          opened: 2025-10-21T10:47:00Z
          pull: true
          merged: 2025-10-23T15:43:00Z
        - number: 21
          title: Make the graph usable with the keyboard
          body: "Arrow keys follow the edges, and Enter opens the issue.\n\nPart of #1."
          by: marie
          opened: 2025-10-26T09:03:00Z
          labels: [typescript]

    gerivdb/KIVA:
      visibility: public
      roles: *team
      issues:
        - number: 41
          title: Run each task in its own git worktree
          body: "A failed task leaves files behind that break the next one. Remove the worktree when the task ends."
          by: gerivdb
          opened: 2025-06-23T12:14:00Z
          closed: 2025-07-10T17:39:00Z
          labels: [python]
        - number: 43
          title: Stop a task that exceeds its time limit
          body: "Send SIGTERM to the process group, then SIGKILL after 10 s. Keep the last 200 lines of output."
          by: gerivdb
          opened: 2025-06-23T10:58:00Z
          closed: 2025-08-08T15:30:00Z
          labels: [python]
        - number: 46
          title: Resume a task from its last checkpoint
          body: "A restart throws away up to 20 minutes of work. Save the plan and the finished steps after each step."
          by: marie
          opened: 2025-06-24T08:48:00Z
          closed: 2025-09-10T17:51:00Z
          labels: [python]
        - number: 47
          title: Save a checkpoint after each step
          body: "Closes #46.\n\nA checkpoint is one JSON file beside the worktree."
          by: marie
          opened: 2025-09-04T09:48:00Z
          pull: true
          merged: 2025-09-10T17:51:00Z
        - number: 48
          title: Run on Windows without WSL
          body: "The laptop runs Windows, and WSL doubles the memory that each task needs.\n\n## Plan\n\n- [x] Shorten worktree paths\n- [ ] Stop child processes with a job object\n- [ ] Test with PowerShell 5"
          by: gerivdb
          opened: 2025-09-15T12:05:00Z
        - number: 49
          title: Stop child processes with a job object on Windows
          body: "There are no process groups, so a test runner survives its task and keeps the worktree locked.\n\nPart of #48."
          by: marie
          opened: 2025-09-16T11:35:00Z
          closed: 2025-10-21T14:00:00Z
          labels: [python]
        - number: 50
          title: Give failed checks back to the agent
          body: "Pass on the name of the job and the end of its log. After three tries, ask a person."
          by: gerivdb
          opened: 2025-06-24T09:17:00Z
          closed: 2025-10-07T18:47:00Z
          labels: [python]
        - number: 51
          title: Shorten worktree paths to 260 characters
          body: "`git worktree add` fails with \"Filename too long\" when the task has a long title. Windows 11, git 2.47.\n\nPart of #48."
          by: paul
          opened: 2025-10-11T11:29:00Z
          labels: [bug]
        - number: 52
          title: Put each task into a job object
          body: "Closes #49.\n\nClosing the handle ends all its processes, also when KIVA itself crashes."
          by: marie
          opened: 2025-10-16T08:09:00Z
          pull: true
          merged: 2025-10-21T14:00:00Z
        - number: 53
          title: Ask before a task deletes files or force-pushes
          body: "Pause the task, show the exact command, and go on only after a yes. No answer within an hour means no."
          by: gerivdb
          opened: 2025-06-25T08:46:00Z
          labels: [python]
        - number: 55
          title: Send large task results compressed
          body: "A diff with its test log can reach 6 MB, and holds up the heartbeats behind it."
          by: marie
          opened: 2025-07-01T11:05:00Z
          labels: [networking]
        - number: 56
          title: Patches fail on files with CRLF
          body: "The agent writes LF, and `git apply` rejects every hunk. Keep the line endings that the file has.\n\nPart of #48."
          by: paul
          opened: 2025-10-24T09:13:00Z
          closed: 2025-10-28T14:46:00Z
          labels: [bug]

    gerivdb/Consensus:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Elect a leader with randomized timeouts
          body: "Follow section 5.2 of the Raft paper. Timeouts between 150 and 300 ms are enough on one machine."
          by: marie
          opened: 2025-06-16T12:16:00Z
          closed: 2025-07-04T15:38:00Z
          labels: [go]
        - number: 2
          title: Replicate the task log to a majority
          body: "An assignment counts once a majority has it on disk. A follower that is behind catches up in batches of 64 entries."
          by: marie
          opened: 2025-06-16T12:23:00Z
          closed: 2025-07-22T15:05:00Z
          labels: [go]
        - number: 3
          title: Append entries in batches
          body: "Closes #2.\n\nTested with 10,000 random partitions: no committed entry was lost."
          by: marie
          opened: 2025-07-14T11:01:00Z
          pull: true
          merged: 2025-07-22T15:05:00Z
        - number: 4
          title: Compact the log with snapshots
          body: "After a week the log has 400,000 entries, and a restart takes 50 s. Write a snapshot every 10,000 entries."
          by: marie
          opened: 2025-06-17T11:17:00Z
          closed: 2025-08-19T14:52:00Z
          labels: [go, storage]
        - number: 5
          title: Write snapshots in the background
          body: "Closes #4.\n\nA restart now takes 1.4 s. The snapshot is renamed into place, so a crash leaves the old one."
          by: marie
          opened: 2025-08-12T12:33:00Z
          pull: true
          merged: 2025-08-19T14:52:00Z
        - number: 7
          title: Add and remove voters without a restart
          body: "One change at a time. A new member gets no vote until it has caught up."
          by: marie
          opened: 2025-06-17T08:52:00Z
          closed: 2025-10-02T17:29:00Z
          labels: [go]
        - number: 8
          title: Let new members catch up as learners
          body: "Closes #7.\n\nA learner becomes a voter when it is fewer than 100 entries behind."
          by: marie
          opened: 2025-09-26T11:54:00Z
          pull: true
          merged: 2025-10-02T17:29:00Z
        - number: 9
          title: A waking laptop forces a new election
          body: "A member that slept comes back with a higher term and unseats a healthy leader. Every agent then stalls for about 2 s. Pre-vote should prevent that.\n\nPart of WAZAA#29."
          by: marie
          opened: 2025-10-20T10:22:00Z
          labels: [go, bug, P1]
          comments:
            - {at: 2025-10-24T12:52:00Z, by: gerivdb, body: "It happened four times today, each time when I opened the lid."}

    gerivdb/Sessions:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Store a session as a list of events
          body: "Append only. The current state is what the events add up to, so any earlier state can be rebuilt."
          by: gerivdb
          opened: 2025-06-16T09:20:00Z
          closed: 2025-07-15T17:57:00Z
          labels: [python, storage]
        - number: 2
          title: Merge concurrent notes with a CRDT
          body: "Two agents that write while they are offline must end with the same notes, in the same order."
          by: gerivdb
          opened: 2025-06-16T12:42:00Z
          closed: 2025-08-06T18:42:00Z
          labels: [python, storage]
        - number: 3
          title: Keep notes in a grow-only set
          body: "Closes #2.\n\nNotes are ordered by their hybrid clock, then by the name of the agent."
          by: gerivdb
          opened: 2025-07-30T09:08:00Z
          pull: true
          merged: 2025-08-06T18:42:00Z
        - number: 4
          title: Restore a session as of a given time
          body: "When a crew goes wrong, I want to see what it knew just before. Take a timestamp in UTC."
          by: gerivdb
          opened: 2025-06-17T09:33:00Z
          closed: 2025-08-28T17:51:00Z
          labels: [python]
        - number: 5
          title: Replay events up to a timestamp
          body: "Closes #4.\n\nStarts from the newest snapshot before that time."
          by: gerivdb
          opened: 2025-08-25T12:55:00Z
          pull: true
          merged: 2025-08-28T17:51:00Z
        - number: 6
          title: Keep three copies of each session
          body: "Confirm a write after the local disk has it, and pass it on by gossip. Show how far each copy is behind."
          by: marie
          opened: 2025-06-18T11:16:00Z
          closed: 2025-09-24T17:59:00Z
          labels: [storage]
        - number: 7
          title: Send missing events to peers by gossip
          body: "Closes #6.\n\nPeers compare version vectors, and exchange only what the other lacks."
          by: marie
          opened: 2025-09-17T12:37:00Z
          pull: true
          merged: 2025-09-24T17:59:00Z
        - number: 9
          title: Sync sessions across repositories within 500 ms
          body: "We poll every 2 s today. Push each change over the bus, and keep polling only as a fallback."
          by: gerivdb
          opened: 2025-06-18T08:56:00Z
          labels: [python, storage]
        - number: 11
          title: The last note is lost after a power cut
          body: "1. Write a note, and wait for the confirmation.\n2. Cut the power of the VM.\n3. Start it again: the note is gone, in 3 of 20 tries.\n\nPart of WAZAA#29."
          by: paul
          opened: 2025-10-27T11:14:00Z
          labels: [bug, storage, P1]
          comments:
            - {at: 2025-10-28T12:25:00Z, by: marie, body: "I can reproduce it on ext4, but not on ZFS. That points to a missing sync."}

    gerivdb/Crews:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Describe each agent by skills and capacity
          body: "A level from 1 to 5 for each skill, and how many tasks it can hold at once. Keep it in one YAML file."
          by: gerivdb
          opened: 2025-06-16T08:37:00Z
          closed: 2025-07-29T18:05:00Z
          labels: [python]
        - number: 2
          title: Score a team by diversity, cost and fit
          body: "Diversity is the entropy of its skills. Start with the weights 0.8, 0.2 and 0.9, and make them configurable."
          by: gerivdb
          opened: 2025-06-16T10:57:00Z
          closed: 2025-08-13T17:55:00Z
          labels: [python]
        - number: 3
          title: Assign tasks with the Hungarian algorithm
          body: "Greedy assignment gives the only Go task to an agent that is needed elsewhere. Solve the whole matrix at once."
          by: gerivdb
          opened: 2025-06-17T12:09:00Z
          closed: 2025-09-12T18:51:00Z
          labels: [python]
        - number: 4
          title: Replace greedy assignment with linear_sum_assignment
          body: "Closes #3.\n\nOn last month's tasks the mean fit rises from 0.71 to 0.83."
          by: gerivdb
          opened: 2025-09-08T12:45:00Z
          pull: true
          merged: 2025-09-12T18:51:00Z
        - number: 6
          title: Report waiting time and rework for each agent
          body: "We cannot tell whether a larger crew helps. Measure the time from ready to claimed, and how often work is reopened."
          by: paul
          opened: 2025-06-18T08:30:00Z
          closed: 2025-10-22T17:16:00Z
          labels: [python]
        - number: 7
          title: Add the performance report
          body: "Closes #6.\n\nIt reads the task log, so it also works for past weeks."
          by: paul
          opened: 2025-10-16T09:25:00Z
          pull: true
          merged: 2025-10-22T17:16:00Z
        - number: 8
          title: Re-form a team when a member stops answering
          body: "After three missed heartbeats, give its tasks to the others. Keep the assignments that still fit."
          by: gerivdb
          opened: 2025-06-18T09:35:00Z
          labels: [python]

    gerivdb/Benchmarks:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Generate load from recorded agent traffic
          body: "Replay one real day at 1, 10 and 100 times its speed. Remove prompts and tokens from the recording first."
          by: paul
          opened: 2025-06-18T11:24:00Z
          closed: 2025-10-09T15:34:00Z
          labels: [testing]
        - number: 2
          title: Measure consensus time with five agents
          body: "The target is under 1 s for a decision, also while one member is down. Report the median and p99."
          by: paul
          opened: 2025-06-18T08:55:00Z
          closed: 2025-10-29T14:27:00Z
          labels: [testing]
        - number: 3
          title: Measure message latency under load
          body: "The target is p99 under 100 ms at 2,000 messages a second.\n\nBlocked by FLUENCE#44: without it, the queue grows until the run ends."
          by: paul
          opened: 2025-06-18T12:17:00Z
          labels: [testing]
        - number: 4
          title: Measure the delay of session sync
          body: "Write in one repository, read in another, and take the difference on one clock.\n\nDepends on Sessions#9."
          by: paul
          opened: 2025-06-18T08:50:00Z
          labels: [testing]
        - number: 6
          title: Measure how much of its time an agent works
          body: "We aim at 80 %. Count waiting for a lock, a review or the model separately."
          by: paul
          opened: 2025-06-19T09:58:00Z
          labels: [testing, python]

    gerivdb/Gateway:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Put all model providers behind one API
          body: "Agents should know one address and one format. Provider keys stay in the gateway."
          by: gerivdb
          opened: 2025-06-23T08:56:00Z
          closed: 2025-07-24T14:00:00Z
          labels: [python]
        - number: 2
          title: Accept the chat completions format for all providers
          body: "Closes #1.\n\nTool calls are translated in both directions. Images are not supported yet."
          by: gerivdb
          opened: 2025-07-18T11:37:00Z
          pull: true
          merged: 2025-07-24T14:00:00Z
        - number: 3
          title: Fall back to a second provider on 429 and 5xx
          body: "Obey Retry-After if it is under 5 s. Otherwise switch, and record which model answered."
          by: gerivdb
          opened: 2025-06-24T08:16:00Z
          closed: 2025-08-29T15:23:00Z
          labels: [python]
        - number: 5
          title: Enforce a daily token budget for each agent
          body: "A retry loop spent a week's budget in one night. Warn at 80 %, and refuse at 100 %."
          by: gerivdb
          opened: 2025-06-24T09:49:00Z
          closed: 2025-10-24T15:05:00Z
          labels: [python]
        - number: 6
          title: Reserve tokens before each request
          body: "Closes #5.\n\nReserves the longest possible answer, and gives back what was not used."
          by: gerivdb
          opened: 2025-10-20T10:33:00Z
          pull: true
          merged: 2025-10-24T15:05:00Z
        - number: 8
          title: Cache answers to identical prompts
          body: "About a fifth of the requests in CI repeat exactly. Use model, prompt and temperature as the key, and keep answers for a day."
          by: marie
          opened: 2025-06-25T12:19:00Z
          labels: [python]
        - number: 9
          title: Streamed answers lose their last chunk
          body: "The proxy closes the connection on `[DONE]` before it has flushed its buffer."
          by: marie
          opened: 2025-10-28T08:04:00Z
          closed: 2025-10-30T17:46:00Z
          labels: [bug]

    gerivdb/Memory:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Index code and issues for search by agents
          body: "Full-text search is enough to begin with. Update the index on each push to the default branch."
          by: gerivdb
          opened: 2025-06-24T10:16:00Z
          closed: 2025-09-26T15:54:00Z
          labels: [python, storage]
        - number: 2
          title: Drop index entries of deleted files
          body: "An agent proposed a call to a function that we removed in August."
          by: gerivdb
          opened: 2025-06-25T11:24:00Z
          closed: 2025-10-31T17:59:00Z
          labels: [storage]
        - number: 4
          title: Rank recent decisions above old ones
          body: "A search for \"retry policy\" returns the decision from March first, although we replaced it in September."
          by: paul
          opened: 2025-10-15T10:48:00Z
          labels: [python]

    gerivdb/Skills:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Define the format of a skill
          body: "A folder with a description, the tools that it needs, and one example that runs in CI."
          by: gerivdb
          opened: 2025-05-12T08:47:00Z
          closed: 2025-05-26T14:03:00Z
          labels: [docs]
        - number: 2
          title: Add a skill that updates dependencies
          body: "One pull request for each package, with the relevant part of its changelog."
          by: paul
          opened: 2025-07-07T09:08:00Z
          closed: 2025-07-25T16:07:00Z
          labels: [python]
        - number: 3
          title: The update skill reopens pull requests that were rejected
          body: "I closed the one for the new major version of pydantic three times. Remember the rejected version."
          by: paul
          opened: 2025-08-11T10:31:00Z
          closed: 2025-08-15T14:06:00Z
          labels: [bug]
        - number: 4
          title: Add an example for the code review skill
          body: "It is the only skill without one. A small diff with one real bug would do."
          by: paul
          opened: 2025-10-06T10:18:00Z
          labels: [good first issue, docs]

    gerivdb/Protocols:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Specify the message envelope
          body: "Id, sender, type, version and deadline. Receivers must ignore fields that they do not know."
          by: marie
          opened: 2025-06-30T10:54:00Z
          closed: 2025-07-16T17:16:00Z
          labels: [docs]
        - number: 3
          title: Generate Python and Go types from the schemas
          body: "The types were written twice, and already disagree about `deadline`."
          by: marie
          opened: 2025-06-30T08:00:00Z
          closed: 2025-08-14T18:54:00Z
          labels: [python]
        - number: 5
          title: Fail CI on a breaking change to a schema
          body: "Compare with the last release. A removed field or a new required one needs a new major version."
          by: marie
          opened: 2025-07-01T10:53:00Z
          closed: 2025-09-30T15:26:00Z
          labels: [testing]
        - number: 8
          title: Specify how a frame says that it is compressed
          body: "Bit 0 of the flags byte. The length in the header is that of the compressed payload."
          by: marie
          opened: 2025-07-02T12:32:00Z
          closed: 2025-10-28T16:49:00Z
          labels: [docs]
        - number: 9
          title: Add a flag for compressed frames
          body: "Closes #8.\n\nOlder peers reject unknown flags, so senders must ask first."
          by: marie
          opened: 2025-10-23T09:10:00Z
          pull: true
          merged: 2025-10-28T16:49:00Z

    gerivdb/Bus:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Publish ecosystem events on Redis Streams
          body: "One stream, and a consumer group for each agent. Trim it to seven days."
          by: gerivdb
          opened: 2025-06-30T12:31:00Z
          closed: 2025-07-30T16:32:00Z
          labels: [storage]
        - number: 2
          title: Keep queued messages across a Redis restart
          body: "Turn on the append-only file, with a sync each second. Test it with `kill -9`."
          by: gerivdb
          opened: 2025-07-01T11:04:00Z
          closed: 2025-09-03T17:13:00Z
          labels: [storage]
        - number: 3
          title: Move the bus to Kafka
          body: "Not now. We have 30 messages a second at most, and a broker would need more memory than all agents together.\n\nPart of FLUENCE#20."
          by: gerivdb
          opened: 2025-08-05T12:37:00Z
          closed: 2025-08-20T15:39:00Z
          completed: false
        - number: 4
          title: Move messages that keep failing to a dead-letter queue
          body: "One malformed event held up its consumer for a weekend. Give up after five deliveries."
          by: gerivdb
          opened: 2025-07-01T08:42:00Z
          closed: 2025-10-16T14:49:00Z
          labels: [python]
        - number: 5
          title: Count deliveries, and give up after five
          body: "Closes #4.\n\nThe dead letter keeps the last error and the name of the consumer."
          by: gerivdb
          opened: 2025-10-13T12:24:00Z
          pull: true
          merged: 2025-10-16T14:49:00Z
        - number: 6
          title: Add a command that replays dead letters
          body: "Select them by type or by time, and show what would be sent before sending it."
          by: gerivdb
          opened: 2025-07-02T09:48:00Z
          labels: [python]

    gerivdb/Runners:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Start a fresh container for each job
          body: "Jobs see each other's files on the self-hosted runner."
          by: paul
          opened: 2025-07-07T09:19:00Z
          closed: 2025-07-21T16:36:00Z
          labels: [ci]
        - number: 2
          title: Add a Windows runner
          body: "The agents run on a Windows laptop, but are tested only on Linux."
          by: paul
          opened: 2025-07-08T11:11:00Z
          closed: 2025-09-02T16:32:00Z
          labels: [ci]
        - number: 3
          title: Register a Windows Server 2022 runner
          body: "Closes #2.\n\nLong paths are turned on in the image."
          by: paul
          opened: 2025-08-28T12:53:00Z
          pull: true
          merged: 2025-09-02T16:32:00Z
        - number: 4
          title: Prune old images before the disk is full
          body: "Remove what was not used for a week, whenever less than 20 GB is free."
          by: paul
          opened: 2025-07-08T10:37:00Z
          closed: 2025-10-01T14:39:00Z
          labels: [ci]
        - number: 6
          title: Shut down idle runners at night
          body: "Keep one for the nightly tests. Wake the others when a job has waited for a minute."
          by: paul
          opened: 2025-07-09T08:02:00Z
          labels: [ci]

    gerivdb/Templates:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Make a template for Python services
          body: "With the shared workflow, a health endpoint and a lock file."
          by: paul
          opened: 2025-07-07T09:13:00Z
          closed: 2025-08-04T18:30:00Z
          labels: [ci]
        - number: 2
          title: Make a template for Go services
          body: "The same layout as for Python, with `go vet` and the race detector in CI."
          by: paul
          opened: 2025-07-08T08:00:00Z
          closed: 2025-09-23T16:14:00Z
          labels: [ci, go]
        - number: 4
          title: Open a pull request when a template changes
          body: "Repositories drift from their template within weeks. Leave out files that they changed on purpose."
          by: paul
          opened: 2025-07-09T09:47:00Z
          closed: 2025-10-27T14:57:00Z
          labels: [ci]

    gerivdb/Metrics:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Collect metrics from all agents
          body: "Scrape `/metrics` every 15 s, and keep 90 days.\n\nPart of Extension#1."
          by: paul
          opened: 2025-07-14T08:41:00Z
          closed: 2025-08-12T16:56:00Z
          labels: [python]
        - number: 2
          title: Summarize the health of each repository
          body: "Failing checks, the age of the oldest pull request, and blocked issues, in one JSON document.\n\nPart of Extension#1."
          by: paul
          opened: 2025-07-15T09:20:00Z
          closed: 2025-09-19T15:40:00Z
          labels: [python]
        - number: 3
          title: Record tokens and cost for each task
          body: "Take the numbers from the gateway, not from the agents.\n\nPart of Extension#1."
          by: paul
          opened: 2025-07-15T11:54:00Z
          closed: 2025-10-30T18:29:00Z
          labels: [python]
        - number: 4
          title: Label gateway usage with the task id
          body: "Closes #3.\n\nRequests without a task are counted under `interactive`."
          by: paul
          opened: 2025-10-27T08:12:00Z
          pull: true
          merged: 2025-10-30T18:29:00Z
        - number: 5
          title: Export finished work per week
          body: "One row for each plan and week: finished, added, dropped.\n\nPart of Extension#1."
          by: paul
          opened: 2025-07-16T11:41:00Z
          labels: [python]

    gerivdb/Docs:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Write a getting-started guide
          body: "From an empty laptop to the first finished task, in under 15 minutes."
          by: paul
          opened: 2025-06-02T09:59:00Z
          closed: 2025-06-20T18:03:00Z
          labels: [docs]
        - number: 2
          title: Translate the getting-started guide into French
          body: "Keep commands and option names in English."
          by: gerivdb
          opened: 2025-07-21T08:50:00Z
          closed: 2025-08-18T18:30:00Z
          labels: [docs]
        - number: 3
          title: Explain how a crew reaches a decision
          body: "One worked example with a sequence diagram, from the proposal to the commit. Assume that the reader has not heard of Raft."
          by: paul
          opened: 2025-06-19T12:04:00Z
          labels: [docs]
        - number: 5
          title: The guide still uses the old --config flag
          body: "Step 4 fails with \"no such option\". It seems to be `--manifest` now."
          by: sam
          opened: 2025-10-19T10:43:00Z
          labels: [docs, good first issue]

    gerivdb/Site:
      visibility: public
      roles: *team
      issues:
        - number: 1
          title: Publish the documentation on each merge
          body: "Build it in CI, and fail on broken links."
          by: gerivdb
          opened: 2025-05-05T08:32:00Z
          closed: 2025-05-19T14:54:00Z
        - number: 3
          title: Code blocks overflow on phones
          body: "Below 400 px the whole page scrolls sideways. Only the block should."
          by: marie
          opened: 2025-09-15T10:24:00Z
          closed: 2025-09-29T15:41:00Z
          labels: [bug]
        - number: 4
          title: Add search to the documentation
          body: "Build the index with the site, so that it needs no server."
          by: gerivdb
          opened: 2025-10-08T11:25:00Z
          labels: [typescript]

    gerivdb/Homelab:
      visibility: private
      roles: {gerivdb: admin}
      issues:
        - number: 1
          title: Back up the Redis volume every night
          body: "Keep 14 days on the NAS, and restore one backup each month to see that it works."
          by: gerivdb
          opened: 2025-05-20T11:05:00Z
          closed: 2025-06-10T14:50:00Z
        - number: 3
          title: Replace the battery of the UPS
          body: "It held for 40 s in the last power cut. A clean shutdown needs two minutes."
          by: gerivdb
          opened: 2025-10-12T09:33:00Z

    gerivdb/Budget:
      visibility: private
      roles: {gerivdb: admin}
      issues:
        - number: 1
          title: Compare model costs for August
          body: "By agent and by provider. Find out which tasks a smaller model could do."
          by: gerivdb
          opened: 2025-09-01T09:12:00Z
          closed: 2025-09-06T18:09:00Z
        - number: 2
          title: Set the token budgets for November
          body: "October ended 18 % over, mostly from retries in CI."
          by: gerivdb
          opened: 2025-10-29T11:28:00Z

policy:
  owners: [gerivdb]
  adopted: [gerivdb]
  master_issues:
    - gerivdb/WAZAA#29
    - gerivdb/ECOYSTEM#236
    - gerivdb/FLUENCE#20
    - gerivdb/DevTools#162
    - gerivdb/Extension#1
  checks: {default: advise, gerivdb/KIVA: gate}
  trust_same_readers: true
  propose_updates: false  # until the last day, so that loading the earlier days waits for no model
  merge: true
  agents:
    wazaa:
      repositories: [gerivdb/WAZAA, gerivdb/Sessions, gerivdb/Crews, gerivdb/Memory, gerivdb/Docs]
      skills: {python: 5, storage: 4, docs: 3}
      capacity: 3
    fluence:
      repositories: [gerivdb/WAZAA, gerivdb/FLUENCE, gerivdb/Protocols, gerivdb/Bus, gerivdb/Consensus]
      skills: {networking: 5, go: 4, python: 2}
      capacity: 3
    kiva:
      repositories: [gerivdb/WAZAA, gerivdb/KIVA, gerivdb/ECOYSTEM, gerivdb/Gateway, gerivdb/Sessions, gerivdb/Extension, gerivdb/Metrics]
      skills: {python: 4, typescript: 4, storage: 2}
      capacity: 3
    devtools:
      repositories: [gerivdb/WAZAA, gerivdb/DevTools, gerivdb/Runners, gerivdb/Templates, gerivdb/Benchmarks]
      skills: {ci: 5, testing: 4, python: 3}
      capacity: 3
  people:
    marie: {skills: {go: 5, networking: 4, typescript: 3}, capacity: 2}
    paul: {skills: {docs: 5, ci: 4, testing: 4}, capacity: 2}

acts:
  # Monday: ecos has imported the repositories, and the agents begin.
  - {at: 2025-11-03T08:30:00Z, by: gerivdb, require: KIVA, check: ecos / dependencies}
  - {at: 2025-11-03T09:10:00Z, by: devtools, claim: "DevTools#180", for: 8h}
  - {at: 2025-11-03T09:25:00Z, by: fluence, claim: "FLUENCE#46", for: 8h}
  - {at: 2025-11-03T10:05:00Z, by: devtools, done: "DevTools#180"}
  - {at: 2025-11-03T12:40:00Z, by: fluence, done: "FLUENCE#46"}

  # Tuesday: kiva stops in the middle of a bug, and its claim expires.
  - {at: 2025-11-04T09:00:00Z, by: kiva, claim: "Sessions#11", for: 4h}
  - at: 2025-11-04T11:20:00Z
    by: kiva
    session: "WAZAA#29"
    notes:
      - done: Reproduce the lost note with a simulated power cut
      - finding: The store syncs a new segment file, but not the folder that it is in.
      - todo: Sync the folder before confirming a write

  # Wednesday: wazaa finishes it from the notes.
  - {at: 2025-11-05T09:15:00Z, by: wazaa, claim: "Sessions#11", for: 8h}
  - at: 2025-11-05T14:30:00Z
    by: wazaa
    session: "WAZAA#29"
    notes:
      - done: Sync the folder before confirming a write
      - decision: Confirm a note only after both syncs. It costs 3 ms, and 200 power cuts lost nothing.
      - doing: Push session changes over the bus
  - {at: 2025-11-05T14:45:00Z, by: wazaa, done: "Sessions#11"}
  - {at: 2025-11-05T15:00:00Z, by: wazaa, claim: "Sessions#9", for: 7d}
  - at: 2025-11-05T16:10:00Z
    by: marie
    open-pull: KIVA
    number: 58
    head: compress-results
    files: {results.py: "COMPRESS_ABOVE_BYTES = 4096\n"}
    title: Compress task results before sending them
    body: |
      Results above 4 kB now go out as gzip frames, so heartbeats no longer wait behind a large diff.

      Closes #55
      Depends-On: FLUENCE#47
      Depends-On: Protocols#9

  # Thursday: today. Updates are turned on for all five master issues.
  - {at: 2025-11-06T08:00:00Z, by: gerivdb, write: WAZAA, path: .github/ecos.yml, body: "propose_updates: true"}
  - {at: 2025-11-06T08:01:00Z, by: gerivdb, write: ECOYSTEM, path: .github/ecos.yml, body: "propose_updates: true"}
  - {at: 2025-11-06T08:02:00Z, by: gerivdb, write: FLUENCE, path: .github/ecos.yml, body: "propose_updates: true"}
  - {at: 2025-11-06T08:03:00Z, by: gerivdb, write: DevTools, path: .github/ecos.yml, body: "propose_updates: true"}
  - {at: 2025-11-06T08:04:00Z, by: gerivdb, write: Extension, path: .github/ecos.yml, body: "propose_updates: true"}
  - {at: 2025-11-06T08:20:00Z, by: fluence, claim: "FLUENCE#44", for: 7d}
  - at: 2025-11-06T08:50:00Z
    by: fluence
    session: "WAZAA#29"
    notes:
      - finding: Latency stays under 100 ms until a receiver is 5,000 messages behind.
      - doing: Grant credits for each stream
  - {at: 2025-11-06T09:05:00Z, by: kiva, claim: "ECOYSTEM#249", for: 7d}
  - {at: 2025-11-06T09:20:00Z, by: devtools, claim: "DevTools#176", for: 7d}
  - {at: 2025-11-06T09:35:00Z, by: devtools, ask: "DevTools#176", body: "Does a flaky test block merges again after its week, even if its issue is still open?"}
  - {at: 2025-11-06T09:40:00Z, by: gerivdb, comment: "KIVA#48", body: /ecos docs --link-theory}

expect:
  - {kind: link, from: "WAZAA#29", to: "ECOYSTEM#236", relation: coordinates}
  - {kind: link, from: "WAZAA#29", to: "FLUENCE#20", relation: uses}
  - {kind: link, from: "WAZAA#29", to: "DevTools#162", relation: integrates}
  - {kind: link, from: "WAZAA#29", to: "Extension#1", relation: feeds}
  - {kind: no-link, from: "FLUENCE#20", to: "WAZAA#29", because: the plan only uses it}
  - {kind: pinned, on: "WAZAA#29"}
  - {kind: state, of: "Sessions#11", is: closed}
  - {kind: check, on: "KIVA#58", is: failure, contains: "FLUENCE#47"}
  - {kind: no-mergeable, on: "KIVA#58"}
  - {kind: mergeable, on: "FLUENCE#47"}
  - {kind: text, on: "KIVA#48", contains: /ecos approve}
  - {kind: no-section, on: "KIVA#48", because: nobody has approved the draft}
