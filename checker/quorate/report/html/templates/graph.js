// Returns the function that finds the states for a question. It throws an Error unless the question has one meaning,
// because a count of 0 reads as "unreachable". Values have the form of `_value_tree` in graph.py.
const makeSearch = data => {
  const TOKEN = /"(?:[^"\\]|\\.)*"|-?[\p{L}\d_]+(?:::[\p{L}\d_]+)*|\|->|->|:>|@@|<<|>>|[=!/]=|&&|\/\\|\\[a-z]+|\S/gu;
  const SPELLINGS = new Map(Object.entries({
    "==": "=", "#": "!=", "/=": "!=", "≠": "!=", "/\\": "and", "∧": "and", "&&": "and", "\\in": "in", "∈": "in",
    TRUE: "true", FALSE: "false",
  }));
  const NO_DEFAULTS = "the graph does not have the entries with the default value";
  const fail = message => { throw new Error(message); };
  const isScalar = value => typeof value === "string";
  const kindOf = value =>
    !isScalar(value) ? value.kind : /^-?\d+$/.test(value) ? "number" : /^(true|false)$/.test(value) ? "truth" : "name";

  const tables = data.values.map(byText => new Map(Object.entries(byText)));
  const columns = tables.map((table, i) => data.nodes.map(([texts]) => table.get(texts[i])));
  const words = new Set();
  const addWords = value => {
    words.add(isScalar(value) ? value : value?.name);
    value?.entries?.flat().forEach(addWords);
  };
  tables.forEach(table => table.forEach(addWords));

  // The ways to name each variable: `Node.term`, `term` and `n0.term`. A role with one node stands for that node.
  const tokenize = text => text.match(TOKEN).map(token => SPELLINGS.get(token) ?? token);
  const spellings = data.names.flatMap((name, column) => {
    const field = data.fields[column], nodes = field ? columns[column][0].entries?.map(([node]) => node) ?? [] : [];
    const only = nodes.length === 1 ? nodes[0] : null;
    return [[name, only, true], ...field ? [[field, only, false]] : [], ...nodes.map(node => [`${node}.${field}`, node, true])]
      .map(([text, node, isFull]) => ({ tokens: tokenize(text), column, node, isFull, isSingle: name.startsWith(`${only}.`) }));
  });

  // Whether a value is the wanted one, or null if it has another form. If `isPartial`, named fields may be missing.
  const compare = (value, wanted, isPartial = false) => {
    if (value === "none") return wanted === "none";
    const kind = kindOf(value), isNamed = each => ["name", "record"].includes(kindOf(each));
    if (isScalar(value) || isScalar(wanted)) {
      const fits = kind === kindOf(wanted) || (isNamed(value) && isNamed(wanted)) || (isScalar(value) && wanted === "none");
      return fits ? value === wanted : null;
    }
    if (kind === "default") return null;
    const own = value.entries, given = wanted.entries;
    if (kind === "map" && (wanted.kind === "map" || (wanted.kind === "sequence" && !given.length))) {
      const rest = given.find(([key]) => key === "_")?.[1], listed = given.filter(([key]) => key !== "_");
      const mayBeDefault = ([, entry]) => ["0", "false", "none"].includes(entry) || entry.entries?.length === 0;
      const isLeftOut = ([key]) => !own.some(([other]) => compare(other, key));
      if (value.rest && (rest || listed.filter(isLeftOut).some(mayBeDefault))) fail(NO_DEFAULTS);
      const pairs = own.map(([key, entry]) => [entry, listed.find(([other]) => compare(key, other))?.[1] ?? rest]);
      const hasKeys = pairs.every(([, other]) => other) && !listed.some(isLeftOut);
      return hasKeys ? pairs.every(([entry, other]) => compare(entry, other)) : value.rest ? false : null;
    }
    if (kind !== wanted.kind) return null;
    if (kind === "set") {
      const matches = own.map(([, item]) => given.map(([, other]) => compare(item, other)));
      return matches.every(row => row.includes(true)) && given.every((_, i) => matches.some(row => row[i]));
    }
    if (kind === "sequence") return own.length === given.length && own.every(([, item], i) => compare(item, given[i][1]));
    if (value.name !== wanted.name) return false;
    const fields = given.map(([name], i) => name ? own.find(([other]) => other === name) : own[i]);
    const isComplete = new Set(fields).size === own.length || (isPartial && given.every(([name]) => name));
    if (fields.includes(undefined) || !isComplete) fail(`\`${value.name}\` has the fields ${own.map(([name]) => name).join(", ")}`);
    return fields.every(([, field], i) => compare(field, given[i][1]));
  };

  const entriesOf = value => value.kind === "map" || value.kind === "sequence"
    ? [...value.entries.map(([, entry]) => entry), ...value.rest?.kind ? [value.rest] : []] : [];
  const select = (value, key) => {
    if (value.kind === "default") fail(NO_DEFAULTS);
    if (isScalar(value) || value.kind === "set") return [];
    const entry = value.entries.find(([other]) => compare(other, key))?.[1] ?? value.rest;
    return entry ? [entry] : [];
  };

  return question => {
    const tokens = tokenize(question);
    let position = 0, someCount = 0;
    const accept = token => tokens[position] === token && ++position > 0;
    const failAt = wanted => fail(`expected ${wanted} ${position < tokens.length ? `at \`${tokens[position]}\`` : "at the end"}`);
    const expect = token => accept(token) || failAt(`\`${token}\``);
    const readWord = () => /^(".|-?[\p{L}\d_])/u.test(tokens[position] ?? "") ? tokens[position++] : failAt("a name or a value");
    const readList = (closing, readItem, separator = ",") => {
      const items = [];
      while (!accept(closing)) {
        if (items.length && !accept(separator)) failAt(`\`${closing}\``);
        items.push(readItem());
      }
      return items;
    };

    // A name that no state has may be misspelt, or a constant. Quotes are optional where that is unambiguous.
    const resolveWord = word => {
      if (kindOf(word) === "number") return String(BigInt(word));
      const known = [word, `"${word}"`, word.replace(/^"([^\d].*)"$/, "$1")].find(each => words.has(each));
      return known ?? (/^(".*|true|false|none)$/.test(word) ? word : fail(`no state has a variable or a value \`${word}\``));
    };
    const readItem = () => [null, readValue()];
    const readField = () => tokens[position + 1] === ":" ? [readWord(), expect(":") && readValue()] : readItem();
    const readEntry = () => {
      if (tokens[position + 1] === "|->") return [`"${readWord()}"`, expect("|->") && readValue()];
      const first = accept("_") ? "_" : readValue();
      return accept("->") ? [first, readValue()] : [null, first];
    };
    const readValue = () => {
      if (accept("{")) return { kind: "set", entries: readList("}", readItem) };
      if (accept("<<")) return { kind: "sequence", entries: readList(">>", readItem) };
      if (accept("(")) return { kind: "map", entries: readList(")", () => [readValue(), expect(":>") && readValue()], "@@") };
      if (accept("[")) {
        const entries = readList("]", readEntry), keys = entries.filter(([key]) => key).length;
        if (keys && keys < entries.length) fail("each entry of a map needs a key");
        return { kind: keys ? "map" : "sequence", entries };
      }
      const name = resolveWord(readWord());
      return accept("(") ? { kind: "record", name, entries: readList(")", readField) } : name;
    };

    // A variable has a list of values for each state. That of a part is empty if the part is missing.
    const readVariable = () => {
      const fitting = spellings.filter(each => each.tokens.every((token, i) => token === tokens[position + i]));
      const longest = fitting.filter(each => fitting.every(other => other.tokens.length <= each.tokens.length));
      const [first, next] = tokens.slice(position), found = longest.find(each => each.isFull) ?? longest[0];
      if (!found) return next === "." || next === "[" ? fail(`no variable fits \`${first}${next}${tokens[position + 2] ?? ""}\``) : {};
      if (longest.length > 1 && !found.isFull) fail(`\`${first}\` can be ${longest.map(each => `\`${data.names[each.column]}\``).join(" or ")}`);
      position += found.tokens.length;
      const lists = columns[found.column].map(value => found.node ? select(value, found.node) : [value]);
      return { lists, onlyNode: found.isSingle && found.node, isOfNodes: data.fields[found.column] && !found.node };
    };
    const readOperand = () => {
      const start = position;
      let { lists, onlyNode, isOfNodes } = readVariable(), isAboutSome = false;
      if (!lists) return { value: readValue() };
      for (; tokens[position] === "." || tokens[position] === "["; isOfNodes = false) {
        let keys;
        if (accept(".")) {
          const field = readWord();
          keys = [field, `"${field}"`];
          if (isOfNodes) [lists, isAboutSome] = [lists.map(list => list.flatMap(entriesOf)), true];
        } else {
          const entries = expect("[") && readList("]", readItem);
          keys = [entries.length === 1 ? entries[0][1] : { kind: "sequence", entries }];
        }
        lists = lists.map(list => list.flatMap(value => keys.flatMap(key => select(value, key))));
      }
      const text = tokens.slice(start, position).join(" ").replace(/ ?([.[\]]) ?/g, "$1");
      return lists.some(list => list.length) ? { lists, text, onlyNode, isAboutSome } : fail(`no state has \`${text}\``);
    };

    // Tests the values of a variable. If none has the form for that, the question is about some entry of them.
    const testEach = (operand, test, allowsSome) => {
      for (const isEntry of [false, true]) {
        const lists = isEntry ? operand.lists.map(list => list.flatMap(entriesOf)) : operand.lists;
        const answers = lists.map((list, state) => list.map(value => test(value, state)));
        if (answers.flat().every(answer => answer === null)) continue;
        if ((isEntry || operand.isAboutSome) && (!allowsSome || someCount++)) fail(`name one node or entry of \`${operand.text}\``);
        // A value that some state lists is not the default.
        if (lists.flat().some(value => value.kind === "default") && !answers.flat().includes(true)) {
          fail(NO_DEFAULTS);
        }
        return answers;
      }
      return fail(`no state has such a value for \`${operand.text}\``);
    };
    const valueIn = (operand, state) => {
      if (!operand.lists) return operand.value;
      const [value] = operand.lists[state];
      if (operand.isAboutSome || (value && !isScalar(value))) fail(`write a value in place of \`${operand.text}\``);
      return value;
    };
    const contains = (value, item) => {
      if (value.kind !== "set" && value.kind !== "sequence" && value.rest !== "0") return null;
      const answers = value.entries.map(([key, entry]) => compare(value.rest ? key : entry, item, true));
      return answers.every(answer => answer === null) ? null : answers.includes(true);
    };
    const readCondition = () => {
      if (accept("violates")) {
        const name = position < tokens.length && tokens[position] !== "and" ? readWord() : null;
        const hits = data.nodes.map(([, , , , violated]) => name ? violated.includes(name) : violated.length > 0);
        return name && !hits.includes(true) ? fail(`no state violates a property \`${name}\``) : hits;
      }
      const left = readOperand(), operator = ["=", "!=", "in"].find(accept) ?? failAt("`=`, `!=` or `in`"), right = readOperand();
      const [subject, other] = left.lists && operator !== "in" ? [left, right] : [right, left];
      if (!subject.lists) fail(operator === "in" ? "expected a variable after `in`" : "expected a variable");
      const [[key, entry] = [], ...more] = other.value?.entries ?? [];  // the page shows `[Store -> 2]` for such a role
      if (key && key === subject.onlyNode && !more.length) other.value = entry;
      const test = (value, state) => {
        const wanted = valueIn(other, state);
        return wanted === undefined ? null : (operator === "in" ? contains : compare)(value, wanted);
      };
      const isOnlyListed = operator === "in" || other.lists;
      if (isOnlyListed && subject.lists.flat().some(value => value.kind === "default" || entriesOf(value).at(-1)?.kind === "default")) {
        fail(NO_DEFAULTS);
      }
      const answers = testEach(subject, test, operator !== "!=");
      return answers.map((list, state) => valueIn(other, state) !== undefined && list.some(answer => Boolean(answer) === (operator !== "!=")));
    };

    if (/^\s*\d+\s*$/.test(question)) return { hits: data.nodes.map((_, i) => i === Number(question)) };
    accept("and");  // a list of TLA+ begins with it
    const conditions = [readCondition()];
    while (position < tokens.length) conditions.push(expect("and") && readCondition());
    return { hits: data.nodes.map((_, state) => conditions.every(hits => hits[state])), isAboutSome: someCount > 0 };
  };
};

