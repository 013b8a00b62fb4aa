// Keeps a page as new as the chain: when a block is final it fetches the page again and changes what differs. Without this script
// the page says the same, and is as old as its last load.
"use strict";

const main = document.querySelector("main[data-live]");
const bar = document.querySelector(".live");
const home = document.querySelector(".brand").href; // it may be below a path of a reverse proxy
const held = document.querySelector("#held");
const inUse = matchMedia("(hover: hover)").matches ? ":is(:hover, :focus-within)" : ":focus-within"; // a touch hovers until the next
const longest = 500; // milliseconds between two pages, where blocks come faster than anybody reads
const recheck = 10000; // milliseconds between two looks at who is online
const patience = 20000; // milliseconds for a page

if (main) {
  const state = bar.querySelector("[role=status]");
  const button = bar.querySelector("button");
  let events = null, busy = false, again = false, pause = 0;
  let height = 0; // of the newest block that was heard of

  // A list that somebody points at must not move away. All of the page waits with it, because a page shows one block.
  let waiting = null;
  let asked = null; // when the newest page was requested
  const show = (next) => {
    waiting = next && main.querySelector("table[data-hold]" + inUse) ? next : null;
    if (next && !waiting) {
      morph(main, next);
      document.dispatchEvent(new CustomEvent("pagecurrent", { detail: asked }));
    }
    const isOld = waiting && waiting.dataset.live !== main.dataset.live;
    held.textContent = isOld ? `This page stays at block ${(+main.dataset.live).toLocaleString("en")} while you point at a list.` : "";
  };
  for (const release of ["pointerout", "focusout"]) main.addEventListener(release, () => setTimeout(() => waiting && show(waiting)));

  const refresh = async () => {
    if (busy) {
      again = true;
      return;
    }
    busy = true;
    let isPage = false;
    try {
      const began = new Date();
      const answer = await fetch(location.href, { headers: { Accept: "text/html" }, signal: AbortSignal.timeout(patience) });
      const next = new DOMParser().parseFromString(await answer.text(), "text/html").querySelector("main");
      // That a node knows no transaction is a live page too. Other errors say nothing about what this page shows.
      isPage = next !== null && (answer.ok || "live" in next.dataset);
      // Behind one address may be several nodes, and this one a moment behind the one that told of the block.
      if (isPage && events) {
        if (+next.dataset.live < height) again = true;
        if (!(+next.dataset.live < +main.dataset.live)) {
          asked = began;
          show(next);
        }
      }
    } catch {
      // notices.js tells that the node is away
    }
    if (events && events.readyState === EventSource.OPEN) state.textContent = isPage ? "Live" : "Not live";
    if (pause) await new Promise((done) => setTimeout(done, pause));
    busy = false;
    pause = again ? Math.min(longest, 2 * pause || 25) : 0;
    if (!("live" in main.dataset)) { // nothing there will change any more
      stop();
      bar.hidden = true;
    } else if (again) {
      again = false;
      refresh();
    }
  };

  let retry;
  const follow = () => {
    events = new EventSource(home + "api/v1/events");
    const heard = (event) => {
      height = JSON.parse(event.data).height;
      refresh();
    };
    events.addEventListener("position", heard); // the first is where the stream begins: what came since the page was made is not missed
    events.addEventListener("block", heard);
    events.onopen = () => {
      if (state.textContent === "Not live") document.dispatchEvent(new Event("streamchange"));
      state.textContent = "Live";
    };
    events.onerror = () => {
      state.textContent = "Not live";
      document.dispatchEvent(new Event("streamchange"));
      // A browser tries again by itself after a lost connection, but not after an answer such as 502 of a proxy whose node restarts.
      if (events.readyState === EventSource.CLOSED) retry = setTimeout(follow, 2000);
    };
  };
  const stop = () => {
    clearTimeout(retry);
    events?.close();
    events = null;
  };

  let paused = false;
  button.onclick = () => {
    paused = !paused;
    button.setAttribute("aria-pressed", paused);
    state.textContent = paused ? "Paused" : "";
    waiting = null;
    held.textContent = paused ? `This page is paused at block ${(+main.dataset.live).toLocaleString("en")}.` : "";
    paused ? stop() : follow();
  };
  // A hidden page needs no stream, and browsers allow few.
  document.addEventListener("visibilitychange", () => {
    stop();
    if (!document.hidden && !paused && "live" in main.dataset) follow();
  });
  // A halted chain has no block to announce that validators have stopped, and a stream may hang without an error.
  setInterval(() => {
    if (events) refresh();
  }, recheck);
  bar.hidden = false;
  if (!document.hidden) follow();
}

// morph makes the children and attributes of a like those of b and keeps its elements, so that focus and place stay. Elements with an id
// are the same wherever they stand. A form or a button that is in use keeps its state.
function morph(a, b) {
  if (a.matches("[data-hold]:not(table)" + inUse)) return;
  if (a.nodeName === "DETAILS") b.toggleAttribute("open", a.open); // the reader has chosen that
  for (const { name, value } of [...b.attributes]) if (a.getAttribute(name) !== value) a.setAttribute(name, value);
  for (const { name } of [...a.attributes]) if (!b.hasAttribute(name)) a.removeAttribute(name);
  let at = a.firstChild;
  for (const want of [...b.childNodes]) {
    let has = at;
    if (want.id) has = [...a.children].find((c) => c.id === want.id);
    else while (has?.id) has = has.nextSibling;
    if (!has || has.nodeName !== want.nodeName) {
      a.insertBefore(want, at);
      continue;
    }
    if (has === at) at = at.nextSibling;
    else a.insertBefore(has, at);
    if (has.nodeType === Node.ELEMENT_NODE) morph(has, want);
    else if (has.data !== want.data) has.data = want.data;
  }
  while (at) {
    const next = at.nextSibling;
    at.remove();
    at = next;
  }
}
