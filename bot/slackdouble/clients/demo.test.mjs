// The demo's page in a browser: what somebody sees who tries kafka-oncall for the first
// time. Started by the script run, which names the program in ONCALL; with UPDATE set it
// also takes the README's screenshots.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { chromium } from "playwright-core";
import { picture } from "./picture.mjs";

const docs = new URL("../../../docs/", import.meta.url);
const files = new URL("../page/", import.meta.url);
let demo, browser, page, at;
const wrong = [];

before(async () => {
  demo = spawn(process.env.ONCALL, ["demo"], { stdio: ["ignore", "pipe", "inherit"] });
  const said = await new Promise((ok) => createInterface(demo.stdout).once("line", ok));
  at = said.match(/http:\S+/)[0];
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM || "/usr/bin/chromium", args: ["--no-sandbox"] });
  page = await browser.newPage({ viewport: { width: 1280, height: 820 }, deviceScaleFactor: 1.5 });
  page.setDefaultTimeout(15000);
  page.on("console", (m) => m.type() === "error" && wrong.push(m.text()));
  page.on("pageerror", (e) => wrong.push(e.message));
  page.on("request", (r) => r.url().startsWith(at) || wrong.push("asks " + r.url()));
  await page.goto(at, { waitUntil: "domcontentloaded" });
});

after(async () => {
  await browser?.close();
  demo?.kill("SIGINT");
});

const card = () => page.locator("#messages .message").first();
const button = (name) => page.getByRole("button", { name, exact: true }).first();
const open = (scenario) => page.goto(`${at}${scenario}/`, { waitUntil: "domcontentloaded" });
const focused = () => page.evaluate(() => document.activeElement.textContent || document.activeElement.ariaLabel);

const replies = () => page.locator("#replies .message");

// ask types into the box below the channel or the thread, and returns the bot's answer.
async function ask(box, list, text) {
  const answers = page.locator(`${list} .message:has(.app)`);
  const before = await answers.count();
  await page.getByLabel(box, { exact: true }).fill(text);
  await page.keyboard.press("Enter");
  return answers.nth(before);
}

test("it opens on an eviction under way, with its thread", async () => {
  await card().locator("h3").waitFor();
  assert.match(await card().locator("h3").textContent(), /orders.*max\.poll\.interval\.ms.*Act now/);
  assert.equal(page.url(), at + "poll-interval/");
  await page.locator("#replies").getByText("Why I think so").waitFor();
  const menu = await page.getByRole("navigation").getByRole("link").allTextContents();
  assert.match(menu.slice(0, 3).join(), /^Consumers get evicted.*after a restart.*keep coming/);
  assert.match(await page.locator(".alert").textContent(), /KafkaGroupMemberLost for group orders/);
  await page.locator("#replies").getByText("@anna").waitFor();
});

test("the README's pictures show this page", async () => {
  await page.locator("#replies figure svg").waitFor();
  await page.mouse.move(0, 0);
  await page.evaluate(() => document.activeElement.blur());
  const cutOff = await page.locator(".data").evaluateAll((all) => all.filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.innerText));
  assert.deepEqual(cutOff, [], "a table is wider than its message");
  const digest = createHash("sha256");
  for (const name of ["index.html", "page.css", "icon.svg"]) digest.update(await readFile(new URL(name, files)));
  const chart = await page.locator("#replies figure svg text").allTextContents(); // its points depend on the second
  const shown = (await page.locator("body").innerText()).replace(chart.join("\n"), "[chart]").replace(/\d\d:\d\d(:\d\d)?/g, "hh:mm").replaceAll(" (edited)", "");
  const now = `${shown}\n\npage ${digest.digest("hex").slice(0, 16)}\n`;
  if (process.env.UPDATE) {
    for (const colorScheme of ["light", "dark"]) {
      await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
      const taken = await picture(page);
      assert.ok(taken.length <= 160_000, `demo-${colorScheme}.png would have ${taken.length} bytes`);
      await writeFile(new URL(`demo-${colorScheme}.png`, docs), taken);
    }
    await page.emulateMedia({ colorScheme: "light" });
    await writeFile(new URL("demo.txt", docs), now);
  }
  assert.equal(now, await readFile(new URL("demo.txt", docs), "utf8"), "docs/demo-*.png are older than the page: bot/slackdouble/clients/run update");
});

