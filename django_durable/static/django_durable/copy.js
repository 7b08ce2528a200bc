/* Makes each button with data-durable-copy copy the text of the element that it names. */
"use strict";

for (const button of document.querySelectorAll("[data-durable-copy]")) {
  const source = document.getElementById(button.dataset.durableCopy);
  const label = button.textContent;
  button.hidden = false;
  button.addEventListener("click", async () => {
    getSelection().selectAllChildren(source);
    // Pages that are served over plain HTTP have no clipboard API.
    if (navigator.clipboard) await navigator.clipboard.writeText(source.textContent);
    else if (!document.execCommand("copy")) return;
    getSelection().removeAllRanges();
    button.textContent = button.dataset.copied;
    setTimeout(() => (button.textContent = label), 2000);
  });
}
