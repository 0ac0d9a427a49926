// Each action, by keyboard and without JavaScript, while a second page follows live. A real runner does the work.
import assert from "node:assert/strict";

export default async function ({ live, plain, prefix, press, onIssue, check, checkKeyboard, rest: [working, asking] }) {
  const shows = (text) => live.locator("main").getByText(text, { exact: true }).first().waitFor();
  const visit = (address) => Promise.all([live.goto(address), plain.goto(address)]);
  async function act(address, button, result) {
    await visit(address);
    await press(plain, button);
    assert.equal(new URL(plain.url()).pathname, prefix + address);
    await shows(result);
  }

  await live.goto("/runs");
  await shows("question");
  await shows("running");
  await check(live);
  await live.goto("/");
  await check(live);
  await live.goto(working);
  await live.locator(".output").getByText("--- ").waitFor();
  await check(live);
  await act(working, "Stop", "stopped");
  await act(working, "Let agents retry", "running");

  await visit(asking);
  await check(live);
  await checkKeyboard(plain);
  await plain.getByRole("textbox").fill("Three years.");
  await press(plain, "Answer");
  await shows("pull request opened");

  await act("/runs", "Pause", "paused");
  await act("/runs", "Resume", "Pause");

  for (const button of ["Reject", "Approve"]) {
    await live.goto("/");
    await onIssue({ do: "comment", body: "/ecos split" });
    await visit(await live.locator('a[href*="/drafts/"]').first().getAttribute("href"));
    if (button === "Approve") await check(live);
    await press(plain, button);
    assert.match(new URL(plain.url()).pathname.slice(prefix.length), button === "Approve" ? /^\/(masters|issues)\// : /^\/$/);
  }
}