test("it needs no emoji font", async () => {
  assert.doesNotMatch(await page.locator("body").innerText(), /\p{Emoji_Presentation}/u);
  assert.equal(await page.evaluate(() => getComputedStyle(document.querySelector("#messages .message h3 .circle")).backgroundColor), "rgb(221, 46, 68)");
});

test("Escape closes the thread, and the keyboard is where it was", async () => {
  await page.locator("#thread .close").focus();
  await page.keyboard.press("Escape");
  assert.equal(await page.locator("#thread").isVisible(), false);
  assert.match(await focused(), /^2 replies/);
});

test("Silence… opens a form, which Escape closes", async () => {
  await button("More").press("Enter");
  await button("Silence…").click();
  const form = page.getByRole("dialog");
  await form.waitFor();
  await page.keyboard.press("Escape");
  await form.waitFor({ state: "hidden" });
  await page.waitForTimeout(100); // news must not open it again
  assert.equal(await form.isVisible(), false);
});

test("both colour schemes can be read", async () => {
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    assert.deepEqual(await page.evaluate(faint), [], colorScheme);
  }
});

// faint lists texts with a contrast below 4.5:1. It runs in the page.
function faint() {
  const numbers = (c) => c.match(/[\d.]+/g).map(Number);
  const light = (c) => {
    const [r, g, b] = c.map((v) => ((v /= 255) <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4));
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const behind = (e) => {
    for (; e; e = e.parentElement) {
      const [r, g, b, a = 1] = numbers(getComputedStyle(e).backgroundColor);
      if (a === 1) return [r, g, b];
    }
    return [255, 255, 255];
  };
  const out = [];
  for (const e of document.querySelectorAll("body *")) {
    if (!e.checkVisibility() || ![...e.childNodes].some((n) => n.nodeType === 3 && n.data.trim())) continue;
    const [a, b] = [light(numbers(getComputedStyle(e).color).slice(0, 3)), light(behind(e))];
    const contrast = (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05);
    if (contrast < 4.5) out.push(`${contrast.toFixed(1)}: ${e.textContent.trim().slice(0, 40)}`);
  }
  return out;
}

test("a phone shows it without sideways scrolling", async () => {
  await page.setViewportSize({ width: 375, height: 667 });
  const wide = () => page.evaluate(() => document.documentElement.scrollWidth);
  assert.equal(await wide(), 375);
  await page.getByRole("button", { name: /^2 replies/ }).click();
  assert.equal(await wide(), 375);
  assert.equal(await page.locator("#thread").evaluate((e) => e.offsetWidth), 375);
  await page.keyboard.press("Escape");
  await page.setViewportSize({ width: 1280, height: 820 });
});

test("a phone opens on what this is, the menu, the cause and the step", async () => {
  await page.setViewportSize({ width: 375, height: 667 });
  await open("poll-interval");
  await page.getByRole("button", { name: /^2 replies/ }).waitFor();
  for (const part of [page.locator(".purpose"), page.locator("nav li").last(), page.locator(".intro"), card().locator("h3"), card().getByText("Next:")]) {
    const { x, y, width, height } = await part.boundingBox();
    assert.ok(x >= 0 && y >= 0 && x + width <= 375 && y + height <= 667, `${await part.textContent()} is out of sight`);
  }
  await page.setViewportSize({ width: 1280, height: 820 });
});

test("Done is taken up, the keyboard stays there, and the incident ends", async () => {
  await open("broker-down");
  await page.getByRole("button", { name: /^2 replies/ }).waitFor();
  await button("Done → next").press("Enter");
  await card().getByText("Looks better").waitFor();
  // One call finds the card and checks it, as the next edit replaces its element.
  assert.ok(await page.evaluate(() => document.querySelector("#messages .message").contains(document.activeElement)), "the focus has left the card");
  await card().locator("h3", { hasText: "Over" }).waitFor();
});

test("it answers what is typed, and what it offers", async () => {
  await open("poll-interval");
  await replies().nth(2).waitFor();
  const inThread = await ask("Reply", "#replies", "@kafka-oncall what should I do now?");
  await inThread.getByText("max.poll.records").first().waitFor();
  const inChannel = await ask("Message or command", "#messages", "/kafka-diagnose why is Orders lagging?");
  await inChannel.locator("h3", { hasText: "max.poll.interval.ms" }).waitFor();
  const before = await replies().count();
  await button("is it fixed?").click();
  await replies().nth(before + 1).locator(".app").waitFor();
});

test("the fix is noticed", async () => {
  await button("Done → next").click();
  await card().locator("h3", { hasText: "Fixed" }).waitFor({ timeout: 30000 });
  assert.doesNotMatch(await card().textContent(), /provisional/);
});

test("the menu leads to the other incidents", async () => {
  const menu = page.getByRole("navigation").getByRole("link");
  const headlines = new Set();
  for (let i = 0; i < (await menu.count()); i++) {
    await menu.nth(i).click({ noWaitAfter: true });
    await page.waitForURL(await menu.nth(i).evaluate((a) => a.href), { waitUntil: "domcontentloaded" });
    headlines.add(await card().locator("h3").textContent());
  }
  assert.equal(headlines.size, 7);
});

const phone = { width: 390, height: 844 };
const isInSight = (element) => {
  const { top, bottom } = element.getBoundingClientRect();
  return top < innerHeight && bottom > 0;
};

test("a phone never breaks a setting within its value", async () => {
  await page.setViewportSize(phone);
  await open("cache-thrash");
  await page.getByRole("button", { name: /^1 reply/ }).waitFor();
  const lines = await card().locator("pre").evaluate((block) => {
    const setting = "slots=10000";
    const text = [...block.childNodes].find((node) => node.textContent.includes(setting));
    const range = new Range();
    range.setStart(text, text.data.indexOf(setting));
    range.setEnd(text, range.startOffset + setting.length);
    return range.getClientRects().length;
  });
  assert.equal(lines, 1);
});

test("on a phone, Back closes the thread", async () => {
  await page.getByRole("button", { name: /^1 reply/ }).click();
  await replies().first().waitFor();
  await page.goBack();
  await page.locator("#thread").waitFor({ state: "hidden" });
  assert.equal(page.url(), at + "cache-thrash/");
});

test("on a phone, the thread makes way for an answer in the channel", async () => {
  await page.getByRole("button", { name: /^1 reply/ }).click();
  await page.locator("#replies").getByRole("button", { name: "More" }).click();
  await page.locator("#thread").waitFor({ state: "hidden" });
  await page.waitForFunction(() => history.state === null);
  assert.ok(await page.locator("#messages .private .who").evaluate(isInSight));
});

test("a phone that lies sideways has room for the channel", async () => {
  await page.setViewportSize({ width: 844, height: 390 });
  await open("cache-thrash");
  await page.getByRole("button", { name: /^1 reply/ }).waitFor();
  const hidden = await page.locator("main .scroll").evaluate((list) => list.scrollHeight - list.clientHeight);
  assert.equal(hidden, 0);
  assert.ok(await card().locator("h3").evaluate(isInSight));
  await page.setViewportSize({ width: 1280, height: 820 });
});

test("a silence has its Undo", async () => {
  await button("Silence…").click();
  await page.getByRole("dialog").getByRole("button", { name: "Silence" }).click();
  await card().locator("h3", { hasText: "Silenced" }).waitFor();
  const list = await ask("Message or command", "#messages", "/kafka-diagnose undo");
  await list.getByRole("button", { name: /^Undo/ }).click();
  await card().locator("h3", { hasText: "Can wait" }).waitFor();
});

test("the end names the step that was done, and the incident can be played again", async () => {
  const hint = page.getByText("Press Done as if");
  await open("stuck-partition");
  await hint.waitFor();
  await button("Done → next").click();
  await card().getByText("It ended after the step “Search the log of payments-2").waitFor({ timeout: 30000 });
  assert.equal(await hint.isVisible(), false);

  await button("Play again").click();
  await card().locator("h3", { hasText: "Act now" }).waitFor();
  assert.equal(await hint.isVisible(), true);
});

test("all incidents can be open in tabs of one browser", async () => {
  const tabs = await browser.newContext();
  for (const url of await page.locator("nav a").evaluateAll((links) => links.map((link) => link.href))) {
    const tab = await tabs.newPage();
    await tab.goto(url, { waitUntil: "domcontentloaded" });
    await tab.locator("#messages h3").first().waitFor();
  }
  assert.equal(tabs.pages().length, 7);
  await tabs.close();
});

test("nothing went wrong, and nobody else was asked", () => assert.deepEqual(wrong, []));
