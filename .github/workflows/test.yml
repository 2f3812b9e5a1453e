name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
  workflow_dispatch:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

concurrency:
  group: test-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: Python ${{ matrix.python }} on ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, macos-latest]
        python: ["3.14", "3.15"]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: ${{ matrix.python }}
      - run: pip install -q -c .ci/constraints.txt -e '.[dev]'
      - run: pytest -q -n auto -m 'not slow'
        env:
          QUORATE_STRICT_TESTS: "1"

  long:
    name: Linters, specs, proofs and long tests, part ${{ matrix.shard }}
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        shard: [1/4, 2/4, 3/4, 4/4]
    env:
      # The full tier with all seeds: each night, by hand, and for a release.
      QUORATE_THOROUGH: >-
        ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag')
        && '1' || '' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version-file: .python-version # the long tests need Ray
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: "26"
          package-manager-cache: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: stable # for the manual's example with testing/synctest
          cache: false
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq clang redis-server spin vim
      - name: Download today's TLC and Community Modules # a failure then shows that the pinned ones are out of date
        if: env.QUORATE_THOROUGH
        working-directory: ${{ runner.temp }}
        run: |
          curl -fsSLO https://github.com/tlaplus/tlaplus/releases/download/v1.8.0/tla2tools.jar
          curl -fsSLO https://github.com/tlaplus/CommunityModules/releases/latest/download/CommunityModules-deps.jar
      - run: .ci/run "$TIER" "$SHARD"
        env:
          TIER: ${{ env.QUORATE_THOROUGH && 'full' || 'commit' }}
          SHARD: ${{ matrix.shard }}
          TLA2TOOLS: ${{ runner.temp }}/tla2tools.jar
          COMMUNITY_MODULES: ${{ runner.temp }}/CommunityModules-deps.jar

  zookeeper:
    name: A live run of ZooKeeper
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 20
    container:
      image: python:3.15-bookworm # Debian 12 has ZooKeeper 3.8.0, and starts no service on installation
      options: --cap-add SYS_ADMIN --security-opt apparmor=unconfined # to create namespaces
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends zookeeper iproute2
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: python3 -m venv .venv && .venv/bin/pip install -q -c .ci/constraints.txt -e . kazoo
      - run: .venv/bin/python -m case_studies.zookeeper record build/zookeeper --calm --excuse-4643
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: zookeeper
          path: build/zookeeper

  site:
    name: The documentation site with the playground
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - run: pip install -q -c .ci/constraints.txt -e '.[dev]'
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: "26"
          package-manager-cache: false
      - run: zensical build --strict && python -m playground
      - run: quorate explain reference > build/site/llms.txt
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: site
          path: build/site
          if-no-files-found: error

  extension:
    name: The extension for VS Code
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: "26"
          package-manager-cache: false
      - run: node --check extension.js && npm ci && npm run package
        working-directory: editors/vscode
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: vsix
          path: editors/vscode/quorate.vsix
          if-no-files-found: error

  action:
    name: The action of this repository
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      security-events: write # to upload SARIF
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./
        with:
          arguments: specs/paxos.spec specs/lock_epochs.spec
