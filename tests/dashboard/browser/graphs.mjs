// Pan and zoom by buttons, keyboard and mouse, also through a live update; and the map.
import assert from "node:assert/strict";

// Where the first node is on the screen, once the page was drawn.
const place = (page) =>
  page.locator(".node").first().evaluate(async (node) => {
    for (let frames = 0; frames < 3; frames++) await new Promise(requestAnimationFrame);
    const { x, width } = node.getBoundingClientRect();
    return { x: Math.round(x), width: Math.round(width) };
  });

async function checkZoom(page, onIssue) {
  const [drawing, address] = [page.locator(".drawing"), page.url()];
  await page.getByRole("button", { name: "Show all" }).click();
  const whole = await place(page);
  await page.getByRole("button", { name: "Zoom in" }).click();
  const closer = await place(page);
  assert(closer.width > whole.width, "the button does not zoom");
  await drawing.press("+");
  const zoomed = await place(page);
  assert(zoomed.width > closer.width, "the key does not zoom");
  await drawing.press("ArrowRight");
  assert.equal((await place(page)).x, zoomed.x - 80);

  await drawing.hover();
  await page.keyboard.down("Control");
  await page.mouse.wheel(0, -100);
  await page.keyboard.up("Control");
  assert((await place(page)).width > zoomed.width, "the wheel does not zoom");

  await page.keyboard.press("Tab");
  const before = await place(page);
  const [frame, node] = await Promise.all([drawing, page.locator(".node:focus")].map((one) => one.boundingBox()));
  assert(node.x >= frame.x && node.y >= frame.y && node.y < frame.y + frame.height, "the focus is out of sight");
  await page.mouse.move(node.x + 70, node.y + 20);
  await page.mouse.down();
  await page.mouse.move(node.x + 20, node.y + 20, { steps: 2 });
  await page.mouse.up();
  const dragged = await place(page);
  assert.equal(dragged.x, before.x - 50);
  assert.equal(page.url(), address, "a drag opened the item");

  const version = await page.locator("main").getAttribute("data-version");
  await onIssue({ do: "comment", body: "/ecos silence scope" });
  await page.waitForFunction((old) => document.getElementById("main").dataset.version !== old, version);
  assert.deepEqual(await place(page), dragged, "an update lost the zoom");
  await drawing.press("0");
  assert.deepEqual(await place(page), whole);
  await Promise.all([page.waitForURL(/\/(issues|pull)\//), page.locator(".node").first().click()]);
}

export default async function ({ live, plain, onIssue, check, checkKeyboard, master }) {
  for (const page of [live, plain]) await page.goto(`${master}?view=graph`);
  assert(await plain.locator(".edge.critical").count(), "no critical path");
  assert(await plain.getByRole("button", { name: "Zoom in" }).isHidden());
  await check(live);
  await checkKeyboard(plain);
  await live.setViewportSize({ width: 375, height: 800 });
  await live.reload();
  const narrow = await place(live);
  await live.setViewportSize({ width: 1280, height: 800 });
  assert((await place(live)).width < 1.25 * narrow.width, "a wider window enlarges the graph");
  await live.reload();
  await checkZoom(live, onIssue);

  await live.goto("/map");
  await check(live);
  for (const kind of ["repository", "plan"]) {
    await live.goto("/map");
    await live.locator(`main a[href*="/map?${kind}="]`).first().click();
    await live.getByRole("link", { name: "Whole map" }).waitFor();
    await check(live);
  }
}
