// The playground: connects the editor, the link, the checker and the results.
import { Checker } from "./checker.js";
import { download, keepForOffline } from "./downloads.js";
import { createEditor } from "./editor.js";
import { gallery, menu } from "./generated.json";
import { example, fromFragment, loadDraft, saveDraft, toFragment } from "./link.js";
import { element, reportWidth, showAdvice, showResult, showStatus, showView } from "./results.js";

const LABEL_LENGTH = 90; // characters of an entry in the menu of examples
const PAUSE = 400; // milliseconds after the last key, before the link and the errors are updated
const ELSEWHERE = "Download the spec and run:";
const SUGGESTIONS = `The command line also suggests lemmas, which needs compiled code. ${ELSEWHERE}`;
const TOO_LARGE = `This is too large for the playground (Q0738). ${ELSEWHERE}`;

const editor = createEditor(element("editor"), () => changed({ text: editor.text() }));
let checker = new Checker();
let spec; // what the user sees now: `{name, text, files, instance}`
let job; // the latest check or proof: its spec, with `task` and `running`
let linting = false;
let pause;

// --- the spec and its link ---

function open(opened) {
  if (job?.running) stop();
  job = null;
  editor.open(opened.text);
  spec = { ...opened, text: editor.text() };
  showInstances(spec.instance ? [spec.instance] : []);
  showResult({ line: "Not checked yet." });
  if (gallery[spec.name] === spec.text) showAdvice(menu.find(entry => entry.name === spec.name).summary);
  showView("spec");
  showControls();
  lint();
}

async function openLink() {
  clearTimeout(pause);
  try {
    const draft = loadDraft();
    open(draft ?? (await fromFragment(location.hash)) ?? example(menu[0].name));
    if (draft) await saveLink();
  } catch (error) {
    open({ name: "new.spec", text: "", files: {}, instance: "" });
    showStatus(`error[Q0736]: the link cannot be read: ${error.message}`, "bad");
  }
}

async function openExample(name) {
  await saveLink(); // so that Back returns to the user's text
  history.pushState(null, "", await toFragment(example(name)));
  await openLink();
}

async function saveLink() {
  const [saved, before] = [spec, location.hash];
  const fragment = await toFragment(saved);
  if (saved.text !== spec.text || before !== location.hash) return;
  saveDraft(null);
  history.replaceState(null, "", fragment);
}

function changed(fields) {
  spec = { ...spec, ...fields };
  saveDraft(spec);
  showControls();
  clearTimeout(pause);
  pause = setTimeout(() => saveLink().then(lint), PAUSE);
}

async function copyLink() {
  await saveLink();
  try {
    await navigator.clipboard.writeText(location.href);
    element("share").textContent = "Copied";
    setTimeout(() => (element("share").textContent = "Copy link"), 2000);
  } catch {
    showAdvice("The browser does not allow copying. Copy the address of this page: it contains the spec.");
  }
}

const fileName = ({ name }) => name.split("/").pop();

