// The status line and the views of a result. Everything that comes from a spec is shown as text, or in a sandbox.
export const element = id => document.getElementById(id);

const TONES = { "1": "strong", "32;1": "good", "31;1": "bad", "33": "warn", "2": "soft", "36": "token-type" };
// Without the base, links to the steps of a trace would open the playground in the frame.
// The status line already names a failure, so a short run comes first, and the failing clause follows its last step.
const EMBEDDED = `<base href="about:srcdoc"><style>
  .brand, #theme, .top:not(:has(.pick)) { display: none; }
  .opening:not(:has(+ .run .what.good)) { display: none; }
  body :is(.top, main) { padding-block: .3rem; }
  body h1 { font-size: 1.05rem; }
  .run { display: flex; flex-direction: column; gap: .6rem; }
  .run .columns { margin: 0; }
  .run > .what:is(.bad, .expected, .warn) { order: 1; }
  @media (max-width: 60rem) { .run .columns { display: contents; } .panel { order: 2; } }
</style>`;
const narrow = matchMedia("(max-width: 56rem)");

export function showStatus(line, tone = "plain") {
  Object.assign(element("status"), { textContent: line, className: tone });
  element("progress").textContent = "";
}

/** A sentence below the status, and a command to copy. Without arguments, this removes them. */
export function showAdvice(sentence = "", command = "") {
  element("advice").hidden = !sentence;
  element("sentence").textContent = sentence;
  element("command").textContent = command;
}

/** Shows "spec", "report" or "trace". On a wide screen, the spec is always shown. */
export function showView(name) {
  const view = name === "spec" && !narrow.matches ? "report" : name;
  document.body.dataset.view = view;
  for (const button of element("views").children) button.setAttribute("aria-pressed", button.value === view);
}

/** Shows an answer of `answers.py`, or the introduction if it has no report. */
export function showResult({ line, tone, report = "", page = "" }) {
  showStatus(line, tone);
  showAdvice();
  element("introduction").hidden = Boolean(report);
  element("text").replaceChildren(...coloured(report));
  element("report").scrollTo(0, 0);
  element("show-trace").disabled = !page;
  element("trace").replaceChildren(page && frame(page));
  if (document.body.dataset.view === "trace") showView("report");
}

/** The number of characters in a line of the report. */
export function reportWidth() {
  const character = 0.61 * parseFloat(getComputedStyle(element("text")).fontSize);
  return Math.max(52, Math.floor(element("views").clientWidth / character) - 6);
}

function coloured(report) {
  return `0m${report}`.split("\x1b[").map(part => {
    const [, code, textContent] = part.match(/^([\d;]*)m(.*)$/s);
    return Object.assign(document.createElement("span"), { textContent, className: TONES[code] ?? "" });
  });
}

function frame(page) {
  const srcdoc = page.replace("<head>", `<head>${EMBEDDED}`);
  return Object.assign(document.createElement("iframe"), { sandbox: "allow-scripts", title: "Trace", srcdoc });
}

for (const button of element("views").children) button.onclick = () => showView(button.value);
narrow.onchange = () => showView(document.body.dataset.view);
