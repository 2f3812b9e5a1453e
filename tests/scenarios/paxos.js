// The protocol of specs/paxos_proposers.spec with ten planted bugs, and a driver for its scenarios.
// `node paxos.js FILE` prints, as JSON, whether the scenarios pass for the correct program and for each bug.
const assert = require("node:assert");
const fs = require("node:fs");

const BUGS = [
  "promise_not_stored", "promise_without_vote", "accept_keeps_promise", "accept_needs_greater_ballot",
  "first_vote_kept", "last_report_wins", "empty_report_clears", "first_report_wins", "promise_counted_twice",
  "old_prepare_answered",
];
let bug = null;

class Proposer {
  joined = [];
  latest = null;
  done = false;

  constructor(ballot) { Object.defineProperty(this, "ballot", { value: ballot }); }

  prepare() { return [{ type: "Prepare", from: this.ballot, fields: {} }]; }

  "on Promise"({ from, fields: { last } }) {
    if (!this.joined.includes(from) || bug === "promise_counted_twice") this.joined = [...this.joined, from].sort();
    let isLater = this.latest === null || (last !== null && this.latest.ballot < last.ballot);
    if (bug === "last_report_wins" && last !== null) isLater = true;
    if (bug === "empty_report_clears" && last === null) isLater = true;
    if (bug === "first_report_wins" && this.latest !== null) isLater = false;
    if (isLater) this.latest = last;
    return [];
  }

  propose({ v }) {
    Object.assign(this, { joined: [], latest: null, done: true });
    return [{ type: "Accept", from: this.ballot, fields: { value: v } }];
  }
}

class Acceptor {
  promised = null;
  voted = null;

  constructor(name) { Object.defineProperty(this, "name", { value: name }); }

  "on Prepare"({ from }) {
    if (this.promised !== null && this.promised >= from && bug !== "old_prepare_answered") return [];
    if (bug !== "promise_not_stored" || this.promised === null) this.promised = from;
    const last = bug === "promise_without_vote" ? null : this.voted;
    return [{ type: "Promise", from: this.name, to: from, fields: { last } }];
  }

  "on Accept"({ from, fields: { value } }) {
    if (this.promised !== null && this.promised > from) return [];
    if (bug === "accept_needs_greater_ballot" && this.promised === from) return [];
    if (bug !== "accept_keeps_promise") this.promised = from;
    const vote = { ballot: from, value };
    if (bug !== "first_vote_kept" || this.voted === null) this.voted = vote;
    return [{ type: "Accepted", from: this.name, fields: { vote } }];
  }
}

function replay({ instances }) {
  for (const { nodes: names, scenarios } of instances) {
    for (const { steps } of scenarios) {
      const nodes = {};
      for (const ballot of names.Ballot) nodes[ballot] = new Proposer(ballot);
      for (const name of names.Acceptor) nodes[name] = new Acceptor(name);
      for (const step of steps) {
        assert.deepStrictEqual(nodes[step.node][step.action](step.received ?? step.args), step.sent);
        assert.deepStrictEqual({ ...nodes[step.node] }, step.after);
      }
    }
  }
}

const file = JSON.parse(fs.readFileSync(process.argv[2]));
const passes = {};
for (bug of ["correct", ...BUGS]) {
  try {
    replay(file);
    passes[bug] = true;
  } catch (error) {
    if (!(error instanceof assert.AssertionError)) throw error;
    passes[bug] = false;
  }
}
console.log(JSON.stringify(passes));