/** Saves the spec, and each file that it extends or uses. All go to one directory, so their paths lose theirs. */
async function saveFiles() {
  const saved = spec;
  const files = { ...gallery, ...saved.files, [saved.name]: saved.text };
  const { bases } = job?.running ? saved : await ask("lint", saved, () => {}).catch(() => saved);
  for (const name of [saved.name, ...(bases ?? saved.bases ?? [])]) {
    const text = files[name].replace(/^(?:spec|component) [^#\n]*/gm, line => line.replace(/[\w.-]+\//g, ""));
    const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
    Object.assign(document.createElement("a"), { href, download: fileName({ name }) }).click();
  }
}

// --- requests ---

/** The answer of the checker. Its errors and instances are shown, unless the text has changed meanwhile. */
async function ask(task, { name, text, files, instance }, progress) {
  if (checker.ended) checker = new Checker();
  const request = { task, name, text, instance, files: { ...gallery, ...files }, width: reportWidth() };
  const answer = await checker.ask(request, progress);
  if (text === spec.text) {
    editor.mark(answer.marks);
    spec.bases = answer.bases ?? spec.bases;
    if (answer.instances) showInstances(answer.instances);
  }
  return answer;
}

async function lint() {
  if (linting || job?.running) return;
  const asked = spec;
  const progress = event => (!job || job.running) && showProgress(event);
  linting = true;
  try {
    const { hasProof } = await ask("lint", asked, progress);
    // A spec with a proof needs the solver, and the network may be gone when the user asks for it.
    if (hasProof && !navigator.connection?.saveData) download("solver", progress).catch(console.debug).then(showIdle);
    else showIdle();
  } catch (failure) {
    if (!job && failure.kind !== "stopped") showFailure(failure, { ...asked, task: "check" });
  }
  linting = false;
  if (asked !== spec) lint();
}

async function run(task) {
  if (job?.running) return;
  const mine = (job = { ...spec, task, running: true });
  showResult({ line: task === "check" ? "Checking…" : "Proving…" });
  showControls();
  try {
    const answer = await ask(task, mine, event => showJobProgress(event, mine));
    showResult(answer);
    if (task === "prove" && answer.counterexample && answer.tone === "warn") showAdvice(SUGGESTIONS, command(mine));
    if (answer.tooLarge) showAdvice(TOO_LARGE, command(mine));
    showView(answer.counterexample ? "trace" : "report");
  } catch (failure) {
    if (job === mine) showFailure(failure, mine);
  }
  mine.running = false;
  showControls();
  if (mine.text !== spec.text) lint();
}

function stop() {
  checker.end({ kind: "stopped" });
}

function command({ task, name, instance }) {
  return `quorate ${task} ${fileName({ name })}${task === "check" && instance ? ` --instance ${instance}` : ""}`;
}

// --- display ---

function showProgress({ line = "" }) {
  element("progress").textContent = line;
}

function showIdle() {
  if (!job?.running) showProgress({});
}

function showJobProgress(event, about) {
  about.instance = event.instance ?? about.instance;
  if (event.tooLarge) showAdvice(TOO_LARGE, command(about));
  showProgress(event);
}

function showFailure({ kind, message }, about) {
  const [line, tone, advice] = {
    stopped: ["unknown: stopped before the result", "warn", `The command line is much faster. ${ELSEWHERE}`],
    memory: [`unknown: out of memory: ${message}`, "warn", TOO_LARGE],
    load: [`error[Q0737]: the playground cannot load its files (${message})`, "bad", "Try again, or run:"],
    internal: [`error[Q0720]: internal error (${message})`, "bad", `Please report it, with the link. ${ELSEWHERE}`],
  }[kind];
  showStatus(line, tone);
  showAdvice(advice, command(about));
}

function showInstances(names) {
  if (!names.includes(spec.instance)) spec.instance = names[0] ?? "";
  element("instance").replaceChildren(...names.map(name => new Option(name, name, false, name === spec.instance)));
  element("instance").disabled = !names.length;
}

function showControls() {
  const running = Boolean(job?.running);
  // With `disabled`, a button would lose the focus.
  for (const id of ["check", "prove", "stop"]) element(id).setAttribute("aria-disabled", running !== (id === "stop"));
  const otherInstance = job?.task === "check" && job.instance && spec.instance && job.instance !== spec.instance;
  element("outdated").hidden = !job || (job.text === spec.text && !otherInstance);
  element("example").value = gallery[spec.name] === spec.text ? spec.name : "";
  document.title = `${fileName(spec)} · Quorate playground`;
}

function showExamples() {
  for (const label of new Set(menu.map(entry => entry.group))) {
    const group = Object.assign(document.createElement("optgroup"), { label });
    for (const { name, summary } of menu.filter(entry => entry.group === label)) {
      const text = `${name.replace(/\.spec$/, "")} – ${summary}`;
      group.append(new Option(text.length > LABEL_LENGTH ? text.slice(0, LABEL_LENGTH).replace(/\W*\w*$/, "…") : text, name));
    }
    element("example").append(group);
  }
}

function shortcut(event) {
  if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  event.stopPropagation();
  run(event.shiftKey ? "prove" : "check");
}

showExamples();
element("example").onchange = event => openExample(event.target.value);
element("instance").onchange = event => changed({ instance: event.target.value });
element("check").onclick = () => run("check");
element("prove").onclick = () => run("prove");
element("stop").onclick = () => job?.running && stop();
element("share").onclick = copyLink;
element("save").onclick = saveFiles;
addEventListener("keydown", shortcut, { capture: true });
addEventListener("hashchange", openLink);
openLink();
download("checker").then(keepForOffline).catch(console.debug);
