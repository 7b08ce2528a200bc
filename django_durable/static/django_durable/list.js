/* Loads the counts of a list's tabs, and keeps its scroll position when a row's button is pressed. */
"use strict";

{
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
