// The first page follows a change, keeps what was opened, and its folds work by keyboard.
import assert from "node:assert/strict";

export default async function ({ live, plain, onIssue, check, master }) {
  await live.goto("/");
  await live.getByRole("status").getByText("Live").waitFor();
  const pulls = await live.locator("#reviews .item .name").allTextContents();
  assert.deepEqual(pulls.filter((one) => ["KIVA#58", "FLUENCE#47"].includes(one)), ["FLUENCE#47", "KIVA#58"]);

  const signal = live.locator(".signals > li", { hasText: "Consensus#9" });
  await signal.locator("summary").press("Enter");
  await onIssue({ do: "close" });
  await live.getByText("1 closed plan").waitFor();
  assert(await signal.getByText("Hide for two weeks").isVisible(), "what was opened is closed");
  await check(live);

  await plain.goto("/");
  const plan = plain.locator(`#closed-plans a[href$="${master}"]`);
  assert(await plan.isHidden());
  await plain.getByText("1 closed plan").press("Enter");
  assert(await plan.isVisible());
}
