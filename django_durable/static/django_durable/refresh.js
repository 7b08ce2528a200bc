/* Keeps a page current, or shows a notice that it isn't. The overview and the page of a run are updated in place.
   A list is reloaded instead, because Django's script is bound to its rows. */
"use strict";

{
  const PATIENCE = 5; // seconds without an answer until the notice appears
  const TIMEOUT = 30; // seconds
  const CONTENT = "[data-durable-refresh]";
  const content = document.querySelector(CONTENT);
  let isLeaving = false;
  let isReloading = false;

  const findInterval = (page) => {
    const marked = page.querySelector(CONTENT) ?? page.querySelector("[data-durable-reload]");
    return marked && Number(marked.dataset.durableRefresh ?? marked.dataset.durableReload);
  };
  const seconds = findInterval(document);

  /* The reason is "no-answer", "in-use", or null if the page is current. */
  const showNotice = (reason) => {
    const notice = document.getElementById("durable-stale");
    notice.hidden = reason === null;
    for (const text of notice.querySelectorAll("span")) text.hidden = text.dataset.durableStale !== reason;
  };

  /* A login form, or the page that a proxy shows during a deploy, can have the status 200 too. */
  const load = async () => {
    const answer = await fetch(location.href, { signal: AbortSignal.timeout(TIMEOUT * 1000) });
    const fresh = new DOMParser().parseFromString(await answer.text(), "text/html");
    return answer.ok && !answer.redirected && findInterval(fresh) !== null ? fresh : null;
  };

  const isEdited = (field) => {
    if (field.options) return field.selectedIndex > 0 && !field.selectedOptions[0].defaultSelected;
    if (field.type === "checkbox") return field.checked !== field.defaultChecked;
    return field.value !== field.defaultValue;
  };

  /* Whether somebody would lose a selection, typed text or a tick with this node. */
  const isInUse = (node) => {
    const selection = getSelection();
    if (!selection.isCollapsed && selection.getRangeAt(0).intersectsNode(node)) return true;
    return node instanceof Element && [...node.querySelectorAll("input, select, textarea")].some(isEdited);
  };

  /* Only nodes with the same key are updated in place, so a focused control never changes its meaning. */
  const getKey = (node) => {
    if (!(node instanceof Element)) return node.nodeName;
    const names = ["id", "aria-labelledby", "name", "action"].map((name) => node.getAttribute(name));
    const fields = node.matches("form, li") ? node.querySelectorAll("[type=hidden]:not([name^=csrf])") : [];
    return JSON.stringify([node.nodeName, node.pathname, ...names, ...[...fields].map((field) => field.value)]);
  };

  const copyAttributes = (node, fresh) => {
    for (const name of new Set([...node.getAttributeNames(), ...fresh.getAttributeNames()])) {
      if (name === "open" || node.getAttribute(name) === fresh.getAttribute(name)) continue;
      if (fresh.hasAttribute(name)) node.setAttribute(name, fresh.getAttribute(name));
      else node.removeAttribute(name);
    }
  };

  /* Makes `node` equal to `fresh`, but leaves what is in use as it is, and adds that to `kept`. */
  const update = (node, fresh, kept) => {
    if (node.isEqualNode(fresh)) return;
    if (!(node instanceof Element)) {
      if (isInUse(node)) kept.push(node);
      else node.data = fresh.data;
    } else if (node.matches(".durable-log-lines") && node.scrollTop < -1) {
      kept.push(node); // It is scrolled up.
    } else if (!node.matches("[data-durable-copy], #durable-stale")) {
      copyAttributes(node, fresh);
      updateChildren(node, fresh, kept);
    }
  };

  const updateChildren = (parent, fresh, kept) => {
    const rest = [...parent.childNodes];
    const remove = (node) => (isInUse(node) ? kept.push(node) : node.remove());
    for (const wanted of [...fresh.childNodes]) {
      // No element may be removed just to reuse the text behind it.
      const candidates = wanted instanceof Element ? rest : rest.slice(0, 1);
      const key = getKey(wanted);
      const index = candidates.findIndex((node) => getKey(node) === key);
      if (index === -1) {
        parent.insertBefore(wanted, rest[0] ?? null);
      } else {
        rest.splice(0, index).forEach(remove);
        update(rest.shift(), wanted, kept);
      }
    }
    rest.forEach(remove);
  };

  const updatesInPlace = content !== null && seconds > 0;
  const mustWait = () => {
    if (isLeaving || updatesInPlace) return isLeaving;
    const opened = "#content .durable-finder details[open]:not([data-durable-applied])";
    return isInUse(document.body) || document.querySelector(`:focus-visible, ${opened}`) !== null;
  };

  const refresh = async () => {
    if (mustWait()) return showNotice("in-use");
    const slow = setTimeout(showNotice, PATIENCE * 1000, "no-answer");
    // Even a list is loaded first, because an error page would replace this script.
    const fresh = await load().catch(() => null);
    clearTimeout(slow);
    if (fresh === null) return showNotice("no-answer");
    if (mustWait()) return showNotice("in-use");
    if (!updatesInPlace) {
      isReloading = true;
      return location.reload();
    }
    const kept = [];
    update(content, fresh.querySelector(CONTENT), kept);
    showNotice(kept.length > 0 ? "in-use" : null);
  };

  let timer;
  let isRefreshing = false;
  const refreshNow = async () => {
    if (isRefreshing || document.hidden) return;
    clearTimeout(timer);
    isRefreshing = true;
    await refresh();
    isRefreshing = false;
    if (seconds > 0) timer = setTimeout(refreshNow, seconds * 1000);
  };

  if (seconds > 0) {
    timer = setTimeout(refreshNow, seconds * 1000);
    document.addEventListener("visibilitychange", refreshNow);
    // A reload would abort a form or a link that is waiting for its answer.
    for (const type of ["submit", "beforeunload"]) addEventListener(type, () => (isLeaving = true));
    // Whatever is ticked or typed while a reload is waiting for its answer would be lost.
    for (const type of ["pointerdown", "keydown"]) {
      addEventListener(type, () => {
        if (!isReloading) return;
        stop();
        isReloading = isLeaving = false;
      });
    }
  }
  addEventListener("pageshow", ({ persisted }) => {
    isReloading = isLeaving = false;
    if (persisted && seconds !== null) refreshNow(); // Back has restored the page as it was.
  });
}
