/* Reads a page anew as often as it asks for, and puts in those marked parts that have changed. */
"use strict";

{
  const page = document.querySelector("[data-durable-refresh]");
  const seconds = page ? Number(page.dataset.durableRefresh) : 0;

  /* What somebody is reading with the keyboard, or has opened, ticked or scrolled, stays as it is. */
  const isInUse = (part) =>
    part.contains(document.activeElement) ||
    part.querySelector("details[open], input:checked") !== null ||
    part.querySelector(".durable-log-lines")?.scrollTop < -1;

  const refresh = async () => {
    if (document.hidden) return seconds;
    const answer = await fetch(location.href, { credentials: "same-origin" });
    if (!answer.ok || answer.redirected) return 0; // signed out, or gone: the page says so when it is opened
    const fresh = new DOMParser().parseFromString(await answer.text(), "text/html");
    for (const part of document.querySelectorAll("[data-durable-part]")) {
      const now = fresh.getElementById(part.id);
      if (now && !isInUse(part) && now.innerHTML !== part.innerHTML) part.innerHTML = now.innerHTML;
    }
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
