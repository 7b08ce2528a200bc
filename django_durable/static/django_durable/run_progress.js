// Keeps each {% run_progress %} of the page up to date. When a run ends, the element gets the event "durable:ended".
"use strict";

for (const place of document.querySelectorAll(".durable-progress[data-run]")) {
  const LONGEST_DELAY = 15; // seconds
  const LONGEST_SILENCE = 20; // The server sends an event at least every 15 seconds.
  const RESTART_DELAY = 5; // A run that has failed or was cancelled may be retried or resumed.
  const notice = place.querySelector(".durable-stale");
  let delay = 1;
  let source, timer;

  const write = (element, text) => {
    if (element.textContent !== text) element.textContent = text; // A screen reader would repeat it.
  };

  const show = (run) => {
    const state = place.querySelector(".durable-state");
    const bar = place.querySelector("progress");
    const hasJustEnded = run.ended && run.tone !== state.dataset.tone;
    write(state, run.label);
    write(place.querySelector(".durable-note"), run.note);
    state.dataset.tone = run.tone;
    if (run.percent === null) bar.removeAttribute("value");
    else bar.value = run.percent;
    bar.hidden = run.ended && run.percent === null;
    if (hasJustEnded) place.dispatchEvent(new CustomEvent("durable:ended", { bubbles: true, detail: run }));
  };

  const schedule = (action, seconds) => {
    clearTimeout(timer);
    timer = setTimeout(action, seconds * 1000);
  };

  const giveUp = () => {
    if (notice) notice.hidden = false;
    source.close();
    schedule(connect, delay);
    delay = Math.min(delay * 2, LONGEST_DELAY);
  };

  const connect = () => {
    let hasAnswered = false;
    source = new EventSource(place.dataset.run);
    schedule(giveUp, LONGEST_SILENCE);
    source.onmessage = (message) => {
      const run = JSON.parse(message.data);
      hasAnswered = true;
      delay = 1;
      if (notice) notice.hidden = true;
      if (run.ended) source.close();
      if (run.tone === "done") clearTimeout(timer);
      else if (run.ended) schedule(connect, RESTART_DELAY);
      else schedule(giveUp, LONGEST_SILENCE);
      show(run);
    };
    // The end of a response is an error too, after which the browser reconnects by itself.
    source.onerror = () => {
      if (!hasAnswered || source.readyState === EventSource.CLOSED) giveUp();
      hasAnswered = false;
    };
  };
  connect();
}
