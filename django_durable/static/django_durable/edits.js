/* Keeps what has been typed into a row's form when a button above it, such as Pause, reloads the page. */
"use strict";

{
  const key = "durable-edits";
  const form = document.querySelector("#content-main > form");
  const read = (field) => (field.type === "checkbox" ? field.checked : field.value);
  const write = (field, value) => (field[field.type === "checkbox" ? "checked" : "value"] = value);

  const saved = JSON.parse(sessionStorage.getItem(key));
  sessionStorage.removeItem(key);
  if (saved?.path === location.pathname) {
    for (const [id, value] of saved.values) {
      const field = document.getElementById(id);
      if (field) write(field, value);
    }
  }

  // The form tells an edit from someone else's change by the hidden initial values, so those are kept too.
  document.addEventListener("submit", (event) => {
    if (event.target === form) return;
    const fields = [...form.elements].filter((field) => field.id && field.name);
    const values = fields.map((field) => [field.id, read(field)]);
    sessionStorage.setItem(key, JSON.stringify({ path: location.pathname, values }));
  });
}
