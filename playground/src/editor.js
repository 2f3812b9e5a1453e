// The editor. Tab moves the focus as everywhere else, so people who use only a keyboard can leave it.
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { indentUnit } from "@codemirror/language";
import { lintKeymap, setDiagnostics } from "@codemirror/lint";
import { searchKeymap } from "@codemirror/search";
import { EditorState } from "@codemirror/state";
import { EditorView, highlightActiveLine, highlightSpecialChars, keymap, lineNumbers } from "@codemirror/view";
import { highlighting } from "./highlighting.js";

/** An editor in the element `parent`. It calls `edited` after each change by the user. */
export function createEditor(parent, edited) {
  const extensions = [
    lineNumbers(),
    history(),
    highlighting,
    highlightActiveLine(),
    highlightSpecialChars(),
    EditorView.lineWrapping,
    indentUnit.of("    "),
    keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap, ...lintKeymap]),
    EditorState.languageData.of(() => [{ commentTokens: { line: "#" } }]),
    EditorView.contentAttributes.of({ "aria-label": "Text of the spec" }),
    EditorView.updateListener.of(change => change.docChanged && edited()),
  ];
  const view = new EditorView({ parent });

  // Python counts columns in code points, and JavaScript in units of UTF-16.
  function offset([number, column]) {
    const line = view.state.doc.line(Math.min(number, view.state.doc.lines));
    return line.from + [...line.text].slice(0, column - 1).join("").length;
  }

  return {
    text: () => view.state.doc.toString(),
    open(doc) {
      view.setState(EditorState.create({ doc, extensions }));
      view.scrollDOM.scrollTo(0, 0);
    },
    mark(marks) {
      view.dispatch(setDiagnostics(view.state, marks.map(m => ({ ...m, from: offset(m.from), to: offset(m.to) }))));
    },
  };
}
