/* Reloads a list at the chosen interval, loads the counts of its tabs, and keeps its scroll position when a
   row's button is pressed. */
"use strict";

{
  const seconds = Number(document.querySelector("[data-durable-interval]")?.dataset.durableInterval);

  /* Django's script is bound to the rows, so the whole page is reloaded, but never while it is in use. */
  const isInUse = () =>
    document.activeElement.matches("input, select") ||
    document.querySelector("#content :is(input:checked, .durable-finder details[open]:not([data-durable-applied]))");
  if (seconds > 0) {
    setInterval(() => document.hidden || isInUse() || location.reload(), seconds * 1000);
  }

  const loadCounts = async (link) => {
    const answer = await fetch(link.href);
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    const tabs = page.getElementById(link.parentElement.id);
    if (tabs) link.parentElement.replaceWith(tabs);
  };
  document.querySelectorAll("#durable-show-counts").forEach(loadCounts);

  const key = "durable-scroll";
  const saved = JSON.parse(sessionStorage.getItem(key));
  sessionStorage.removeItem(key);
  if (saved?.path === location.pathname) scrollTo(0, saved.top);
  document.addEventListener("submit", (event) => {
    if (event.submitter?.closest("#result_list")) {
      sessionStorage.setItem(key, JSON.stringify({ path: location.pathname, top: scrollY }));
    }
  });
}
