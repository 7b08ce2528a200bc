/* Reads a page anew as often as it asks for, and puts in those marked parts that have changed. A list is
   reloaded instead. While the server doesn't answer with the page, a notice says that it is out of date. */
"use strict";

{
  const TIMEOUT = 30; // seconds
  const notice = document.getElementById("durable-stale");

  const findInterval = (page) => {
    const marked = page.querySelector("[data-durable-refresh]") ?? page.querySelector("[data-durable-reload]");
    return marked && Number(marked.dataset.durableRefresh ?? marked.dataset.durableReload);
  };
  const seconds = findInterval(document);

  /* A login form, or the page that a proxy shows during a deploy, can have the status 200 too. */
  const load = async () => {
    const answer = await fetch(location.href, { signal: AbortSignal.timeout(TIMEOUT * 1000) });
    const fresh = new DOMParser().parseFromString(await answer.text(), "text/html");
    return answer.ok && !answer.redirected && findInterval(fresh) !== null ? fresh : null;
  };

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

  /* Returns the seconds until the next refresh, or 0 if the page won't change again. */
  const updateParts = (fresh) => {
    let isLogCurrent = true;
    for (const part of document.querySelectorAll("[data-durable-part]")) {
      const now = fresh.getElementById(part.id);
      if (!now || now.innerHTML === part.innerHTML) continue;
      if (part.querySelector(LOG)) isLogCurrent = updateLog(part, now);
      else if (!isInUse(part)) part.innerHTML = now.innerHTML;
    }
    return isLogCurrent ? findInterval(fresh) : seconds;
  };

  /* Django's script is bound to the rows of a list, so the whole page is reloaded, but never while it is in
     use. It is loaded once beforehand, because an error page would replace this script. */
  const isList = document.querySelector("[data-durable-refresh]") === null;
  const isListInUse = () =>
    document.activeElement.matches("input, select") ||
    document.querySelector("#content :is(input:checked, .durable-finder details[open]:not([data-durable-applied]))");

  const refresh = async () => {
    if (document.hidden || (isList && isListInUse())) return seconds;
    const fresh = await load().catch(() => null);
    if (notice) notice.hidden = fresh !== null;
    if (fresh === null) return seconds;
    if (!isList) return updateParts(fresh);
    if (!isListInUse()) location.reload();
    return seconds;
  };

  const later = (wait) => {
    if (wait > 0) setTimeout(() => refresh().then(later), wait * 1000);
  };
  later(seconds);
}
