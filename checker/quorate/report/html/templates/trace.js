(() => {
  // `now`, `last` and `loop` count rows. `numbers` has the step of each row, which for a fold is its last one.
  const runs = all(".run").map(element => {
    const rows = all(".step", element), numbers = rows.map(row => Number(one(".number", row).textContent));
    return {
      element,
      data: JSON.parse(one(".data", element).textContent),
      rows,
      numbers,
      cells: all("td.cell", element),
      last: rows.length - 1,
      loop: Math.max(0, numbers.indexOf(Number(element.dataset.loop))), // the first that repeats forever, if any
      now: rows.length - 1,
    };
  });
  if (!runs.length) return;
  let run = runs[0];
  const slider = one("#slider"), search = one("#search"), pick = one("#pick"), opening = one(".opening");

  // A line breaks between values, and not within `2 -> Entry(1, v0)` or `term: 1`.
  const VALUE = /((?:\([^()]{0,24}\)|\{[^{}]{0,24}\}| \|?-> |: (?=\S)|\S)+)/;
  const keepValuesWhole = element => {
    for (const node of [...element.childNodes].filter(each => each.nodeType === Node.TEXT_NODE)) {
      const pieces = node.data.split(VALUE), parts = document.createDocumentFragment();
      pieces.forEach((text, i) => parts.append(i % 2 && text.includes(" ") ? Object.assign(document.createElement("span"), { className: "whole", textContent: text }) : text));
      node.replaceWith(parts);
    }
  };
  all(".event, .change, .sent, .witness, .facts code, .key-steps b, .key-steps code > span:not(.arrival), .long td").forEach(keepValuesWhole);

  // A row is stacked if its values do not fit side by side in some state, so the table keeps its form in all steps.
  const ROW = 36; // characters
  runs.forEach(({ element, data, cells }) => {
    const longest = new Map(cells.map(cell => [cell, 0]));
    for (const [i, text] of [...data.start.entries(), ...data.steps.flat()]) {
      longest.set(cells[i], Math.max(longest.get(cells[i]), text.length));
    }
    for (const row of all("table.state tr[data-var]:has(td + td)", element)) {
      const table = row.closest("table"), nodes = all("thead th + th", table).map(head => head.textContent), own = all("td", row);
      if (own.every(cell => longest.get(cell) * own.length <= ROW)) continue;
      own.forEach((cell, i) => { cell.dataset.node = nodes[i]; });
      row.classList.add("stacked");
      table.classList.add("stacks");
      table.style.cssText = `--nodes: ${nodes.length}; --label: ${Math.max(...nodes.map(name => name.length))}ch`;
    }
  });

  // The texts of all cells in state n, and in the one before it.
  const texts = n => {
    const now = [...run.data.start];
    let before = now;
    for (let k = 0; k < n; k++) {
      before = k === n - 1 ? [...now] : before;
      for (const [cell, text] of run.data.steps[k]) now[cell] = text;
    }
    return [n ? before : now, now];
  };

  // The texts of the elements of a set of records. Any other value has none.
  const elementsOf = text => {
    const elements = [""];
    let depth = 0;
    for (const token of /^\{[^,]*[[(].*\}$/s.test(text) ? text.slice(1, -1).match(/"(?:\\.|[^"])*"|<<|>>|, |./gs) : []) {
      depth += ["(", "[", "{", "<<"].includes(token) - [")", "]", "}", ">>"].includes(token);
      if (token === ", " && !depth) elements.push(""); else elements[elements.length - 1] += token;
    }
    return elements.filter(Boolean);
  };

  // If such a set keeps an element and gains another, this draws it with marks on the new ones.
  const markNewElements = (cell, before, now) => {
    const old = new Set(elementsOf(before)), elements = elementsOf(now), added = elements.filter(each => !old.has(each));
    if (!added.length || added.length === elements.length) return false;
    const parts = elements.map(each => old.has(each) ? each : Object.assign(document.createElement("mark"), { textContent: each }));
    cell.replaceChildren("{", ...parts.flatMap((part, k) => k ? [", ", part] : [part]), "}");
    return true;
  };

  const drawState = () => {
    const [before, now] = texts(run.now);
    run.cells.forEach((cell, i) => {
      const isNew = before[i] !== now[i];
      const hasGrown = isNew && markNewElements(cell, before[i], now[i]);
      if (!hasGrown) cell.textContent = now[i];
      [cell, ...all("mark", cell)].forEach(keepValuesWhole);
      cell.classList.toggle("changed", isNew);
      cell.classList.toggle("grown", hasGrown);
      cell.title = isNew ? `before: ${before[i]}` : "";
    });
    one(".at", run.element).textContent = run.numbers[run.now];
    one(".happened", run.element).textContent = one(".event", run.rows[run.now]).textContent;
    keepValuesWhole(one(".happened", run.element));
    one(".place", run.element).textContent = one(".event", run.rows[run.now]).dataset.place;
    const changed = run.cells.find(cell => cell.matches(".changed") && cell.offsetParent);
    if (changed) [changed.closest(".scroll"), changed.closest(".panel")].forEach(box => reveal(changed, box));
  };

  // Unlike `scrollIntoView`, this scrolls only the box, and not the page.
  const reveal = (cell, box) => {
    box.scrollTo(0, 0);
    const inner = cell.getBoundingClientRect(), outer = box.getBoundingClientRect();
    const hidden = (start, end) => Math.min(inner[start] - outer[start], inner[end] - outer[end] + 16);
    box.scrollTo(hidden("left", "right"), hidden("top", "bottom"));
  };

  // In a narrow window, the state is below the steps.
  const isReadingState = () => {
    const panel = one(".panel", run.element), { top, bottom } = panel.getBoundingClientRect();
    return getComputedStyle(panel).position === "static" && bottom > 0 && (top < innerHeight / 2 || bottom < innerHeight);
  };

  // Browsers ignore an address that changes too often, so it waits for a pause.
  let pause;
  const updateAddress = () => {
    clearTimeout(pause);
    pause = setTimeout(() => history.replaceState(null, "", `#${run.element.id}-${run.numbers[run.now]}`), 100);
  };

  const drawWays = () => {
    const here = new Set(all("[data-way]", run.rows[run.now]).filter(way => way.hasAttribute("marker-end")).map(way => way.dataset.way));
    all("[data-way]", run.element).forEach(way => way.classList.toggle("now", here.has(way.dataset.way)));
  };

  const select = (n, { scroll = !isReadingState(), announce = true } = {}) => {
    run.now = Math.min(run.last, Math.max(0, n));
    run.rows.forEach((row, k) => {
      row.classList.toggle("here", k === run.now);
      row.classList.toggle("future", k > run.now);
      const button = one(".number", row);
      if (k === run.now) button.setAttribute("aria-current", "step"); else button.removeAttribute("aria-current");
    });
    slider.max = run.last;
    slider.value = run.now;
    slider.setAttribute("aria-valuetext", `step ${run.numbers[run.now]} of ${run.numbers.at(-1)}`);
    one("#count").textContent = `${run.numbers[run.now]} / ${run.numbers.at(-1)}`;
    one("#first").disabled = one("#back").disabled = run.now === 0;
    one("#end").disabled = run.now === run.last;
    one("#next").disabled = run.now === run.last && !run.loop;
    drawState();
    drawWays();
    if (scroll) run.rows[run.now].scrollIntoView({ block: "nearest" });
    if (!announce) return;
    one("#spoken").textContent = `Step ${run.numbers[run.now]}: ${one(".words", run.rows[run.now]).innerText}`;
    one("#missing").hidden = true;
    updateAddress();
  };

  // A message's way is drawn in parts, one for each row that it crosses, and bends where rows differ in height. Once the
  // heights are known, the parts are put on one straight line.
  const straighten = () => {
    if (!run.element.offsetHeight) return; // a frame may have no layout yet
    const ways = new Map();
    const tops = run.rows.map(row => row.offsetTop);
    run.rows.forEach((row, k) => all("[data-way]", row).forEach(line => {
      const height = row.offsetHeight, y = name => line.getAttribute(name) === "100%" ? height : Number(line.getAttribute(name));
      const part = { line, from: tops[k] + y("y1"), to: tops[k] + y("y2") };
      ways.set(line.dataset.way, [...(ways.get(line.dataset.way) || []), part]);
    }));
    for (const parts of ways.values()) {
      const first = parts[0], last = parts[parts.length - 1];
      const start = parseFloat(first.line.getAttribute("x1")), end = parseFloat(last.line.getAttribute("x2"));
      if (start === end) continue; // to its own sender: it swings out
      const x = y => `${start + (end - start) * (y - first.from) / (last.to - first.from)}%`;
      for (const { line, from, to } of parts) { line.setAttribute("x1", x(from)); line.setAttribute("x2", x(to)); }
    }
  };

  const choose = (key, options) => {
    run = runs.find(each => each.element.id === key) || run;
    runs.forEach(each => { each.element.hidden = each !== run; });
    if (pick) pick.value = run.element.id;
    find();
    select(run.now, options);
  };

  // What is typed narrows the tables to variables of that name, and the story to the steps that speak of it.
  const find = () => {
    const wanted = search.value.trim().toLowerCase();
    const shown = new Map(all("[data-shows]", run.element).map(box => [box.dataset.shows, box]));
    const named = [...shown].filter(([, box]) => wanted && box.parentElement.textContent.toLowerCase().includes(wanted)).map(([i]) => i);
    const isOff = i => shown.has(i) && (named.length ? !named.includes(i) : !shown.get(i).checked);
    all("[data-var]", run.element).forEach(part => {
      const inStory = part.matches(".change");
      part.classList.toggle("off", inStory ? shown.has(part.dataset.var) && !shown.get(part.dataset.var).checked : isOff(part.dataset.var));
    });
    all("table.state", run.element).forEach(table => table.classList.toggle("off", !one("td:not(.off)", table)));
    let hits = 0;
    run.rows.forEach(row => {
      const told = one(".words", row).textContent.toLowerCase();
      const isHit = wanted !== "" && told.includes(wanted);
      hits += isHit;
      row.classList.toggle("hit", isHit);
      row.classList.toggle("miss", wanted !== "" && !isHit);
    });
    one("#hits").textContent = wanted ? `${hits} step${hits === 1 ? "" : "s"}` : "";
    straighten(); // rows may have become lower
  };

  const selectNextHit = () => {
    const hits = [...run.rows.keys()].filter(k => run.rows[k].matches(".hit"));
    if (hits.length) select(hits.find(k => k > run.now) ?? hits[0], { scroll: true });
  };

  const onward = () => run.now === run.last && run.loop ? run.loop : run.now + 1;
  const isTyping = target => target.matches("input:not([type=range]):not([type=checkbox]), select, textarea");
  const keys = { ArrowRight: onward, ArrowLeft: () => run.now - 1, ArrowDown: onward, ArrowUp: () => run.now - 1, Home: () => 0, End: () => run.last };
  document.addEventListener("keydown", event => {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    if (event.key === "Escape" && event.target === search) { search.value = ""; find(); search.blur(); return; }
    if (event.key === "Enter" && event.target === search) { selectNextHit(); return; }
    if (isTyping(event.target) || one(".bar").hidden) return;
    if (/^#s\d/.test(location.hash) && !["/", "ArrowLeft", "ArrowRight"].includes(event.key)) return; // a result is being read
    if (event.key === "/") { event.preventDefault(); search.focus(); return; }
    if (event.target !== slider && keys[event.key] && !event.shiftKey) { event.preventDefault(); select(keys[event.key]()); }
  });
  slider.addEventListener("input", () => select(Number(slider.value)));
  one("#first").addEventListener("click", () => select(0));
  one("#back").addEventListener("click", () => select(run.now - 1));
  one("#next").addEventListener("click", () => select(onward()));
  one("#end").addEventListener("click", () => select(run.last));
  one("#tostate").addEventListener("click", () => {
    const panel = one(".panel", run.element);
    panel.focus({ preventScroll: true });
    panel.scrollIntoView();
  });
  search.addEventListener("input", find);
  if (pick) pick.addEventListener("change", () => { choose(pick.value); scrollTo(0, opening ? run.element.offsetTop : 0); });
  runs.forEach(each => {
    each.rows.forEach((row, k) => row.addEventListener("click", () => { if (!String(getSelection())) select(k, { scroll: false }); }));
    all("[data-shows]", each.element).forEach(box => box.addEventListener("change", find));
  });

  // #r2 is the second run, and #r2-5 its step 5.
  const follow = () => {
    const match = /^#(r\d+)(?:-(\d+))?$/.exec(location.hash);
    if (!match) return;
    const [, key, step] = match, named = runs.find(each => each.element.id === key);
    if (!named || Number(step) > named.numbers.at(-1)) {
      const what = named ? `step ${step} in this run` : `run ${key.slice(1)}`;
      if (named) choose(key, { scroll: false, announce: false });
      Object.assign(one("#missing"), { hidden: false, textContent: `This page has no ${what}. The address may be that of an earlier check.` });
      return;
    }
    choose(key, { scroll: false });
    if (step) select(run.numbers.findIndex(number => number >= Number(step)), { scroll: true }); else run.element.scrollIntoView();
  };
  addEventListener("hashchange", follow);
  const resized = new ResizeObserver(straighten);
  all(".steps").forEach(steps => resized.observe(steps));
  all("a[href^='#r']").forEach(link => link.addEventListener("click", () => { if (link.hash === location.hash) follow(); }));
  // While a summary fills the window, the keys scroll the page.
  const placeBar = () => { one(".bar").hidden = Boolean(opening) && one(".steps", run.element).getBoundingClientRect().top > innerHeight; };
  for (const change of ["scroll", "resize"]) addEventListener(change, placeBar);
  document.documentElement.classList.add("alive");
  choose(run.element.id, { scroll: false, announce: false });
  follow();
  placeBar();
})();
