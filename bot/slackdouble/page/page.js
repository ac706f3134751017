"use strict";
const $ = (selector, within = document) => within.querySelector(selector);
const dialog = $("dialog");
const thread = $("#thread");
const address = new URLSearchParams(location.search);
const user = address.get("user") || "";
let channel = address.get("channel") || "";
let open = ""; // the root of the thread at the side
let answers = 0; // until when news are the answer to what the reader did
const stopped = "kafka-oncall has stopped";
let awaitsReply = false; // the bot answers a message in its thread, which then opens
let loading = false;
let again = false;
const pending = new Set(); // the requests that have no answer yet
const narrow = matchMedia("(max-width: 1000px)"); // there a thread covers the channel
let opensThread = "opensThread" in document.body.dataset && !narrow.matches;

// refresh fetches what there is and changes what differs.
async function refresh() {
  if (loading) { again = true; return; }
  loading = true;
  const opensReply = awaitsReply; // news that were asked for earlier lack the reader's message
  try {
    const news = document.createElement("template");
    news.innerHTML = await (await fetch("fragment?" + new URLSearchParams({ user, channel, thread: open }))).text();
    const shown = $("#shown", news.content);
    channel = shown.dataset.channel;
    $("#name").textContent = "# " + shown.dataset.name;
    update($("#messages"), shown);
    update($("#replies"), $("#side", news.content));
    const folded = $(".folded");
    if (opensThread && folded) showThread(folded.dataset.thread);
    const answer = opensReply && $("#messages .message:last-child:not(:has(.app)) .folded");
    if (answer) showThread(answer.dataset.thread);
    await refreshForm();
  } finally {
    loading = false;
    if (again) { again = false; refresh(); }
  }
}

// update makes a list like its news. What hasn't changed stays as it is, with the
// reader's place and focus.
function update(list, news) {
  const scroll = list.parentElement;
  const atEnd = scroll.scrollHeight - scroll.scrollTop - scroll.clientHeight < 60;
  const first = list.children.length === 0;
  const old = new Map([...list.children].map((item) => [item.id, item]));
  let changed = false;
  const items = [...news.children].map((item) => {
    const source = item.outerHTML;
    const was = old.get(item.id);
    if (was && was.source === source) return was;
    changed = true;
    item.source = source;
    localTimes(item);
    if (!first) item.classList.add("flash");
    return item;
  });
  if (!changed && items.length === old.size) return;
  const focus = list.contains(document.activeElement) ? document.activeElement : null;
  const message = focus && focus.closest("[id]");
  list.replaceChildren(...items);
  if (focus && !focus.isConnected) refocus(message.id, focus);
  else if (focus) focus.focus({ preventScroll: true });
  const last = list.lastElementChild;
  if (last && narrow.matches && !thread.contains(list)) { // the page scrolls, and only to an answer
    const isNew = (item) => !first && !old.has(item.id);
    const forReader = items.findLast((item) => isNew(item) && item.matches(".private"));
    if (forReader && open) closeThread(); // Slack answers a card's buttons in the channel, which the thread covers
    if (forReader) forReader.scrollIntoView();
    else if (isNew(last) && Date.now() < answers) last.scrollIntoView();
    return;
  }
  if (!last || !atEnd && (old.has(last.id) || Date.now() > answers)) return;
  last.offsetHeight > scroll.clientHeight ? last.scrollIntoView() : scroll.scrollTo(0, scroll.scrollHeight);
}

// refocus finds the button that somebody had pressed, or its neighbour.
function refocus(id, was) {
  const message = document.getElementById(id);
  if (!message) return;
  const same = was.dataset.action && $(`[data-action="${was.dataset.action}"]`, message);
  const next = same || $("button", message);
  if (next) next.focus({ preventScroll: true });
}

// refreshForm shows the form that is open. What somebody has typed into it stays.
async function refreshForm() {
  const text = await (await fetch("form" + location.search)).text();
  if (!text) { dialog.close(); dialog.replaceChildren(); return; }
  const now = $("form", dialog);
  if (now && now.source === text) return;
  dialog.innerHTML = text;
  $("form", dialog).source = text; // it comes back changed if the bot refuses a field
  localTimes(dialog);
  if (!dialog.open) dialog.showModal();
}

// localTimes shows moments in the reader's own zone, as Slack does.
function localTimes(within) {
  const clock = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" };
  for (const t of within.querySelectorAll("time")) {
    const at = new Date(t.dateTime);
    const form = t.dataset.form || "";
    const date = form.includes("date") && at.toDateString() !== new Date().toDateString() ? at.toLocaleDateString() + " " : "";
    t.title = at.toLocaleString();
    t.textContent = date + at.toLocaleTimeString([], form.includes("secs") ? { ...clock, second: "2-digit" } : clock);
  }
}

