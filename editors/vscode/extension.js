// Starts `quorate lsp`, and shows its HTML reports beside the text.

const vscode = require("vscode");
const { LanguageClient } = require("vscode-languageclient/node");

let client;
let panel;

async function activate(context) {
  const watcher = vscode.workspace.createFileSystemWatcher("**/*.{quorate,spec,tla,cfg}");
  const output = vscode.window.createOutputChannel("Quorate", { log: true });
  let started = Promise.resolve();
  const restart = () => (started = started.then(deactivate).then(() => start(watcher, output)));
  context.subscriptions.push(
    watcher,
    output,
    vscode.commands.registerCommand("quorate.restart", restart),
    vscode.workspace.onDidGrantWorkspaceTrust(restart),
    vscode.workspace.onDidChangeConfiguration((event) => event.affectsConfiguration("quorate.path") && restart()),
  );
  await restart();
}

async function start(watcher, output) {
  if (!vscode.workspace.isTrusted) return; // the settings of a workspace can name any program
  const command = vscode.workspace.getConfiguration("quorate").get("path") || "quorate";
  client = new LanguageClient("quorate", "Quorate", { command, args: ["lsp"] }, {
    documentSelector: [
      ...["file", "untitled"].map((scheme) => ({ language: "quorate", scheme })),
      { scheme: "file", pattern: "**/*.{tla,cfg}" }, // by name, so that their language stays that of the TLA+ extension
    ],
    initializationOptions: { showsReports: true },
    synchronize: { fileEvents: watcher },
    outputChannel: output,
  });
  client.onNotification("quorate/report", showReport);
  await client.start().catch(() => void explainFailure(command));
}

async function explainFailure(command) {
  const message = `"${command} lsp" did not start. Install Quorate with the extra "lsp", and set the path of its command.`;
  if (await vscode.window.showErrorMessage(message, "Set the path")) {
    await vscode.commands.executeCommand("workbench.action.openSettings", "quorate.path");
  }
}

function showReport({ title, html }) {
  if (panel) {
    panel.reveal(panel.viewColumn, true);
  } else {
    const place = { viewColumn: vscode.ViewColumn.Beside, preserveFocus: true };
    // The content security policy of the page allows only its own script.
    const options = { enableScripts: true, localResourceRoots: [], retainContextWhenHidden: true };
    panel = vscode.window.createWebviewPanel("quorate.report", title, place, options);
    panel.onDidDispose(() => (panel = undefined));
  }
  panel.title = title;
  panel.webview.html = html;
}

async function deactivate() {
  const last = client;
  client = undefined;
  await last?.dispose().catch(() => {}); // fails if the server is not running
}

module.exports = { activate, deactivate };
