/* Reads a page anew as often as it asks for, and puts in those marked parts that have changed. */
"use strict";

{
  const page = document.querySelector("[data-durable-refresh]");
  const seconds = page ? Number(page.dataset.durableRefresh) : 0;

  /* What somebody is reading with the keyboard, or has opened or ticked, stays as it is. */
  const isInUse = (part) =>
    part.contains(document.activeElement) || part.querySelector("details[open], input:checked") !== null;

  /* A log keeps its focus, and stays as it is only while it is scrolled up or has selected text. */
  const LOG = ".durable-log-lines";
  const updateLog = (part, now) => {
    const log = part.querySelector(LOG);
    const selection = getSelection();
    if (log.scrollTop < -1 || (!selection.isCollapsed && log.contains(selection.anchorNode))) return false;
    const hadFocus = log === document.activeElement;
    part.innerHTML = now.innerHTML;
    if (hadFocus) part.querySelector(LOG)?.focus({ preventScroll: true });
    return true;
  };

  const refresh = async () => {
    if (document.hidden) return seconds;
    const answer = await fetch(location.href, { credentials: "same-origin" });
    if (!answer.ok || answer.redirected) return 0; // signed out, or gone: the page says so when it is opened
    const fresh = new DOMParser().parseFromString(await answer.text(), "text/html");
    let isLogCurrent = true;
    for (const part of document.querySelectorAll("[data-durable-part]")) {
      const now = fresh.getElementById(part.id);
      if (!now || now.innerHTML === part.innerHTML) continue;
      if (part.querySelector(LOG)) isLogCurrent = updateLog(part, now);
      else if (!isInUse(part)) part.innerHTML = now.innerHTML;
    }
    if (!isLogCurrent) return seconds;
    const next = fresh.querySelector("[data-durable-refresh]");
    return next ? Number(next.dataset.durableRefresh) : 0;
  };

  const later = (wait) => {
    if (wait > 0) {
      setTimeout(() => refresh().then(later, () => later(Math.max(wait, 15))), wait * 1000);
    }
  };
  later(seconds);
}
