// Signs in, follows links to a page of each kind, and checks it. SHOTS: a folder for pictures of all.
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const { chromium } = createRequire(import.meta.url)("playwright-core");
const [executablePath, baseURL, operator, issue, ...paths] = process.argv.slice(2);
const { SHOTS } = process.env;
const browser = await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
const faults = [];

async function open(options) {
  const context = await browser.newContext({ baseURL, ...options });
  context.setDefaultTimeout(120_000);
  const page = await context.newPage();
  const report = (text) => page.url().startsWith(baseURL) && faults.push(`${page.url()}: ${text}`);
  page.on("console", (line) => line.type() === "error" && report(line.text())); // CSP violations among them
  page.on("pageerror", report);
  return page;
}

async function press(page, text) {
  for (let tabs = 0; (await page.evaluate(() => document.activeElement.textContent)) !== text; tabs++) {
    assert(tabs < 100, `Tab does not reach "${text}"`);
    await page.keyboard.press("Tab");
  }
  await Promise.all([page.waitForEvent("load"), page.keyboard.press("Enter")]);
}

async function signedIn(options) {
  const page = await open(options);
  await page.goto("/");
  await press(page, "Sign in");
  await press(page, operator);
  return page;
}

async function onIssue(fields) {
  const answer = await fetch(issue, { method: "POST", body: new URLSearchParams({ as: operator, ...fields }) });
  assert(answer.ok, await answer.text());
}

async function checkLive(page) {
  await page.goto("/agents");
  await page.getByRole("status").getByText("Live").waitFor();
  const sessions = page.locator('main a[href^="/sessions/"]');
  const before = await sessions.count();
  await onIssue({ do: "comment", body: "/ecos session --create-distributed" });
  await sessions.nth(before).waitFor();
}

async function checkInputStays(page, address) {
  await page.goto(address);
  const slider = await page.locator("input[type=range]").elementHandle();
  assert.equal(await slider.getAttribute("aria-valuetext"), "now");
  await slider.press("Home");
  const chosen = await slider.getAttribute("aria-valuetext");
  assert.match(chosen, (await slider.evaluate((one) => one.min === one.max)) ? /^now$/ : /^\d{4}-\d\d-\d\d/);
  const [value, version] = [await slider.inputValue(), await page.locator("main").getAttribute("data-version")];
  await page.evaluate(() => document.querySelectorAll("details").forEach((one) => (one.open = true)));
  await onIssue({ do: "close" });
  await page.locator(`main:not([data-version="${version}"])`).waitFor();
  assert.equal(await slider.inputValue(), value);
  assert.equal(await page.locator("#chosen").textContent(), chosen);
  assert(await slider.evaluate((one) => one === document.activeElement), "the focus is lost");
  assert(await page.locator("details[open] > #table").count(), "what was opened is closed");
}

async function checkSignalStays(page, address) {
  await page.goto(address);
  const signals = page.locator(".signals > li");
  assert((await signals.count()) > 1, "the master issue has several signals");
  const text = await signals.nth(1).locator("summary").textContent();
  await signals.nth(1).locator("summary").press("Enter");
  await onIssue({ do: "comment", body: await signals.first().locator("code").textContent() });
  await page.locator("#silences").waitFor();
  assert.deepEqual(await signals.locator("[open] > summary:focus").allTextContents(), [text]);
}

async function crawl(page, first) {
  const found = new Map([["/", "/"]]);
  for (const address of found.values()) {
    await page.goto(address);
    const links = await page.locator('a[href^="/"]').evaluateAll((all) => all.map((one) => one.getAttribute("href")));
    links.sort((one, other) => other.endsWith(first) - one.endsWith(first));
    for (const path of paths.filter((one) => !found.has(one))) {
      const link = links.find((one) => new RegExp(`^${path.replace(/{.*?}/g, (name) => (name.includes(":int") ? "\\d+" : "[^/]+"))}$`).test(one.split("?")[0]));
      if (link) found.set(path, link);
    }
  }
  assert.deepEqual([...found.keys()].sort(), paths.toSorted(), "no link leads to some pages");
  return [...found.values()];
}

// Tab reaches each control in the order of the document, and shows where it is.
async function checkKeyboard(page) {
  const controls = await page.evaluateHandle(() =>
    [...document.querySelectorAll('a[href], button, input, select, summary, [tabindex="0"]')].filter((one) => one.checkVisibility()));
  for (let left = await controls.evaluate((all) => all.length); left > 0; left--) {
    let missed = "same";
    for (let parts = 0; missed === "same" && parts < 10; parts++) { // a date has several
      await page.keyboard.press("Tab");
      missed = await controls.evaluate((all) => {
        if (all.last === document.activeElement) return "same";
        const one = (all.last = all.shift());
        return (one !== document.activeElement || getComputedStyle(one).outlineStyle === "none") && one.outerHTML;
      });
    }
    if (missed) return faults.push(`${page.url()}: no visible focus on ${missed.slice(0, 200)}`);
  }
}

async function checkLayout(page, name) {
  for (const width of [375, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    for (const colorScheme of ["dark", "light"]) {
      await page.emulateMedia({ colorScheme });
      const [wide, colour] = await page.evaluate(() => [document.documentElement.scrollWidth, getComputedStyle(document.body).color]);
      if (wide > width) faults.push(`${page.url()}: ${wide} px wide at ${width}`);
      assert.equal(colour.match(/\d+/)[0] > 128, colorScheme === "dark");
      if (SHOTS) await page.screenshot({ path: `${SHOTS}/${name}-${width}-${colorScheme}.png`, caret: "initial" });
    }
  }
}

try {
  const [live, plain] = [await signedIn(), await signedIn({ javaScriptEnabled: false })];
  await checkLive(live);
  const ending = new URL(issue).pathname.replace("/issues", "");
  const addresses = await crawl(plain, ending);
  const master = addresses.find((one) => one.endsWith(ending));
  for (const [nth, address] of addresses.entries()) {
    console.log(address);
    for (const page of [live, plain]) assert.equal((await page.goto(address)).status(), 200, address);
    if (address.endsWith(".svg")) continue;
    await checkLayout(live, nth);
    await checkKeyboard(plain);
  }
  await checkSignalStays(live, master);
  await checkInputStays(live, master);
  await plain.goto("/");
  await press(plain, "Sign out");
  await press(plain, "Sign in");
} finally {
  await browser.close();
  faults.forEach((one) => console.error(one));
}
process.exitCode = faults.length ? 1 : 0;
