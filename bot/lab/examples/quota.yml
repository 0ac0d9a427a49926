# The plan of `ecos demo`. example.py describes the keys.
sentence: Give each agent a daily quota in Gateway, Metrics and Docs
keyword: quota
pins: {Gateway: Metrics}

files:
  Metrics:
    tokens.py: |
      def estimate_tokens(text):
          return len(text) // 4
    test_tokens.py: |
      from unittest import TestCase

      from tokens import estimate_tokens


      class Tokens(TestCase):
          def test_four_letters_are_a_token(self):
              assert estimate_tokens("word" * 3) == 3
  Gateway:
    limits.py: |
      from Metrics.tokens import estimate_tokens

      REQUEST_TOKENS = 8_000


      def is_too_long(prompt):
          return estimate_tokens(prompt) > REQUEST_TOKENS
    test_limits.py: |
      from unittest import TestCase

      from limits import is_too_long


      class Limits(TestCase):
          def test_long_prompt_is_accepted(self):
              assert not is_too_long("word" * 8_000)
  Docs:
    test_pages.py: |
      from pathlib import Path
      from unittest import TestCase


      class Pages(TestCase):
          def test_each_page_has_a_title(self):
              for page in Path().glob("*.md"):
                  assert page.read_text().startswith("# ")

issues:
  - repository: Metrics
    title: Count the tokens of each agent
    criterion: The tokens of an agent's requests add up, day by day.
    summary: Added count_tokens, with a test.
    files:
      usage.py: |
        def count_tokens(requests, agent, day):
            """Add up the tokens that an agent has used on one day."""
            return sum(tokens for name, date, tokens in requests if (name, date) == (agent, day))
      test_usage.py: |
        from unittest import TestCase

        from usage import count_tokens


        class Usage(TestCase):
            def test_other_days_do_not_count(self):
                requests = [("kiva", 1, 300), ("kiva", 1, 200), ("kiva", 2, 50)]
                assert count_tokens(requests, "kiva", 1) == 500

  - repository: Gateway
    title: Refuse requests over the quota
    needs: [N1]
    criterion: An agent that has used its quota gets the status 429 until the next day.
    question: Should an agent get a warning before its quota is used up?
    summary: Added choose_status, which uses the new count_tokens of Metrics.
    files:
      quota.py: |
        from Metrics.usage import count_tokens

        DAILY_TOKENS = 2_000_000


        def choose_status(requests, agent, today):
            """Return the HTTP status for an agent's next request."""
            return 429 if count_tokens(requests, agent, today) >= DAILY_TOKENS else 200
      test_quota.py: |
        from unittest import TestCase

        from quota import DAILY_TOKENS, choose_status


        class Quota(TestCase):
            def test_spent_quota_refuses_until_the_next_day(self):
                requests = [("kiva", 1, DAILY_TOKENS)]
                assert choose_status(requests, "kiva", 1) == 429
                assert choose_status(requests, "kiva", 2) == 200
    mistake:
      paths: [limits.py, test_limits.py]
      right: "8_000"
      wrong: "4_000"
      excuse: I also halved the longest request, so that a quota lasts longer.

  - repository: Docs
    title: Explain the daily quota
    needs: [N1]
    criterion: A page says what an agent sees when its quota is used up.
    summary: Added the page quota.md.
    files:
      quota.md: |
        # The daily quota

        Each agent may use two million tokens a day.
        After that, the gateway answers with the status 429 until the next day.

batch:
  repository: all
  title: security policy
  criterion: A page says how to report a vulnerability.
  summary: Added SECURITY.md.
  files:
    SECURITY.md: |
      # Security

      Report a vulnerability to security@example.org, and not in an issue.
