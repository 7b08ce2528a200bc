/* Lets the server recognize a form that is submitted again after the Back button. See admin/submissions.py. */
"use strict";

{
  const hasComeBack = performance.getEntriesByType("navigation")[0]?.type === "back_forward";
  document.addEventListener("submit", ({ target: form }) => {
    if (!form.matches(".durable-dialog, :has(textarea[name=message])")) return;
    const token = form.elements.csrfmiddlewaretoken;
    if (hasComeBack) token.value = history.state?.submittedToken ?? token.value;
    history.replaceState({ ...history.state, submittedToken: token.value }, "");
  });
}
