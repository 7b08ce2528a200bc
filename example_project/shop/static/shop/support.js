// Shows the support agent's progress, from the stream of its workflow.
"use strict";

const list = document.querySelector("[data-events]");
const stale = document.querySelector("[data-stale]");
const RETRY_DELAY = 3000;
const TOOLS = {
  look_up: ["Looking up your order", "…"],
  refund: ["Refunding your order", "waiting for the shop's approval"],
};
const requests = new Map(); // the number of lines at the start of each model request

function add(title, note, state) {
  const line = list.appendChild(document.createElement("li"));
  for (const [name, text] of [["title", title], ["note", note]]) {
    const part = line.appendChild(document.createElement("span"));
    part.className = name;
    part.textContent = text;
  }
  line.dataset.state = state;
  return line;
}

let answer = null;

function show({ data }) {
  const value = JSON.parse(data);
  if ("question" in value) {
    add(value.question, "you", "done");
  } else if ("request" in value) {
    const before = requests.get(value.request) ?? list.children.length;
    while (list.children.length > before) list.lastChild.remove(); // the request is being repeated
    requests.set(value.request, before);
    answer = null;
  } else if ("text" in value) {
    answer ??= add("", "support", "done");
    answer.querySelector(".title").textContent += value.text;
  } else if ("tool" in value) {
    add(...(TOOLS[value.tool] ?? ["Working on it", "…"]), "running").dataset.call = value.id;
  } else if ("result" in value) {
    const line = list.querySelector(`[data-call="${CSS.escape(value.id)}"]`);
    line.dataset.state = value.outcome ? "failed" : "done";
    line.querySelector(".note").textContent = value.outcome ?? "done";
  }
}

function finish(apology) {
  for (const line of list.querySelectorAll('[data-state="running"]')) {
    line.dataset.state = "failed";
    line.querySelector(".note").textContent = "stopped";
  }
  if (apology) add(apology, "support", "failed");
}

function clear() {
  list.replaceChildren();
  requests.clear();
}

// After a lost connection, an EventSource continues where it was. After an error page it gives up, so a new one
// starts from the beginning.
function listen() {
  const events = new EventSource(list.dataset.events);
  let hasFailed = false;
  let hasJustEnded = false;
  events.addEventListener("open", clear, { once: true });
  events.onopen = () => {
    stale.hidden = true;
  };
  events.onmessage = show;
  events.onerror = () => {
    stale.hidden = hasJustEnded;
    hasJustEnded = false;
    if (events.readyState === EventSource.CLOSED) setTimeout(listen, RETRY_DELAY);
  };
  events.addEventListener("end", ({ data }) => {
    const apology = JSON.parse(data);
    if (!hasFailed) finish(apology);
    // Staff may resume or retry a run that has failed, so let the EventSource ask again.
    if (apology) hasFailed = hasJustEnded = true;
    else events.close();
  });
  events.addEventListener("start", () => {
    if (!hasFailed) return;
    events.close();
    listen();
  });
}

listen();
