// Search and filters, by keyboard. Only "/" needs JavaScript.
import assert from "node:assert/strict";

const names = (page) => page.locator("main .item .name").allTextContents();
const enter = (page) => Promise.all([page.waitForEvent("load"), page.keyboard.press("Enter")]);

export default async function ({ live, plain, press, onIssue, check, checkKeyboard }) {
  await live.goto("/");
  await live.keyboard.press("/");
  await live.keyboard.type("gerivdb/extension#1");
  await enter(live);
  assert.equal(new URL(live.url()).searchParams.get("q"), "gerivdb/extension#1");
  assert.deepEqual(await names(live), ["Extension#1"]);

  await live.keyboard.press("/");
  await live.keyboard.type("half typed");
  await live.getByRole("status").getByText("Live").waitFor();
  await onIssue({ do: "close" });
  await live.locator("main li .status").getByText("done").waitFor();
  assert.equal(await live.locator(":focus").inputValue(), "half typed");
  await enter(live);
  await live.getByText("Nothing matches").waitFor();
  await check(live);
  await live.goto("/search");
  await check(live);

  await plain.goto("/search");
  await checkKeyboard(plain);
  const all = await names(plain);
  await plain.getByLabel("Filter by repository").selectOption("gerivdb/Extension");
  await plain.getByLabel("Filter by status").selectOption("done");
  await press(plain, "Filter");
  assert.equal(await plain.getByLabel("Filter by status").inputValue(), "done");
  assert((await names(plain)).includes("Extension#1"));
  assert((await names(plain)).every((one) => one.startsWith("Extension#")));
  assert.deepEqual([...new Set(await plain.locator("main li .status").allTextContents())], ["done"]);
  await press(plain, "Clear filters");
  assert.deepEqual(await names(plain), all);
}