(() => {
  const data = JSON.parse(one(".data").textContent), sheet = one("#sheet"), search = one("#search");
  const nodes = all(".node"), arcs = all(".arc");
  const whole = { x: 0, y: 0, w: Number(sheet.dataset.width), h: Number(sheet.dataset.height) };
  let view = { ...whole };

  const look = next => {
    const w = Math.min(whole.w * 2, Math.max(120, next.w));
    view = { x: next.x, y: next.y, w, h: next.h * w / next.w };
    sheet.setAttribute("viewBox", `${view.x} ${view.y} ${view.w} ${view.h}`);
  };
  // Keeps the point (x, y) of the graph where it is on the screen.
  const zoom = (factor, x = view.x + view.w / 2, y = view.y + view.h / 2) =>
    look({ x: x - (x - view.x) * factor, y: y - (y - view.y) * factor, w: view.w * factor, h: view.h * factor });
  const move = (dx, dy) => look({ ...view, x: view.x + dx * view.w, y: view.y + dy * view.h });
  const at = event => {
    const point = new DOMPoint(event.clientX, event.clientY).matrixTransform(sheet.getScreenCTM().inverse());
    return [point.x, point.y];
  };

  const make = (name, text, parent) => {
    const element = document.createElement(name);
    if (text !== null) element.textContent = text;
    parent.append(element);
    return element;
  };

  const list = (target, found, arrow) => {
    target.replaceChildren();
    if (!found.length) make("li", "no step", target).className = "soft";
    for (const [number, arc] of found) {
      const item = make("li", null, target), chip = make("span", null, item);
      chip.className = `chip m${arc[2] % data.colors}`;
      const button = make("button", `${arc[3].join("; ")} ${arrow} ${number}`, item);
      button.type = "button";
      button.addEventListener("click", () => choose(number, true));
      if (arc[4].length) make("strong", ` violates ${arc[4].join(", ")}`, item).className = "verdict";
    }
  };

  const show = number => {
    const [values, depth, states, inner, violated] = data.nodes[number];
    const merged = states > 1 ? `; ${states} states` + (inner ? `, ${inner} step${inner === 1 ? "" : "s"} between them` : "") : "";
    one("#which").textContent = `State ${number}`;
    one("#facts").textContent = `${depth} step${depth === 1 ? "" : "s"} deep` + merged;
    one("#broken").textContent = violated.length ? `✗ violates ${violated.join(", ")}` : "";
    const body = one("#values tbody");
    body.replaceChildren();
    data.names.forEach((name, i) => {
      const row = make("tr", null, body);
      make("th", name, row).scope = "row";
      make("td", values[i], row);
    });
    list(one("#from"), data.arcs.filter(arc => arc[0] === number).map(arc => [arc[1], arc]), "→");
    list(one("#to"), data.arcs.filter(arc => arc[1] === number).map(arc => [arc[0], arc]), "←");
  };

  const choose = (number, follow = false) => {
    nodes.forEach(node => node.classList.toggle("here", Number(node.dataset.node) === number));
    arcs.forEach(arc => {
      const [source, target] = data.arcs[arc.dataset.arc];
      arc.classList.toggle("now", source === number || target === number);
    });
    sheet.classList.add("chosen");
    show(number);
    if (!follow) return;
    const { e, f } = nodes[number].transform.baseVal[0].matrix;
    if (e < view.x || f < view.y || e > view.x + view.w || f > view.y + view.h) look({ ...view, x: e - view.w / 2, y: f - view.h / 2 });
  };

  const findStates = makeSearch(data);
  search.addEventListener("input", () => {
    let found = null, answer = "";
    try {
      if (search.value.trim()) {
        found = findStates(search.value);
        answer = `${found.hits.filter(Boolean).length} of ${nodes.length}${found.isAboutSome ? ", for some node or entry" : ""}`;
      }
    } catch (error) {
      answer = `not understood: ${error.message}`;
    }
    nodes.forEach((node, i) => node.classList.toggle("miss", found !== null && !found.hits[i]));
    one("#hits").textContent = answer;
  });
  all("[data-action]").forEach(box => box.matches("input") && box.addEventListener("change", () =>
    arcs.forEach(arc => { if (arc.dataset.action === box.dataset.action) arc.classList.toggle("off", !box.checked); })));
  nodes.forEach(node => node.addEventListener("click", () => choose(Number(node.dataset.node))));
  one("#in").addEventListener("click", () => zoom(0.7));
  one("#out").addEventListener("click", () => zoom(1 / 0.7));
  one("#fit").addEventListener("click", () => look({ ...whole }));
  sheet.addEventListener("wheel", event => { event.preventDefault(); zoom(event.deltaY > 0 ? 1.15 : 1 / 1.15, ...at(event)); }, { passive: false });
  const held = new Map();
  sheet.addEventListener("pointerdown", event => { held.set(event.pointerId, at(event)); });
  addEventListener("pointerup", event => held.delete(event.pointerId));
  addEventListener("pointercancel", event => held.delete(event.pointerId));
  addEventListener("pointermove", event => {
    if (held.size !== 1 || !held.has(event.pointerId)) return;
    const [x, y] = at(event), [from, down] = held.get(event.pointerId);
    look({ ...view, x: view.x + from - x, y: view.y + down - y });
  });
  const keys = { ArrowLeft: () => move(-0.1, 0), ArrowRight: () => move(0.1, 0), ArrowUp: () => move(0, -0.1), ArrowDown: () => move(0, 0.1), "+": () => zoom(0.7), "=": () => zoom(0.7), "-": () => zoom(1 / 0.7), "0": () => look({ ...whole }) };
  sheet.addEventListener("keydown", event => {
    if (keys[event.key] && !event.ctrlKey && !event.metaKey && !event.altKey) { event.preventDefault(); keys[event.key](); }
  });
  document.addEventListener("keydown", event => {
    if (event.key === "/" && event.target !== search) { event.preventDefault(); search.focus(); }
  });
  choose(Math.max(0, data.nodes.findIndex(node => node[4].length)));
})();
