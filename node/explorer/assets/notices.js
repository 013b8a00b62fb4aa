// Keeps the notices at the top of a page true while it is open, and says so if its server stops answering. The desk uses it too.
"use strict";

{
  const interval = 5000; // milliseconds between two checks
  const patience = 8000; // milliseconds for an answer
  const notices = document.querySelector("#notices");
  const outdated = document.querySelector("#outdated");
  const source = new URL("notices", document.querySelector(".brand").href); // it may be below a path of a reverse proxy
  source.username = source.password = ""; // fetch refuses those of a link; the browser remembers them

  const isLive = () => "live" in document.querySelector("main").dataset;
  const wasBehind = notices.querySelector("[data-outdates]") !== null;
  let current = new Date(); // when the content is last known to have been current
  let checking = false;

  const say = (text) => {
    if (outdated.textContent !== text) outdated.textContent = text; // a screen reader would repeat it
  };

  const check = async () => {
    if (checking || document.hidden) return;
    checking = true;
    try {
      const answer = await fetch(source, { headers: { Accept: "text/html" }, signal: AbortSignal.timeout(patience) });
      if (answer.status === 429) return; // it is busy, and so alive
      const next = answer.ok && new DOMParser().parseFromString(await answer.text(), "text/html").querySelector("#notices");
      if (!next) throw new Error("no notices");

      for (const link of next.querySelectorAll("a")) link.href = new URL(link.getAttribute("href"), source);
      if (next.textContent !== notices.textContent) notices.replaceChildren(...next.childNodes);
      const hasCaughtUp = wasBehind && !isLive() && !notices.querySelector("[data-outdates]");
      say(hasCaughtUp ? "This page was made while its node was behind or away. Reload it." : "");
    } catch {
      say(`${outdated.dataset.server} does not answer. This page is from ${current.toISOString().slice(0, 19).replace("T", " ")} UTC.`);
    } finally {
      checking = false;
    }
  };

  setInterval(check, interval);
  document.addEventListener("visibilitychange", check);
  document.addEventListener("streamchange", check); // of live.js
  // Only live.js knows that the content was renewed: a page may be paused or held while its node answers.
  document.addEventListener("pagecurrent", (event) => { current = event.detail; });
}
