// Measures the headings and buttons of pages at the widths of a phone, a tablet and a laptop. SHOTS: a folder for pictures.
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const { chromium } = createRequire(import.meta.url)("playwright-core");
const [executablePath, home, ...others] = process.argv.slice(2);
const { SHOTS } = process.env;

// Runs in the page, and returns a sentence for each flaw.
function listFlaws() {
  const MAX_BUTTON_LINES = 3;
  const MIN_HEADING_SHARE = 0.6;
  const main = document.querySelector("main");
  const { paddingLeft, paddingRight } = getComputedStyle(main);
  const pageWidth = main.clientWidth - parseFloat(paddingLeft) - parseFloat(paddingRight);
  const isShown = (element) => element.checkVisibility() && !element.closest(".visually-hidden");
  const findShown = (selector) => [...main.querySelectorAll(selector)].filter(isShown);
  const countLines = (boxes) => boxes.filter((box, index) => !index || box.top > boxes[index - 1].bottom - box.height / 2).length;
  const overlap = (one, other) =>
    Math.min(one.right, other.right) - Math.max(one.left, other.left) > 1 && Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > 1;

  // A word has a box for each line that it is on. A line may end after a hyphen, and at a <wbr>.
  function listWords(element) {
    const words = [];
    const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) {
      const node = walker.currentNode;
      if (!isShown(node.parentElement)) continue;
      for (const match of node.data.matchAll(/[^\s-]+/g)) {
        const range = new Range();
        range.setStart(node, match.index);
        range.setEnd(node, match.index + match[0].length);
        words.push({ text: match[0], parent: node.parentElement, boxes: [...range.getClientRects()] });
      }
    }
    return words;
  }

  const flaws = [];
  if (document.documentElement.scrollWidth > innerWidth) flaws.push("The page scrolls sideways.");
  const allWords = listWords(main);
  const buttons = findShown("button, .button");
  for (const element of [...findShown("h1, h2, h3"), ...buttons]) {
    const report = (flaw) => flaws.push(`"${element.innerText}" ${flaw}.`);
    const frame = element.getBoundingClientRect();
    const words = listWords(element);
    const boxes = words.flatMap((word) => word.boxes);
    const lines = countLines(boxes);
    for (const word of words) if (countLines(word.boxes) > 1) report(`breaks inside "${word.text}"`);
    if (boxes.some((box) => box.left < frame.left - 1 || box.right > frame.right + 1)) report("is wider than its box");
    if (frame.left < 0 || frame.right > innerWidth) report("leaves the screen");
    if (buttons.includes(element)) {
      if (lines > MAX_BUTTON_LINES) report(`takes ${lines} lines`);
    } else if (lines > 1 && frame.width < MIN_HEADING_SHARE * Math.min(pageWidth, 640)) {
      report(`wraps in ${Math.round(frame.width)} of ${pageWidth} pixels`);
    }
    const covered = allWords.find((word) => !element.contains(word.parent) && word.boxes.some((box) => overlap(box, frame)));
    if (covered) report(`overlaps "${covered.text}"`);
  }
  return flaws;
}

const browser = await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
try {
  const page = await browser.newPage();
  page.setDefaultTimeout(60_000);
  // A stream of live updates would let the harness's time run on.
  await page.route("**", (route) => (route.request().resourceType() === "eventsource" ? route.abort() : route.continue()));

  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto(home);
  const advice = await page.locator("#set-up:not([open])").boundingBox();
  const question = await page.getByText("May I delete").boundingBox();
  assert.ok(advice.y > question.y, "the advice about the set-up is above the question");
  assert.ok(advice.height < 36, "the advice about the set-up takes more than a line");

  const flaws = [];
  for (const address of [home, ...others]) {
    assert.equal((await page.goto(address)).status(), 200, address);
    const name = `${new URL(address).pathname.split("/")[1] || "home"}-${await page.locator("html").getAttribute("lang")}`;
    await page.locator("details.rest").evaluateAll((folds) => folds.forEach((fold) => (fold.open = true)));
    for (const width of [390, 800, 1280]) {
      // In a window as high as the page, no sticky bar lies over the text.
      await page.setViewportSize({ width, height: 800 });
      await page.setViewportSize({ width, height: await page.evaluate(() => document.documentElement.scrollHeight) });
      flaws.push(...(await page.evaluate(listFlaws)).map((flaw) => `${name} at ${width}: ${flaw}`));
      if (SHOTS) await page.screenshot({ path: `${SHOTS}/phone-${name}-${width}.png` });
    }
  }
  assert.ok(!flaws.length, flaws.join("\n"));
} finally {
  await browser.close();
}
