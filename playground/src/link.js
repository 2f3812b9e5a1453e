// A spec `{name, text, files, instance}` in the part of a link after `#`, which browsers do not send to the host.
// `quorate/playground/links.py` writes the same format.
import { gallery } from "./generated.json";

const DRAFT = "quorate-draft";
const MOST_BYTES = 4 * 2 ** 20;
const FILE_NAME = /^(\w[\w-]*\/)*\w[\w-]*\.(spec|quorate)$/; // it becomes part of a command that people paste

export function example(name) {
  if (!Object.hasOwn(gallery, name)) throw new Error("the gallery has no such example");
  return { name, text: gallery[name], files: {}, instance: "" };
}

export async function toFragment({ name, text, files, instance }) {
  const suffix = instance ? `&instance=${instance}` : "";
  const isExample = gallery[name] === text && !Object.keys(files).length;
  if (isExample) return `#example=${name.replace(/\.spec$/, "")}${suffix}`;
  const packed = new Response(JSON.stringify({ name, text, files })).body.pipeThrough(new CompressionStream("deflate"));
  const bytes = new Uint8Array(await new Response(packed).arrayBuffer());
  const base64 = btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(""));
  return `#spec=${base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")}${suffix}`;
}

/** The spec of a link, or null if it has none. Throws an error if the link is damaged. */
export async function fromFragment(fragment) {
  const fields = new URLSearchParams(fragment.slice(1));
  const instance = fields.get("instance")?.match(/^\w+$/)?.[0] ?? "";
  if (fields.has("example")) return { ...example(`${fields.get("example")}.spec`), instance };
  if (!fields.has("spec")) return null;
  const { name, text, files } = (await unpack(fields.get("spec")).catch(() => null)) ?? {};
  const texts = [name, text, ...Object.values(files ?? {})];
  if (texts.some(each => typeof each !== "string") || !FILE_NAME.test(name)) {
    throw new Error("it is incomplete, damaged or too large");
  }
  return { name, text, files: { ...files }, instance };
}

/** Keeps an edited spec, or null, until the link has it. A page that reloads cannot wait for the compression. */
export function saveDraft(spec) {
  try {
    sessionStorage.setItem(DRAFT, JSON.stringify({ link: location.href, spec }));
  } catch (error) {
    console.debug(error); // the storage is forbidden or full
  }
}

/** The spec that has been edited since the current link was made, or null. */
export function loadDraft() {
  try {
    const draft = JSON.parse(sessionStorage.getItem(DRAFT));
    return draft?.link === location.href ? draft.spec : null;
  } catch {
    return null;
  }
}

async function unpack(encoded) {
  const bytes = Uint8Array.from(atob(encoded.replaceAll("-", "+").replaceAll("_", "/")), c => c.charCodeAt(0));
  let position = 0;
  let size = 0;
  // The pieces are small because each one is unpacked at once, and can become a thousand times as large.
  const pieces = new ReadableStream({
    pull: stream => (position < bytes.length ? stream.enqueue(bytes.slice(position, (position += 4096))) : stream.close()),
  });
  const limit = new TransformStream({
    transform: (chunk, stream) => ((size += chunk.length) > MOST_BYTES ? stream.error() : stream.enqueue(chunk)),
  });
  return new Response(pieces.pipeThrough(new DecompressionStream("deflate")).pipeThrough(limit)).json();
}
