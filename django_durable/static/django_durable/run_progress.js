// Keeps each {% run_progress %} of the page up to date. When a run ends, the element gets the event "durable:ended".
"use strict";

for (const place of document.querySelectorAll(".durable-progress[data-run]")) {
  const LONGEST_DELAY = 15; // seconds
  const notice = place.querySelector(".durable-stale");
  let delay = 1;

  const show = (run) => {
    const state = place.querySelector(".durable-state");
    const bar = place.querySelector("progress");
    state.textContent = run.label;
    state.dataset.tone = run.tone;
    place.querySelector(".durable-note").textContent = run.note;
    if (run.percent === null) bar.removeAttribute("value");
    else bar.value = run.percent;
    if (!run.ended) return;
    bar.hidden = run.percent === null;
    place.dispatchEvent(new CustomEvent("durable:ended", { bubbles: true, detail: run }));
  };

  const connect = () => {
    const source = new EventSource(place.dataset.run);
    let hasAnswered = false;
    source.onmessage = (message) => {
      const run = JSON.parse(message.data);
      hasAnswered = true;
      delay = 1;
      if (notice) notice.hidden = true;
      if (run.ended) source.close();
      show(run);
    };
    // The end of a response is an error too, so only a request that has brought no event has failed.
    source.onerror = () => {
      if (notice && !hasAnswered) notice.hidden = false;
      hasAnswered = false;
      // A browser reconnects by itself, except after a response such as 502.
      if (source.readyState !== EventSource.CLOSED) return;
      setTimeout(connect, delay * 1000);
      delay = Math.min(delay * 2, LONGEST_DELAY);
    };
  };
  connect();
}