// act tells the server what the reader did, and reports whether that worked. A double click or Enter counts once.
async function act(what, where) {
  const body = JSON.stringify(what);
  if (pending.has(body)) return false;
  pending.add(body);

  answers = Date.now() + 5000;
  const problem = $(".problem[role=alert]", where);
  if (problem) problem.textContent = "";
  const answer = await fetch("do" + location.search, { method: "POST", headers: { "X-Slack-Double": "1" }, body })
    .catch(() => new Response(stopped, { status: 503 }));
  const remark = await answer.text();
  pending.delete(body);

  if (problem) {
    problem.textContent = remark;
    problem.classList.toggle("mild", answer.ok);
  }
  return answer.ok;
}

async function showThread(ts) {
  opensThread = false;
  awaitsReply = false;
  open = ts;
  $("#replies").replaceChildren();
  if (narrow.matches && !history.state) history.pushState(ts, ""); // so that Back closes the thread
  layOut();
  await refresh();
}

function layOut() {
  thread.hidden = !open;
  for (const behind of document.querySelectorAll("nav, main")) behind.inert = !thread.hidden && narrow.matches;
}
narrow.addEventListener("change", layOut);

function closeThread() {
  const opener = $(`[data-thread="${open}"]`);
  open = "";
  layOut();
  if (opener) opener.focus();
  if (history.state) history.back();
}

history.scrollRestoration = "manual"; // or going back would scroll away from the answer that has closed the thread
addEventListener("popstate", () => {
  if (history.state) showThread(history.state);
  else if (open) closeThread();
});

document.addEventListener("click", async (e) => {
  const b = e.target.closest("button");
  if (!b) return;
  const { action, shortcut, channel: Channel, ts: TS } = b.dataset;
  if (b.dataset.thread && Channel && Channel !== channel) location.search = new URLSearchParams({ user, channel: Channel, thread: b.dataset.thread });
  else if (b.dataset.thread) showThread(b.dataset.thread).then(() => $(".close", thread).focus());
  if (b.dataset.say) say(b.dataset.say, b.closest("main, aside"));
  if ("close" in b.dataset) closeThread();
  if ("dismiss" in b.dataset) dismiss();
  if ("restart" in b.dataset && await act({ Kind: "restart" }, $("main"))) location.reload();
  if (!action && !shortcut) return;
  b.ariaBusy = true; // not disabled, which would lose the focus
  await act({ Kind: action ? "click" : "shortcut", Channel, TS, Button: action || shortcut }, b.closest("main, aside"));
  b.ariaBusy = null;
});

document.addEventListener("keydown", (e) => {
  if (e.key === "Escape" && open && !dialog.open) closeThread();
  if (e.key === "Enter" && !e.shiftKey && !e.isComposing && e.target.matches(".say textarea")) {
    e.preventDefault();
    e.target.form.requestSubmit();
  }
});

function dismiss() {
  dialog.close();
  return act({ Kind: "dismiss" }, dialog);
}
dialog.addEventListener("cancel", dismiss);

document.addEventListener("submit", async (e) => {
  e.preventDefault();
  if (dialog.contains(e.target)) {
    await act({ Kind: "submit", Values: Object.fromEntries(new FormData(e.target)) }, dialog);
    return;
  }
  const text = $("textarea", e.target);
  if (text.value.trim() === "") return;
  if (await say(text.value.trim(), e.target)) text.value = "";
});

async function say(Text, where) {
  const inThread = thread.contains(where);
  const sent = await act({ Kind: "say", Channel: channel, TS: inThread ? open : "", Text }, where);
  awaitsReply = sent && !inThread && !Text.startsWith("/");
  if (awaitsReply) refresh();
  return sent;
}

async function showChecks(list) {
  list.innerHTML = await (await fetch("checks")).text();
  localTimes(list);
}

if ($("#checks")) showChecks($("#checks"));
if (history.state || address.has("thread")) showThread(history.state || address.get("thread"));

function listen() {
  const events = new WebSocket(new URL("events", location.href).href.replace("http", "ws"));
  events.onmessage = refresh;
  events.onopen = () => { $("#state").textContent = ""; };
  events.onclose = () => {
    $("#state").textContent = stopped;
    setTimeout(listen, 2000);
  };
}
listen();
