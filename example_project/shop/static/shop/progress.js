// Polls for an order's progress and updates the page. Without JavaScript, the page reloads every two seconds.
"use strict";

const list = document.querySelector("[data-progress]");
const badge = document.querySelector("[data-badge]");
const stale = document.querySelector("[data-stale]");
const POLL_INTERVAL = 600;
let hasEnded = list?.hasAttribute("data-ended"); // Staff may still retry or resume its runs.

function showStages(stages) {
  const names = stages.map((stage) => stage.name).join();
  const shown = [...list.querySelectorAll("[data-stage]")];
  if (shown.map((item) => item.dataset.stage).join() !== names) {
    location.reload(); // the list of stages has changed
    return;
  }
  stages.forEach((stage, index) => {
    shown[index].dataset.state = stage.state;
    shown[index].querySelector(".note").textContent = stage.note || stage.state;
  });
}

async function poll() {
  let delay = hasEnded ? 5 * POLL_INTERVAL : POLL_INTERVAL;
  try {
    const response = await fetch(list.dataset.progress, { signal: AbortSignal.timeout(10_000) });
    if (!response.ok) throw new Error(response.status);
    const progress = await response.json();
    if (progress.ended && !hasEnded) {
      location.reload();
      return;
    }
    hasEnded = progress.ended;
    showStages(progress.stages);
    badge.textContent = progress.state;
    badge.dataset.tone = progress.tone;
    stale.hidden = true;
    const hint = document.querySelector(".hint");
    if (hint) hint.hidden = progress.state !== "Queued";
  } catch {
    stale.hidden = false;
    delay = 5 * POLL_INTERVAL; // the server may be restarting
  }
  setTimeout(poll, delay);
}

if (list) setTimeout(poll, POLL_INTERVAL);
document.addEventListener("durable:ended", () => location.reload()); // sent by run_progress.js
